// The client's side of gRPC over HTTP/2, on nghttp2: one call at a time, with one message in each
// direction. It is a pure state machine, and its output depends on nothing but its input.
//
// Not here: TLS, and the types of messages (proto_types.hpp).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/servers/clients/wire/headers.hpp"

namespace rejoin::sim::wire {

struct GrpcCall {
  std::string authority{};  // `node-1:2379`
  bool is_secure = false;
  std::string method{};  // `etcdserverpb.KV/Put`
  Headers metadata{};
  std::string message{};  // serialized
};

struct GrpcResult {
  enum class Kind : std::uint8_t {
    status,       // The server has ended the call with `status`; with 0, `message` is its reply.
    unprocessed,  // HTTP/2 guarantees that the server has not acted on it (RFC 9113, 8.7).
    interrupted,  // The stream or the connection has ended without a status.
    malformed,    // The bytes are not HTTP/2 or not gRPC, or status 0 has no whole message.
  };
  Kind kind{};
  unsigned status = 0;
  std::string detail{};  // the decoded grpc-message; for the other kinds, a clause
  std::string message{};
  Headers metadata{};  // headers and trailers, with names in lower case
};

// `NOT_FOUND` for 5. A code that gRPC does not define is `UNKNOWN`.
[[nodiscard]] std::string_view grpc_status_name(unsigned status);
// None: no status has that name.
[[nodiscard]] std::optional<unsigned> grpc_status_named(std::string_view name);

class GrpcConnection {
 public:
  // A reply that is longer, before or after decompression, is malformed.
  explicit GrpcConnection(std::size_t reply_bytes_max);
  ~GrpcConnection();
  GrpcConnection(const GrpcConnection&) = delete;
  GrpcConnection& operator=(const GrpcConnection&) = delete;

  // Only if `can_call`.
  void call(const GrpcCall& call);
  // Takes bytes from the server, in pieces of any size, also between calls. Returns the result of
  // the open call once.
  [[nodiscard]] std::optional<GrpcResult> receive(std::string_view bytes);
  // The connection has ended. Returns the result of the open call, if there is one.
  [[nodiscard]] std::optional<GrpcResult> end();
  // Bytes for the server. Each of the functions above may produce some.
  [[nodiscard]] std::string take_output();
  // No call is open, and the connection has neither failed nor received GOAWAY.
  [[nodiscard]] bool can_call() const;

 private:
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace rejoin::sim::wire
