// A server's response, in terms that all protocols share, and the client's interpretation of it.
//
// Invariants:
// 1. A write is acknowledged or refused only by a complete reply that guarantees that outcome.
// 2. A read has no effect, so it is refused wherever the outcome of a write would be unknown.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/system.hpp"
#include "sim/history/datum.hpp"
#include "sim/servers/clients/wire/headers.hpp"
#include "sim/servers/clients/wire/proto_types.hpp"

namespace rejoin::sim::real {

// No reply may be longer, whatever the clients have written.
inline constexpr std::size_t kReplyBytesMax = std::size_t{256} << 20U;

enum class Protocol : std::uint8_t { http, s3, redis, grpc, command };
enum class Intent : std::uint8_t { read, write, remove, probe };
[[nodiscard]] constexpr bool has_effect(Intent intent) {
  return intent == Intent::write || intent == Intent::remove;
}

// Where a request is sent. Redirects change it.
struct Route {
  std::string host{};  // a name or an address, without brackets
  std::uint16_t port = 0;
  std::string target{};  // HTTP: the path and the query. Empty: those of the form
  bool asking = false;   // Redis: ASKING precedes the command
  friend bool operator==(const Route&, const Route&) = default;

  // `node-1:8080`
  [[nodiscard]] std::string authority() const {
    const bool is_ipv6 = host.find(':') != std::string::npos;
    return (is_ipv6 ? '[' + host + ']' : host) + ':' + std::to_string(port);
  }
};

// Each claims less than the one before it.
enum class Meaning : std::uint8_t { success, missing, declined, not_owner, refused, unknown };

struct Response {
  Meaning meaning = Meaning::unknown;  // by the rules of the protocol alone
  std::string why{};                   // the status, or what went wrong, for people
  bool is_rejected = false;            // The server has responded, and that is of no use.
  std::optional<Route> redirect{};     // It had no effect, and is to be repeated there.
  std::string first_bytes{};           // of the connection, for ReplyLog
  // It may be an effect of reusing the connection, such as one that the server has just closed.
  bool is_doubtful = false;

  // The rest is set only for a complete, valid reply.
  bool is_complete = false;
  bool is_error = false;
  std::optional<unsigned> number{};  // an HTTP, gRPC or exit status
  std::string code{};                // the name of a gRPC status, or of a Redis or S3 error
  wire::Headers headers{};           // with names in lower case
  history::Datum content{};          // a text, except for Redis; nil: the status says there is none
  std::string errors{};              // the standard error of a command
  bool is_result = true;             // False if the content only describes the request.
  const wire::ProtoMethod* method = nullptr;            // whose response the content is
  std::vector<Response> parts{};                        // of a Redis transaction, for each command
  bool keeps_connection = false;                        // The server expects another request on it.
  std::function<std::string(std::string_view)> mask{};  // hides secrets; it may be empty

  // The beginning of a text of the server, for messages, which must not cut a secret in two.
  [[nodiscard]] std::string masked(std::string_view text) const {
    constexpr std::size_t kBytesMax = 16'384;
    return mask ? mask(text.substr(0, kBytesMax)) : std::string(text.substr(0, kBytesMax));
  }

  // The server certainly has not acted on the request.
  [[nodiscard]] static Response unsent(std::string why) {
    return {.meaning = Meaning::refused, .why = std::move(why)};
  }
  [[nodiscard]] static Response broken(std::string why, bool is_rejected) {
    return {.why = std::move(why), .is_rejected = is_rejected};
  }
};

struct Reply {
  // None: the outcome is unknown, or the request was redirected. A probe that succeeds is `ok`, and
  // has the text of the reply as its value.
  std::optional<SystemAnswer> answer{};
  std::optional<Route> redirect{};
  std::string why{};                  // of a refusal, a redirect or an unknown outcome, for people
  logged::InputSuspected mismatch{};  // if `output` matched no value in the reply
  // If a function or a `before` has succeeded: one for each invocation.
  std::vector<history::Datum> outputs{};
  std::vector<Value> siblings{};  // that a read has found besides the value of its answer
  bool is_rejected = false;       // the server responded, and `why` says why that is of no use
  std::string body{};             // with `why`: the beginning of the response's body, on one line
  bool is_complete = false;       // The server has sent a whole response.

  [[nodiscard]] static Reply of(ResultKind result, std::string why = {}) {
    return {.answer = SystemAnswer{.result = result}, .why = std::move(why)};
  }
  // For a reply that guarantees nothing (invariant 2).
  [[nodiscard]] static Reply inconclusive(Intent intent, std::string why) {
    if (has_effect(intent)) return {.why = std::move(why)};
    return of(ResultKind::unavailable, std::move(why));
  }
  [[nodiscard]] Reply rejected(bool is_so = true) && {
    is_rejected = is_so;
    return std::move(*this);
  }
};

}  // namespace rejoin::sim::real
