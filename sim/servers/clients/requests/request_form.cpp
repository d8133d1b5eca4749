#include "sim/servers/clients/requests/request_form.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/text/strings.hpp"
#include "model/utf8.hpp"
#include "sim/history/json.hpp"

namespace rejoin::sim::real {

namespace request_form {
namespace {

constexpr std::string_view kSpaces = " \t\r\n";

std::string problem_of_header(const std::string& name, std::string_view value) {
  // RFC 9110, 5.5.
  const bool has_control = algo::any_of(value, [](char c) {
    return (static_cast<unsigned char>(c) < ' ' && c != '\t') || c == '\x7f';
  });
  if (!is_header_name(name) || has_control) {
    return "has " + excerpt(name + (value.empty() ? "" : ": ") + std::string(value), "`") +
           "; expected a header such as `Accept: application/json`";
  }
  const std::string lower = ascii_lower(name);
  if (lower == "content-length" || lower == "transfer-encoding" ||
      (lower == "connection" && ascii_lower(value) != "close"))
    return "cannot set " + name + ", because the client frames requests itself";
  return {};
}

ParsedForm parse_text(const RequestSpec& spec, FormOptions options) {
  if (!spec.command.empty()) {
    options.has_tls = false;
    return parse_command_form({.protocol = Protocol::command, .options = std::move(options)},
                              spec.command, spec.input);
  }
  std::string_view rest = spec.request;
  const std::string first = take_word(rest);
  const std::size_t port_end = std::min(rest.find_first_of("/ \t\r\n"), rest.size());
  const auto port = rest.starts_with(':') ? parse_port(rest.substr(1, port_end - 1)) : std::nullopt;
  const bool is_http = algo::all_of(first, [](char c) { return c >= 'A' && c <= 'Z'; });
  rest.remove_prefix(port_end);
  if (!port ||
      (!is_http && (rest.starts_with('/') || !is_any_of(first, {"redis", "grpc", "s3"})))) {
    return tl::unexpected(
        "is " + excerpt(spec.request, "`") +
        ", which is no request; expected `GET :8080/kv/{key}`, `redis :6379 GET {key}`, "
        "`grpc :2379 kv.Store/Get {\"key\": {key}}`, `s3 :9000 GET bucket/{key}` or { run: COMMAND "
        "}");
  }
  // A YAML block scalar ends with a line break, which is not part of the value.
  while (rest.ends_with('\n')) rest.remove_suffix(1);
  options.has_tls = options.has_tls && spec.uses_tls;
  if (first == "redis") {
    if (!spec.headers.empty())
      return tl::unexpected(std::string("has `headers`, and Redis has none"));
    return parse_redis_form({Protocol::redis, *port, spec.request, std::move(options)}, rest);
  }
  for (const auto& [name, value] : spec.headers) {
    if (std::string wrong = problem_of_header(name, value); !wrong.empty())
      return tl::unexpected(std::move(wrong));
    algo::erase_if(options.headers, [lower = ascii_lower(name)](const auto& each) {
      return ascii_lower(each.first) == lower;
    });
    if (value != "none") options.headers.emplace_back(name, value);
  }
  RequestForm::Basis basis{Protocol::http, *port, spec.request, std::move(options)};
  for (const auto& [name, value] : basis.options.headers) basis.templates += ' ' + value;
  if (is_http) return parse_http_form(std::move(basis), first, rest);
  basis.protocol = first == "s3" ? Protocol::s3 : Protocol::grpc;
  return (first == "s3" ? parse_s3_form : parse_grpc_form)(std::move(basis), rest);
}

// Without the parameters, options, members and headers whose whole value is the placeholder.
RequestSpec without(RequestSpec spec, const std::string& token) {
  const std::string value = "\\{" + token + "(?::\\w+)?\\}";
  const std::string parameter = "[^?&=\\s]+=" + value;
  const std::string member = R"("[^"]*"\s*:\s*(?:")" + value + "\"|" + value + ')';
  const std::pair<std::string, const char*> removals[] = {
      {"([?&\\s])" + parameter + '&', "\\1"},
      {"[?&\\s]" + parameter + "(\\s|$)", "\\1"},
      {",\\s*" + member, ""},
      {member + "\\s*,?", ""}};
  for (const auto& [pattern, rest] : removals) {
    for (std::string* const text : {&spec.request, &spec.command, &spec.input})
      re2::RE2::GlobalReplace(text, pattern, rest);
  }
  for (auto& [name, text] : spec.headers) {
    if (re2::RE2::FullMatch(text, "\"?" + value + "\"?")) text = "none";
  }
  return spec;
}

std::string beginning_of_body(std::string_view body) {
  constexpr std::size_t kBytesMax = 120;
  std::string out = as_utf8(body.substr(0, kBytesMax), "?");
  std::ranges::replace_if(
      out, [](unsigned char c) { return c < ' ' || c == 0x7F; }, ' ');
  return body.size() > kBytesMax ? out + "..." : out;
}

}  // namespace
}  // namespace request_form

std::string take_word(std::string_view& text) {
  const auto skip_spaces = [&text] {
    text.remove_prefix(std::min(text.find_first_not_of(request_form::kSpaces), text.size()));
  };
  skip_spaces();
  std::string out(text.substr(0, text.find_first_of(request_form::kSpaces)));
  text.remove_prefix(out.size());
  skip_spaces();
  return out;
}

std::optional<std::uint16_t> parse_port(std::string_view text) {
  const auto port = parse_number<std::uint16_t>(text);
  return port == 0 ? std::nullopt : port;
}

tl::expected<wire::Headers, std::string> parse_headers(std::string_view text) {
  wire::Headers out;
  for (const std::string& line : split_at(text, "\n")) {
    if (line.empty()) continue;
    const std::size_t colon = line.find(':');
    if (colon == std::string::npos)
      return tl::unexpected("has " + excerpt(line, "`") +
                            "; expected a header such as `Accept: application/json`");
    const auto& [name, value] = out.emplace_back(
        line.substr(0, colon), trimmed(std::string_view(line).substr(colon + 1), " \t"));
    if (std::string wrong = request_form::problem_of_header(name, value); !wrong.empty())
      return tl::unexpected(std::move(wrong));
  }
  return out;
}

tl::expected<std::unique_ptr<RequestForm>, std::string> RequestForm::parse(
    const std::string& name, const RequestSpec& spec, const FormOptions& options) {
  const auto wrong = [&name](const std::string& clause) {
    return tl::unexpected('`' + name + "` " + clause);
  };
  auto form = request_form::parse_text(spec, options);
  if (!form) return wrong(form.error());
  RequestForm& out = **form;
  auto rules = ReplyRules::parse(spec, name, out.protocol());
  if (!rules) return wrong(rules.error());
  out.rules = *std::move(rules);
  out.rules.has_plain_missing = out.protocol() == Protocol::http && options.not_found.has(200);
  if (spec.before.empty()) return form;

  const RequestSpec& first = spec.before.front();
  if (algo::count(out.placeholders(), first.token) == 0)
    return wrong("has no {" + first.token + "} for the output of its `before`");
  if (!first.false_if.empty()) return wrong("cannot have `false-if` in `before`, which only reads");
  auto before = parse(name + ".before", first, options);
  if (!before) return before;
  out.before_ = *std::move(before);
  out.token_ = first.token;
  if (const auto& text = first.token_default) {
    out.token_default_ = history::parse_json(*text).value_or(
        history::Datum::text(fill_template(*text, Syntax::raw, options.variables)));
    return form;
  }
  RequestSpec rest = request_form::without(spec, first.token);
  rest.before.clear();
  auto without_token = parse(name, rest, options);
  if (!without_token) return without_token;
  out.without_token_ = *std::move(without_token);
  out.token_default_ = history::Datum::text("");
  return form;
}

std::vector<std::string> RequestForm::placeholders() const {
  std::vector<std::string> out = placeholders_in(basis_.templates);
  algo::erase_if(out,
                 [this](const std::string& name) { return name == token_ || is_variable(name); });
  return out;
}

std::string RequestForm::unknown_placeholder(const std::vector<std::string>& known) const {
  std::vector<std::string> all = placeholders();
  std::string pointers = rules.output.value_or(ReplyPart()).name;
  for (const Condition& each : rules.conditions) pointers += ' ' + each.part.name;
  for (std::string& name : placeholders_in(pointers)) {
    if (!is_any_of(name, known)) return std::move(name);
  }
  for (std::string& name : all) {
    if (!is_any_of(name, known) && !is_any_of(name, {"node", "number", "address"}))
      return std::move(name);
  }
  return before_ ? before_->unknown_placeholder(known) : "";
}

Invocation RequestForm::with_token(Invocation invocation, const history::Datum& token) const {
  if (token.is_nil() && without_token_) invocation.form = without_token_.get();
  invocation.values.insert(
      invocation.values.begin(),
      {.name = token_, .value = token.is_nil() ? token_default_ : token, .is_token = true});
  return invocation;
}

Placeholders RequestForm::values_of(const Invocation& invocation) const {
  using history::Datum;
  Placeholders out = invocation.values;
  for (Placeholder& each : out) {
    if (is_any_of(each.name, {"value", "old", "new"})) each.encoding = rules.encoding;
  }
  const NodeId node = basis_.options.node;
  out.insert(out.end(), {{"node", Datum::text(to_name(node))},
                         {"number", Datum::integer(node.value)},
                         {"address", Datum::text(ip_address_of(node))}});
  std::ranges::copy(options().variables, std::back_inserter(out));
  return out;
}

Meaning RequestForm::meaning_of_code(std::string_view code, Intent intent, Meaning usual) const {
  if (intent == Intent::read && options().not_found.has_code(code)) return Meaning::missing;
  return options().failed.has_code(code) ? Meaning::refused : usual;
}

Invocation invocation_of(const RequestForm& form, const SystemRequest& request) {
  const bool reads = request.kind == OperationKind::read;
  return {.form = &form,
          .values = placeholders_of(request),
          .intent = reads                                   ? Intent::read
                    : request.kind == OperationKind::remove ? Intent::remove
                                                            : Intent::write,
          .wanted = reads ? Invocation::Wanted::value : Invocation::Wanted::nothing};
}

Reply reply_for(std::span<const Invocation> invocations, const Response& response,
                ValueEncoding& seen) {
  Invocation whole = {.form = invocations.front().form, .intent = Intent::read};
  for (const Invocation& each : invocations) {
    if (has_effect(each.intent)) whole.intent = Intent::write;
  }
  if (response.parts.empty()) {
    Reply out = whole.form->rules.apply(invocations.size() == 1 ? invocations.front() : whole,
                                        response, seen);
    // The text of a Redis error or a gRPC status is in `why`.
    if (!out.why.empty() && whole.form->protocol() != Protocol::redis &&
        (whole.form->protocol() != Protocol::grpc || !response.is_error)) {
      out.body = request_form::beginning_of_body(
          response.masked(response.errors.empty() ? response.content.as_text() : response.errors));
    }
    return out;
  }
  Reply out = Reply::of(ResultKind::ok);
  for (std::size_t i = 0; i < invocations.size(); ++i) {
    const Reply each = invocations[i].form->rules.apply(invocations[i], response.parts[i], seen);
    // Redis does not roll back the other commands.
    if (each.outputs.empty()) return Reply::inconclusive(whole.intent, "within EXEC, " + each.why);
    out.outputs.push_back(each.outputs.front());
  }
  return out;
}

}  // namespace rejoin::sim::real
