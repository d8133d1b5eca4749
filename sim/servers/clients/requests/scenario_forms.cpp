#include "sim/servers/clients/requests/scenario_forms.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/text/strings.hpp"
#include "sim/servers/host/container/variables.hpp"
#include "sim/servers/host/machine_settings.hpp"

namespace rejoin::sim::real {

namespace scenario_forms {
namespace {

using Form = ScenarioForms::Form;

constexpr unsigned kMisdirectedRequest = 421;  // RFC 9110, 15.5.20

struct StatusParam {
  std::string_view name;
  std::string_view fallback;
  std::string_view help;
  Statuses FormOptions::*statuses;
};
constexpr StatusParam kStatusParams[] = {
    {"acknowledged", kAcknowledgedStatuses, "HTTP statuses that acknowledge a write",
     &FormOptions::acknowledged},
    {"not_found", kNotFoundStatuses,
     "HTTP statuses or error codes of a read that mean that the key is missing",
     &FormOptions::not_found},
    {"definitely_failed", kFailedStatuses,
     "HTTP statuses or error codes that guarantee that a write had no effect",
     &FormOptions::failed}};

std::string as_written(std::string_view param) {
  std::string out = '`' + std::string(param) + '`';
  std::ranges::replace(out, '_', '-');
  return out;
}

tl::expected<FormOptions, std::string> form_options_of(const SystemOptions& options, NodeId self) {
  FormOptions out{.has_tls = options.requests.tls.has_value(),
                  .s3 = options.requests.s3,
                  .node = self,
                  .system = &options};
  for (const std::string& name : placeholders_in(request_texts(options))) {
    if (!is_variable(name)) continue;
    if (options.deployment.dotenv.empty())
      return tl::unexpected('{' + name +
                            "} has no value: name the file that defines it, as in `dotenv: .env`");
    out.variables.push_back({.name = name,
                             .value = history::Datum::text(with_dotenv('{' + name + '}', options)),
                             .is_token = true});
  }
  if (out.s3) {
    for (std::string* const text : {&out.s3->access_key, &out.s3->secret_key, &out.s3->region})
      *text = with_dotenv(*text, options);
  }
  auto headers = parse_headers(text_param(options, "headers"));
  if (!headers) return tl::unexpected("`headers` " + headers.error());
  out.headers = *std::move(headers);
  for (const char* const param : {"redis_user", "redis_password"}) {
    if (!text_param(options, param).empty())
      out.auth.push_back(with_dotenv(text_param(options, param), options));
  }
  if (!out.auth.empty() && text_param(options, "redis_password").empty())
    return tl::unexpected(std::string("`redis-user` needs `redis-password`"));
  for (const StatusParam& param : kStatusParams) {
    const Protocol syntax = param.name == "acknowledged" ? Protocol::http : Protocol::s3;
    auto statuses = Statuses::parse(text_param(options, param.name), syntax, param.fallback);
    if (!statuses) return tl::unexpected(as_written(param.name) + ' ' + statuses.error());
    // Error codes alone leave the statuses of HTTP as they are.
    if (statuses->numbers.none() && !statuses->codes.empty())
      statuses->numbers = (out.*param.statuses).numbers;
    out.*param.statuses = *std::move(statuses);
  }
  return out;
}

bool is_http(const RequestForm* form) {
  return form->protocol() == Protocol::http || form->protocol() == Protocol::s3;
}

// Parses the requests one by one, and keeps the first problem.
class Parser {
 public:
  Parser(const SystemOptions& options, FormOptions shared)
      : options_(options), shared_(std::move(shared)) {}

  std::string problem;

  // `ready`, `leader`, `repaired` and `leave`.
  Form probe(const std::string& name, const RequestSpec& spec) {
    auto form = parse(name, spec);
    if (!form) return form;
    if (!spec.null_if.empty())
      reject(name, "cannot have `null-if`; for a reply that is a failure, write `refused-if`");
    form->is_order = name == "leave";
    // The placeholders of common headers stay empty.
    if (name == "repaired" || name == "leave") {
      FormOptions bare = shared_;
      bare.headers.clear();
      reject_placeholders(*RequestForm::parse(name, spec, bare).value(), {});
    }
    return form;
  }

  std::unique_ptr<RequestForm> operation(const std::string& name, OperationKind kind,
                                         RequestSpec spec) {
    inherit(spec, kind == OperationKind::remove ? "delete" : name);
    const std::string value = text_param(options_, "value");
    const bool has_common_output =
        kind == OperationKind::read && spec.output.empty() && !value.empty();
    auto form = parse(name, spec);
    if (!form) return form;
    if (has_common_output) {
      form->rules.output = {ReplyPart::Kind::member, value};
      form->rules.output_field = "value";
    }
    if (kind == OperationKind::write && !spec.null_if.empty())
      reject(
          name,
          "cannot have `null-if`; if that reply means that it had no effect, write `refused-if`");
    require_key(*form);
    if (kind == OperationKind::write && !is_any_of("value", form->placeholders()))
      reject(name, "has no {value} to write");
    reject_placeholders(*form, {"key", "value"});
    return form;
  }

  Form own_copy() {
    const Requests& all = options_.requests;
    const bool is_direct = !all.direct_read.empty();
    auto form = operation(is_direct ? "direct-read" : "read", OperationKind::read,
                          is_direct ? all.direct_read : all.read);
    const std::vector<std::string>& answers = options_.sharding.not_owner;
    if (!form && !answers.empty() && options_.role.empty())
      reject("not-owner",
             "needs `direct-read`; a client program answers with the result not-owner");
    if (!form) return form;
    const std::string usual = std::to_string(kMisdirectedRequest);
    for (const std::string& each : answers) {
      const std::string wrong =
          form->rules.add(Meaning::not_owner, each == "default" ? usual : each, form->protocol());
      if (!wrong.empty()) {
        reject("not-owner", wrong);
      } else if (const Statuses& added = form->rules.conditions.back().statuses;
                 is_http(form.get()) &&
                 ((added.numbers & shared_.not_found.numbers).any() || added.has(200))) {
        reject(
            "not-owner",
            "must differ from 200 and from `not-found`; if your server gives the same answer for "
            "both, remove `not-owner` and add `owners`");
      }
    }
    // It stays as it is if the request gives that status another meaning.
    if (answers.empty() && is_http(form.get()) && !shared_.not_found.has(kMisdirectedRequest))
      (void)form->rules.add(Meaning::not_owner, usual, form->protocol());
    return form;
  }

  Form owners(std::string& pointer) {
    RequestSpec spec = options_.sharding.owners;
    const bool is_place =
        spec.output.empty() || spec.output == "reply" ||
        (spec.output.starts_with('/') && spec.output.find('(') == std::string::npos);
    auto form = parse("owners", spec);
    if (!form) return form;
    // owners_in finds a place itself, because it knows what the alternatives are.
    const bool is_searched = is_place && spec.encoding == ValueEncoding::automatic;
    pointer = is_searched ? spec.output : "reply";
    if (is_searched) form->rules.output = ReplyPart();
    form->rules.has_plain_missing = false;
    if (!spec.null_if.empty())
      reject("owners", "cannot have `null-if`, because every key has owners");
    require_key(*form);
    reject_placeholders(*form, {"key"});
    return form;
  }

 private:
  void reject(const std::string& name, const std::string& clause) {
    if (problem.empty()) problem = '`' + name + "` " + clause;
  }

  std::unique_ptr<RequestForm> parse(const std::string& name, const RequestSpec& spec) {
    if (spec.empty()) return nullptr;
    if (!spec.false_if.empty())
      reject(name, "cannot have `false-if`, which is for the functions of a model");
    auto form = RequestForm::parse(name, spec, shared_);
    if (!form && problem.empty()) problem = form.error();
    return form ? *std::move(form) : nullptr;
  }

  // The same request has the same replies, so a short form takes the rules of its function.
  void inherit(RequestSpec& spec, const std::string& function) const {
    const auto found = options_.requests.functions.find(function);
    if (found == options_.requests.functions.end() || spec.empty() ||
        spec != RequestSpec{.request = found->second.request,
                            .command = found->second.command,
                            .input = found->second.input,
                            .before = {}})
      return;
    spec = found->second;
    spec.false_if.clear();
    if (function == "write") spec.null_if.clear();
    if (function != "read" || !text_param(options_, "value").empty()) spec.output.clear();
  }

  void require_key(const RequestForm& form) {
    if (!is_any_of("key", form.placeholders()))
      reject(form.name(), "has no {key}: all keys would be one");
  }

  void reject_placeholders(const RequestForm& form, const std::vector<std::string>& known) {
    const std::string name = form.unknown_placeholder(known);
    if (name.empty()) return;
    reject(form.name(),
           "has {" + name + "}, " +
               (known.size() < 2 ? "which has no value there" : "and knows {key} and {value}"));
  }

  const SystemOptions& options_;
  const FormOptions shared_;
};

// Empty: every common setting that the scenario has applies to some request.
std::string unused_setting(const SystemOptions& options, const FormOptions& shared,
                           const std::vector<const RequestForm*>& forms) {
  const auto uses = [&forms](Protocol protocol) {
    return algo::count(forms, protocol, &RequestForm::protocol) != 0;
  };
  const auto unused = [](std::string_view name, const char* what) {
    return as_written(name) + " is for " + what + ", which none of the requests uses";
  };
  // A role without requests inherits the settings of those that have some.
  if (options.role.empty()) {
    if (shared.has_tls && algo::none_of(forms, &RequestForm::uses_tls))
      return "`tls` applies to none of the requests; a command or a driver needs its own options";
    if (shared.s3 && !uses(Protocol::s3)) return unused("s3", "S3");
    if (!options.requests.proto.empty() && !uses(Protocol::grpc)) return unused("proto", "gRPC");
  }
  if (!shared.auth.empty() && !forms.empty() && !uses(Protocol::redis))
    return "`redis-password` is for Redis requests; HTTP has `headers`";
  const bool has_http = algo::any_of(forms, is_http);
  if (!shared.headers.empty() && !has_http && !uses(Protocol::grpc))
    return unused("headers", "HTTP");
  const bool has_http_operation = algo::any_of(forms, [](const RequestForm* form) {
    return is_http(form) &&
           !is_any_of(form->name(), {"ready", "leader", "owners", "repaired", "leave"});
  });
  for (const StatusParam& param : kStatusParams) {
    const Statuses& given = shared.*param.statuses;
    if (!has_http_operation && given.numbers != (FormOptions().*param.statuses).numbers)
      return unused(param.name, "HTTP");
    for (const std::string& code : given.codes) {
      const auto fits = [&code](const RequestForm* form) {
        return Statuses::parse(code, form->protocol()).has_value();
      };
      if (algo::any_of(forms, fits)) continue;
      return as_written(param.name) + ' ' +
             Statuses::parse(code, forms.empty() ? Protocol::http : forms.front()->protocol())
                 .error();
    }
  }
  return {};
}

}  // namespace
}  // namespace scenario_forms

std::string request_name(OperationKind kind) {
  if (kind == OperationKind::remove) return "remove";
  return kind == OperationKind::read ? "read" : kind == OperationKind::write ? "write" : "";
}

std::vector<ParamSpec> request_params() {
  std::vector<ParamSpec> out = {
      optional_text("value",
                    "the `output` of reads that have none, as a JSON pointer: /data/value"),
      optional_text("redis_password", "sent with AUTH before each Redis request: {env:PASSWORD}"),
      optional_text("redis_user", "the user whose password that is"),
      optional_text("headers", "of every HTTP, S3 and gRPC request: Authorization: Bearer secret")};
  for (const scenario_forms::StatusParam& param : scenario_forms::kStatusParams) {
    out.push_back(optional_text(param.name, param.help));
    out.back().fallback = param.fallback;
  }
  return out;
}

std::vector<const RequestForm*> ScenarioForms::all() const {
  std::vector<const RequestForm*> out;
  for (const auto& [kind, form] : plain) out.push_back(form.get());
  std::ranges::copy(functions.forms(), std::back_inserter(out));
  for (const Form& each : {own_copy, ready, leader, owners, repaired, leave}) {
    if (each) out.push_back(each.get());
  }
  for (std::size_t i = 0; i < out.size(); ++i) {
    if (out[i]->before() != nullptr) out.push_back(out[i]->before());
  }
  return out;
}

tl::expected<ScenarioForms, std::string> ScenarioForms::of(const SystemOptions& options,
                                                           NodeId self) {
  const auto shared = scenario_forms::form_options_of(options, self);
  if (!shared) return tl::unexpected(shared.error());
  if (const std::string value = text_param(options, "value");
      !value.empty() && (!value.starts_with('/') || !ReplyPart::parse(value, Protocol::http))) {
    return tl::unexpected("`value` is " + excerpt(value, "`") +
                          "; expected a JSON pointer such as /node/value");
  }
  const Requests& requests = options.requests;
  auto functions = FunctionForms::parse(requests.functions, *shared);
  if (!functions) return tl::unexpected(functions.error());
  ScenarioForms out{.functions = *std::move(functions)};
  scenario_forms::Parser parser(options, *shared);
  for (const OperationKind kind :
       {OperationKind::read, OperationKind::write, OperationKind::remove}) {
    const std::string name = request_name(kind);
    const Form form = parser.operation(name, kind, request_for(options, kind));
    if (!form) continue;
    out.plain.emplace(kind, form);
    if (text_param(options, "client").empty() && !driver_gets(options, OperationKind::transaction))
      out.functions.add_fallback(kind == OperationKind::remove ? "delete" : name, form);
  }
  for (const RequestForm* const form : out.all()) {
    if (out.ready_port == 0) out.ready_port = form->port();
  }
  out.own_copy = parser.own_copy();
  out.leader = parser.probe("leader", options.deployment.leader.request);
  out.owners = parser.owners(out.owners_pointer);
  out.repaired = parser.probe("repaired", options.sharding.repaired.request);
  out.leave = parser.probe("leave", options.sharding.leave);
  if (const std::string& port = requests.ready.request;
      port.empty() || port.find(' ') != port.npos) {
    out.ready = parser.probe("ready", requests.ready);
    if (out.ready && out.ready->port() != 0) out.ready_port = out.ready->port();
  } else {
    out.ready_port = port.starts_with(':') ? parse_port(port.substr(1)).value_or(0) : 0;
    // `:0` waits for no port.
    if ((out.ready_port == 0 && port != ":0") ||
        requests.ready != RequestSpec{.request = port, .before = {}})
      return tl::unexpected(
          std::string("`ready` is a port, `:8080`, or a request, `GET :8080/ready`"));
  }
  if (!parser.problem.empty()) return tl::unexpected(parser.problem);
  if (!requests.direct_read.empty() && requests.read.empty() &&
      text_param(options, "client").empty() && options.deployment.driver.empty())
    return tl::unexpected(
        std::string("`direct-read` needs `read` too, which may be the same request"));
  if (std::string unused = scenario_forms::unused_setting(options, *shared, out.all());
      !unused.empty())
    return tl::unexpected(std::move(unused));
  return out;
}

}  // namespace rejoin::sim::real
