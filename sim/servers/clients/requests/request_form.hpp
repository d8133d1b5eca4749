// A request of a scenario, parsed and ready to be sent:
//
//   GET :9000/kv/{key}                       HTTP/1.1; the text after the path is the body
//   s3 :9000 GET bucket/{key}                the same, signed
//   redis :6379 SET {key} {value} ; WAIT 1 100
//   grpc :2379 kv.Store/Get {"key": {key}}
//   run: ./client get {key}
//
// A form is pure. Not here: connections, processes and redirects (../clients/caller.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>
#include <variant>
#include <vector>

#include "model/requests.hpp"
#include "sim/servers/clients/requests/reply_rules.hpp"
#include "sim/servers/clients/wire/grpc_connection.hpp"

namespace rejoin::sim::real {

inline constexpr std::string_view kAcknowledgedStatuses = "2xx";
// No client writes an empty value, so 204 (No Content) cannot carry one.
inline constexpr std::string_view kNotFoundStatuses = "204, 404";
// With these the server rejects a request before it acts on it (RFC 9110, 15.5 and 15.6; RFC 6585).
// 406, 408, 409, 429 and the other 5xx promise nothing about the effect.
inline constexpr std::string_view kFailedStatuses =
    "400, 401, 403..405, 407, 410..415, 417, 421, 422, 426, 428, 431, 501, 505";

// One `Name: value` on each line. The error is a clause.
[[nodiscard]] tl::expected<wire::Headers, std::string> parse_headers(std::string_view text);

// Settings that all requests of a scenario share. The numbers in Statuses are those of HTTP.
struct FormOptions {
  wire::Headers headers{};
  Statuses acknowledged = *Statuses::parse(kAcknowledgedStatuses, Protocol::http);
  Statuses not_found = *Statuses::parse(kNotFoundStatuses, Protocol::http);
  Statuses failed = *Statuses::parse(kFailedStatuses, Protocol::http);  // wins over `acknowledged`
  std::vector<std::string> auth{};  // Redis: the arguments of AUTH, which precedes each request
  bool has_tls = false;
  std::optional<S3Settings> s3{};
  Placeholders variables{};               // the values of each {env:NAME}
  NodeId node{1};                         // for {node}, {number} and {address}
  const SystemOptions* system = nullptr;  // for the placeholders of commands, while parsing
};

enum class StreamState : std::uint8_t { open, closed, reset };

struct StreamExchange {
  std::string request{};
  // Takes the bytes that have arrived since the last call. None: more are needed, which is only
  // possible while the stream is open. Do not call it again after it has returned a response.
  std::function<std::optional<Response>(std::string_view data, StreamState state)> receive{};
  bool asks_to_close = false;  // The server is to close the connection after its reply.
  // Whether the reply has begun, has no length, and does not announce that the connection ends.
  std::function<bool()> lacks_end = [] { return false; };
};
struct GrpcExchange {
  wire::GrpcCall call{};
  std::function<Response(const wire::GrpcResult& result)> conclude{};
};
struct CommandExchange {
  std::string command{};  // as a scenario has it, with marks in place of the request's placeholders
  // Replaces those marks in one argument.
  std::function<std::string(const std::string& argument)> fill{};
  std::string input{};  // for its standard input
};
// A Response is known without asking the server.
using Exchange = std::variant<StreamExchange, GrpcExchange, CommandExchange, Response>;

// How a command has ended.
struct CommandResult {
  std::optional<unsigned> status{};  // none: it has not exited by itself
  std::string failure{};             // `exit status 1`; empty: it has succeeded
  std::string output{};
  std::string errors{};
};
[[nodiscard]] Response response_of(const CommandResult& result);

struct Sending {
  Route route{};
  std::int64_t unix_seconds = 0;            // for signatures
  const wire::ProtoTypes* types = nullptr;  // for gRPC
  bool keeps_connection = false;            // The client may send another request on it.
};

class RequestForm {
 public:
  // `name`: `read`, `functions.cas`. The error is a sentence that starts with it.
  [[nodiscard]] static tl::expected<std::unique_ptr<RequestForm>, std::string> parse(
      const std::string& name, const RequestSpec& spec, const FormOptions& options);

  RequestForm(const RequestForm&) = delete;
  RequestForm& operator=(const RequestForm&) = delete;
  virtual ~RequestForm() = default;

  // The first invocation is of this form. Only Redis takes several, all of Redis forms, and sends
  // them between MULTI and EXEC. The forms must outlive the exchange. Throws InputError if the
  // request does not fit the types of a gRPC server.
  [[nodiscard]] virtual Exchange begin(std::span<const Invocation> invocations,
                                       const Sending& sending) const = 0;
  // False if the request needs a connection of its own.
  [[nodiscard]] virtual bool can_share_connection() const { return true; }
  // Why it does not fit these types, as a clause. Empty: it does.
  [[nodiscard]] virtual std::string misfit(const wire::ProtoTypes& /*types*/) const { return {}; }
  // gRPC: a call with the metadata of this request, but without a method and a message.
  [[nodiscard]] virtual wire::GrpcCall envelope(const Invocation& /*invocation*/,
                                                const Route& /*route*/) const {
    return {};
  }
  // A command: as CommandExchange has it.
  [[nodiscard]] virtual std::string command() const { return {}; }
  // S3: the request that creates the bucket, and the name of that.
  [[nodiscard]] virtual const RequestForm* bucket_creation() const { return nullptr; }
  [[nodiscard]] virtual std::string bucket() const { return {}; }

  [[nodiscard]] Protocol protocol() const { return basis_.protocol; }
  [[nodiscard]] std::uint16_t port() const { return basis_.port; }  // 0 for a command
  [[nodiscard]] bool uses_tls() const { return basis_.options.has_tls; }
  [[nodiscard]] const std::string& name() const { return rules.name; }

  // Those of common headers too, but neither variables nor the token of `before`.
  [[nodiscard]] std::vector<std::string> placeholders() const;
  // The first placeholder, also of `before`, that is neither one of these nor the node's. Empty:
  // there is none.
  [[nodiscard]] std::string unknown_placeholder(const std::vector<std::string>& known) const;

  // The read that precedes it. Null if there is none.
  [[nodiscard]] const RequestForm* before() const { return before_.get(); }
  // The invocation of this form once that read has returned `token`, which is nil for a missing
  // key.
  [[nodiscard]] Invocation with_token(Invocation invocation, const history::Datum& token) const;

  ReplyRules rules;
  bool is_order = false;  // It is sent as a probe, but has an effect.

  // For the protocols' factories.
  struct Basis {
    Protocol protocol{};
    std::uint16_t port = 0;
    std::string templates{};  // all text in which placeholders are replaced
    FormOptions options{};    // with the headers of this request
  };

 protected:
  explicit RequestForm(Basis basis) : basis_(std::move(basis)) {}

  [[nodiscard]] const FormOptions& options() const { return basis_.options; }
  // With the request's `encoding`, and the placeholders of the node.
  [[nodiscard]] Placeholders values_of(const Invocation& invocation) const;
  // The meaning that the common settings give to the code of an error, or else `usual`.
  [[nodiscard]] Meaning meaning_of_code(std::string_view code, Intent intent, Meaning usual) const;

 private:
  const Basis basis_;
  std::unique_ptr<RequestForm> before_;
  std::string token_;
  history::Datum token_default_;
  std::unique_ptr<RequestForm> without_token_;
};

// For RequestForm::parse. `rest` is the text after the port. Errors are clauses.
using ParsedForm = tl::expected<std::unique_ptr<RequestForm>, std::string>;
[[nodiscard]] ParsedForm parse_http_form(RequestForm::Basis basis, std::string method,
                                         std::string_view rest);
[[nodiscard]] ParsedForm parse_s3_form(RequestForm::Basis basis, std::string_view rest);
[[nodiscard]] ParsedForm parse_redis_form(RequestForm::Basis basis, std::string_view rest);
[[nodiscard]] ParsedForm parse_grpc_form(RequestForm::Basis basis, std::string_view rest);
[[nodiscard]] ParsedForm parse_command_form(RequestForm::Basis basis, std::string_view command,
                                            std::string input);
// The command as CommandExchange has it.
[[nodiscard]] std::string marked_command(std::string_view command, const SystemOptions& system);

// The invocation for a plain operation.
[[nodiscard]] Invocation invocation_of(const RequestForm& form, const SystemRequest& request);
// Interprets the response to these invocations. `seen` is as for ReplyRules::apply.
[[nodiscard]] Reply reply_for(std::span<const Invocation> invocations, const Response& response,
                              ValueEncoding& seen);

// Removes the first word from `text`, with the spaces around it, and returns it.
std::string take_word(std::string_view& text);
// All of `text` as a TCP port. None: it is not one.
[[nodiscard]] std::optional<std::uint16_t> parse_port(std::string_view text);

}  // namespace rejoin::sim::real
