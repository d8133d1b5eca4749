#include "sim/hosting/real/clients/scenario_forms.hpp"

#include <algorithm>
#include <utility>

#include "model/excerpt.hpp"
#include "sim/hosting/real/guest_node.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::pair<OperationKind, std::string_view> kFormParams[] = {
    {OperationKind::read, "read"},
    {OperationKind::write, "write"},
    {OperationKind::remove, "remove"}};

struct StatusParam {
  std::string_view name;
  std::string_view fallback;
  std::string_view help;
  StatusSet FormOptions::*statuses;
};
constexpr StatusParam kStatusParams[] = {
    {"acknowledged", kAcknowledgedStatuses, "HTTP statuses that acknowledge a write",
     &FormOptions::acknowledged},
    {"not_found", kNotFoundStatuses, "HTTP statuses of a read that mean that the key is missing",
     &FormOptions::not_found},
    {"definitely_failed", kFailedStatuses,
     "HTTP statuses that guarantee that a write had no effect", &FormOptions::failed}};

std::string as_written(std::string_view param) {
  std::string out = '`' + std::string(param) + '`';
  std::ranges::replace(out, '_', '-');
  return out;
}

tl::expected<FormOptions, std::string> form_options_of(const SystemOptions& options) {
  FormOptions out{.value_at = text_param(options, "value")};
  if (!is_json_pointer(out.value_at)) {
    return tl::unexpected("`value` is " + excerpt(out.value_at, "`") +
                          "; expected a JSON pointer such as /node/value");
  }
  auto headers = parse_headers(text_param(options, "headers"));
  if (!headers) return tl::unexpected("`headers` " + headers.error());
  out.headers = *std::move(headers);
  for (const char* const param : {"redis_user", "redis_password"}) {
    if (!text_param(options, param).empty()) out.auth.push_back(text_param(options, param));
  }
  if (!out.auth.empty() && text_param(options, "redis_password").empty())
    return tl::unexpected(std::string("`redis-user` needs `redis-password`"));
  for (const StatusParam& param : kStatusParams) {
    const auto statuses = parse_statuses(text_param(options, param.name), param.fallback);
    if (!statuses) return tl::unexpected(as_written(param.name) + ' ' + statuses.error());
    out.*param.statuses = *statuses;
  }
  return out;
}

// Empty: every HTTP parameter that the scenario sets applies to some request.
std::string unused_http_param(const SystemOptions& options, const ScenarioForms& all) {
  if (std::ranges::any_of(all.forms, [](const auto& each) { return each.second->is_http(); }) ||
      std::ranges::any_of(all.functions.forms(), &RequestForm::is_http) ||
      (all.direct_read && all.direct_read->is_http())) {
    return {};
  }
  bool has_http_probe = false;
  for (const auto* const form :
       {&all.probe, &all.leader, &all.sharding.owners, &all.sharding.repaired, &all.sharding.leave})
    has_http_probe = has_http_probe || (*form != nullptr && (*form)->is_http());
  for (const ParamSpec& param : http_params()) {
    if (param.name == "headers" && has_http_probe) continue;
    if (options.params.get<std::string>(param.name) == param.fallback) continue;
    return as_written(param.name) + " is for HTTP, which none of the requests uses";
  }
  return {};
}

}  // namespace

std::string_view form_param(OperationKind kind) {
  for (const auto& [each, name] : kFormParams) {
    if (each == kind) return name;
  }
  return {};
}

std::vector<ParamSpec> http_params() {
  std::vector<ParamSpec> out = {
      optional_text("headers", "headers of every HTTP request: Authorization: Bearer secret")};
  for (const StatusParam& param : kStatusParams) {
    out.push_back(optional_text(param.name, param.help));
    out.back().fallback = param.fallback;
  }
  return out;
}

tl::expected<ScenarioForms, std::string> ScenarioForms::of(const SystemOptions& options,
                                                           NodeId self) {
  const auto shared = form_options_of(options);
  if (!shared) return tl::unexpected(shared.error());
  ScenarioForms out;
  if (const std::string ready = text_param(options, "ready"); ready.find(' ') != ready.npos) {
    auto probe = RequestForm::parse(ready, *shared);
    if (!probe) return tl::unexpected(probe.error());
    out.probe = *std::move(probe);
    out.ready_port = out.probe->port();
  } else if (!ready.empty()) {
    out.ready_port = ready.starts_with(':') ? parse_port(ready.substr(1)).value_or(0) : 0;
    // `:0` waits for no port.
    if (out.ready_port == 0 && ready != ":0") {
      return tl::unexpected(
          std::string("`ready` is a port, `:8080`, or a request, `GET :8080/ready`"));
    }
  }
  if (const std::string& request = options.deployment.leader.request; !request.empty()) {
    auto probe = RequestForm::parse(request, {.headers = shared->headers, .auth = shared->auth});
    if (!probe) return tl::unexpected("for `leader`, " + probe.error());
    out.leader = *std::move(probe);
  }
  auto functions = FunctionForms::parse(text_param(options, "functions"), *shared);
  if (!functions) return tl::unexpected(functions.error());
  out.functions = *std::move(functions);
  for (const auto& [kind, name] : kFormParams) {
    const std::string text = text_param(options, name);
    if (text.empty()) continue;
    auto form = RequestForm::parse(text, *shared);
    if (!form) return tl::unexpected(form.error());
    if (const std::string lacks = (*form)->lacks(kind); !lacks.empty()) {
      return tl::unexpected(as_written(name) + ' ' + lacks);
    }
    out.forms.emplace(kind, *std::move(form));
    if (text_param(options, "client").empty()) {
      out.functions.add_fallback(kind == OperationKind::remove ? "delete" : std::string(name), text,
                                 *shared);
    }
  }
  if (const std::string text = text_param(options, "direct_read"); !text.empty()) {
    auto form = RequestForm::parse(text, *shared);
    if (!form) return tl::unexpected("for `direct-read`, " + form.error());
    std::string lacks = (*form)->lacks(OperationKind::read);
    if (!out.forms.contains(OperationKind::read) && text_param(options, "client").empty())
      lacks = "needs `read` too, which may be the same request";
    if (!lacks.empty()) return tl::unexpected("`direct-read` " + lacks);
    out.direct_read = *std::move(form);
  }
  auto sharding = ShardingForms::of(options, *shared, self);
  if (!sharding) return tl::unexpected(sharding.error());
  out.sharding = *std::move(sharding);
  if (const auto all = out.functions.forms();
      text_param(options, "ready").empty() && !all.empty()) {
    out.ready_port = all.front()->port();
  }
  if (text_param(options, "ready").empty() && !out.forms.empty()) {
    out.ready_port = out.forms.begin()->second->port();
  }
  const auto is_http = [](const auto& each) { return each.second->is_http(); };
  if (!shared->auth.empty() && !out.forms.empty() && std::ranges::all_of(out.forms, is_http))
    return tl::unexpected(
        std::string("`redis-password` is for Redis requests; HTTP has `headers`"));
  if (std::string unused = unused_http_param(options, out); !unused.empty()) {
    return tl::unexpected(std::move(unused));
  }
  return out;
}

}  // namespace rejoin::sim::real
