// How a client's request reaches a program, as a scenario writes it, and what the reply means:
//
//   GET :9000/kv/{key}                   HTTP/1.1; the text after the path is the body
//   redis :6379 SET {key} {value}        the Redis protocol
//
// Invariants:
// 1. A write is acknowledged or refused only by a complete reply that guarantees that outcome.
// 2. A read has no effect, so it is refused wherever the outcome of a write would be unknown.
//
// Not here: connections, and following redirects (program.cpp).
#pragma once

#include <bitset>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "model/system.hpp"
#include "sim/history/datum.hpp"

namespace rejoin::sim::real {

using StatusSet = std::bitset<600>;
// `404, 400..417, 5xx`. The word `default` stands for `defaults`. The error is a clause.
[[nodiscard]] tl::expected<StatusSet, std::string> parse_statuses(std::string_view text,
                                                                  std::string_view defaults);

inline constexpr std::string_view kAcknowledgedStatuses = "2xx";
// No client writes an empty value, so 204 (No Content) cannot carry one.
inline constexpr std::string_view kNotFoundStatuses = "204, 404";
// With these the server rejects a request before it acts on it (RFC 9110, 15.5 and 15.6; RFC 6585).
// 406, 408, 409, 429 and the other 5xx promise nothing about the effect.
inline constexpr std::string_view kFailedStatuses =
    "400, 401, 403..405, 407, 410..415, 417, 421, 422, 426, 428, 431, 501, 505";

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;
// One `Name: value` on each line. The error is a clause.
[[nodiscard]] tl::expected<HttpHeaders, std::string> parse_headers(std::string_view text);

// Settings that all requests of a scenario share.
struct FormOptions {
  // A JSON pointer (RFC 6901) to the value in a reply. Empty: the whole reply is the value.
  std::string value_at{};
  HttpHeaders headers{};
  StatusSet acknowledged = *parse_statuses(kAcknowledgedStatuses, {});
  StatusSet not_found = *parse_statuses(kNotFoundStatuses, {});
  StatusSet failed = *parse_statuses(kFailedStatuses, {});  // wins over `acknowledged`
  bool has_quotes = false;  // Redis: a word in single quotes may contain spaces
  StatusSet not_owner{};
  std::vector<std::string> not_owner_errors{};  // Redis: the first words of errors
  std::vector<std::string> auth{};  // Redis: the arguments of AUTH, which precedes each request
};

// Where a request is sent. Redirects change it.
struct Route {
  std::string host{};  // a name or an address, without brackets
  std::uint16_t port = 0;
  std::string target{};  // HTTP: the path and the query. Empty: those of the form
  bool asking = false;   // Redis: ASKING precedes the command
  friend bool operator==(const Route&, const Route&) = default;
};

enum class Intent : std::uint8_t { read, write, remove, probe };
[[nodiscard]] Intent intent_of(OperationKind kind);

struct Reply {
  // None: the outcome is unknown, or the request was redirected. A probe that succeeds is `ok`.
  std::optional<SystemAnswer> answer{};
  // The request had no effect and is to be repeated there.
  std::optional<Route> redirect{};
  std::string why{};                  // of a refusal, a redirect or an unknown outcome, for people
  logged::InputSuspected mismatch{};  // if `value_at` matched no value in the reply
  // Of RequestForm::invoke, if it succeeded: one for each invocation.
  std::vector<history::Datum> outputs{};
  bool is_rejected = false;  // the server responded, and `why` says why that is of no use
  std::string body{};        // with `why`: the beginning of the response's body, on one line

  [[nodiscard]] static Reply of(ResultKind result, std::string why = {});
  [[nodiscard]] static Reply not_owner(std::string why);
  // For a reply that guarantees nothing (invariant 2).
  [[nodiscard]] static Reply inconclusive(Intent intent, std::string why);
  [[nodiscard]] Reply rejected(bool is_so = true) && {
    is_rejected = is_so;
    return std::move(*this);
  }
};

enum class StreamState : std::uint8_t { open, closed, reset };

// One request on a connection of its own.
struct Exchange {
  std::string request{};
  // Takes the bytes that have arrived since the last call. None: more are needed, which is only
  // possible while the stream is open. Do not call it again after it has returned a reply.
  std::function<std::optional<Reply>(std::string_view data, StreamState state)> receive{};
};

// A longer reply is treated as malformed.
inline constexpr std::size_t kReplyBytesMax = std::size_t{256} << 20U;

struct Invocation;

class RequestForm {
 public:
  // The error is a sentence.
  [[nodiscard]] static tl::expected<std::unique_ptr<RequestForm>, std::string> parse(
      std::string_view text, const FormOptions& options);

  RequestForm(const RequestForm&) = delete;
  RequestForm& operator=(const RequestForm&) = delete;
  virtual ~RequestForm() = default;

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] virtual bool is_http() const = 0;
  // The form must outlive the exchange.
  [[nodiscard]] virtual Exchange begin(Intent intent, const SystemRequest& request,
                                       const Route& route) const = 0;
  // For the functions of a model. The first invocation is of this form. Only Redis takes several,
  // all of Redis forms, and sends them between MULTI and EXEC.
  [[nodiscard]] virtual Exchange invoke(const std::vector<Invocation>& invocations,
                                        const Route& route) const = 0;

  [[nodiscard]] std::vector<std::string> placeholders() const;
  // Why it cannot be a request of that kind, as a clause. Empty: it can.
  [[nodiscard]] std::string lacks(OperationKind kind) const;

 protected:
  // `templates`: all text in which placeholders are replaced.
  RequestForm(std::uint16_t port, std::string templates, FormOptions options)
      : port_(port), templates_(std::move(templates)), options_(std::move(options)) {}

  [[nodiscard]] const FormOptions& options() const { return options_; }
  // The result of a successful read that returned `content`.
  [[nodiscard]] Reply value_in(std::string_view content) const;

 private:
  const std::uint16_t port_;
  const std::string templates_;
  const FormOptions options_;
};

// For RequestForm::parse.
[[nodiscard]] std::unique_ptr<RequestForm> make_http_form(std::string method, std::uint16_t port,
                                                          std::string target, std::string body,
                                                          const FormOptions& options);
[[nodiscard]] std::unique_ptr<RequestForm> make_redis_form(std::uint16_t port,
                                                           std::vector<std::string> words,
                                                           const FormOptions& options);

// All of `text` as a TCP port. None: it is not one.
[[nodiscard]] std::optional<std::uint16_t> parse_port(std::string_view text);
[[nodiscard]] bool is_json_pointer(const std::string& text);

}  // namespace rejoin::sim::real
