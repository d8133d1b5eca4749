// The client's side of TLS, on OpenSSL. It is a pure state machine: bytes in, bytes out.
//
// Invariants:
// 1. All that a session sends follows from its options and the bytes that it has received. It
// depends
//    on neither the real clock nor real entropy, whatever other sessions have done before.
// 2. Nothing of `write` is sent before the server's certificate has been accepted.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::sim::wire {

// The contents of PEM files.
struct TlsCredentials {
  std::string ca{};
  std::string certificate{};  // with its chain; empty: the client has none
  std::string key{};
  bool verifies = true;
};

class TlsContext {
 public:
  // The error is a sentence that starts with `ca`, `cert` or `key` in backquotes.
  [[nodiscard]] static tl::expected<std::shared_ptr<const TlsContext>, std::string> make(
      const TlsCredentials& credentials);
  // `OpenSSL 3.0.17`: another version may send other bytes.
  [[nodiscard]] static std::string library_version();

  struct State;
  explicit TlsContext(std::unique_ptr<State> state);
  ~TlsContext();
  TlsContext(const TlsContext&) = delete;
  TlsContext& operator=(const TlsContext&) = delete;

 private:
  friend class TlsSession;
  const std::unique_ptr<State> state_;
};

class TlsSession {
 public:
  struct Options {
    // Host names and addresses, of which the certificate must have one. The first is sent with SNI,
    // unless it is an address.
    std::vector<std::string> names{};
    std::string alpn{};             // empty: none is offered
    std::int64_t unix_seconds = 0;  // when certificates must be valid
    std::uint64_t seed = 0;
  };
  enum class State : std::uint8_t { handshaking, open, closed, failed };

  // The ClientHello is then ready for take_output.
  TlsSession(std::shared_ptr<const TlsContext> context, const Options& options);
  ~TlsSession();
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  // It waits for the end of the handshake.
  void write(std::string_view plain);
  // Takes bytes from the server, in pieces of any size, and returns what they decrypt to.
  [[nodiscard]] std::string receive(std::string_view bytes);
  // Sends close_notify.
  void close();
  // Bytes for the server.
  [[nodiscard]] std::string take_output();

  // `closed`: the server has sent close_notify.
  [[nodiscard]] State state() const;
  // Why it has failed, as a clause: `the server's certificate is not yet valid`.
  [[nodiscard]] const std::string& failure() const;
  // False if the server certainly has read nothing of `write`: the handshake has not ended, or the
  // server has rejected the client's certificate, which TLS 1.3 reports only afterwards.
  [[nodiscard]] bool may_have_delivered() const;

 private:
  friend class TlsContext;
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace rejoin::sim::wire
