// Reads and writes requests to unmodified programs, and the settings of their protocols.
//
// Not here: whether the texts make sense (sim/servers/host).

#include "model/algo.hpp"
#include "model/lookalikes.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/form_rows.hpp"

namespace rejoin::sim {
namespace request_forms {
namespace {

constexpr std::string_view kDefaultToken = "token";

bool is_none(const Tree& value) {
  return value.is_scalar() && value.text == "none";
}

std::string text_of(ReadContext& in, const Tree& value, std::string_view name) {
  const auto odd = value.quoted ? std::nullopt : find_lookalike(value.text);
  if (!value.is_scalar()) {
    wrong(in, value, name, "a text", value.kind == Tree::Kind::null ? "" : "put it in quotes");
  } else if (odd && !odd->of_script) {
    wrong(in, value, name, "plain text", "quote text that contains such characters");
  }
  return value.text;
}

// Drops the line break with which YAML ends a folded text. A text of several lines keeps it.
std::string unfolded(const std::string& text) {
  const std::string line = text.substr(0, text.find_last_not_of('\n') + 1);
  return line.find('\n') == std::string::npos ? line : text;
}

std::string line_of(ReadContext& in, const Tree& value, std::string_view name) {
  std::string line = unfolded(text_of(in, value, name));
  if (line.find('\n') != std::string::npos) {
    in.problems.add(value.mark, "`" + std::string(name) + "` must be one line of text",
                    "fold it with `>-` and indent all lines alike");
  }
  return line;
}

// A row for a text that `none` leaves empty.
template <auto Member, class T = decltype(class_of_member(Member))>
FormKey<T> text_row(std::string_view name, std::string_view help) {
  return {name, "text", help,
          [](ReadContext& in, const Entry& entry, T& out) {
            out.*Member = is_none(entry.value) ? "" : text_of(in, entry.value, entry.key);
          },
          as_text<Member, T>};
}

template <auto Member, class T = decltype(class_of_member(Member))>
FormKey<T> lines_row(std::string_view name, std::string_view help) {
  return {name, "lines", help,
          [](ReadContext& in, const Entry& entry, T& out) {
            if (is_none(entry.value)) return;
            for (const Tree& item : one_or_many(entry.value)) {
              const std::string& line = (out.*Member).emplace_back(line_of(in, item, entry.key));
              if (line.empty() && item.is_scalar())
                in.problems.add(item.mark, "`" + entry.key + "` has an empty text");
            }
          },
          as_text<Member, T>};
}

template <auto Member>
FormKey<Requests> request_row(std::string_view name, std::string_view help) {
  return {name, "request", help,
          [](ReadContext& in, const Entry& entry, Requests& out) {
            out.*Member = read_request(in, entry.value, written_name(entry.key));
          },
          [](const Requests& all) { return request_tree(all.*Member); }};
}

void read_headers(ReadContext& in, const Tree& value, RequestSpec& out) {
  if (is_none(value) || is_pick(value)) return;
  const auto add = [&](const Mark& mark, const std::string& name, std::string_view text) {
    const auto is_same = [&name](const auto& other) { return same_name(other.first, name); };
    if (algo::any_of(out.headers, is_same))
      in.problems.add(mark, "`headers` has `" + name + "` twice", "join the values with commas");
    out.headers.emplace(name, text);
  };
  for (const Entry& entry : value.entries)
    add(entry.mark, entry.key, line_of(in, entry.value, entry.key));
  if (value.is_map()) return;
  for (const Tree& item : one_or_many(value)) {
    for (const std::string& line : split_at(text_of(in, item, "headers"), "\n")) {
      if (line.empty()) continue;
      const std::size_t colon = line.find(':');
      if (colon == std::string::npos)
        return wrong(in, item, "headers", "a map, or lines such as \"Accept: text/plain\"");
      add(item.mark, line.substr(0, colon), trimmed(std::string_view(line).substr(colon + 1), " "));
    }
  }
}

Tree headers_tree(const RequestSpec& spec) {
  const Tree map = texts_tree(spec.headers);
  if (!is_pick(map)) return map;
  return text_tree(map.entries.front().key + ": " + map.entries.front().value.text);
}

void read_token(ReadContext& in, const Tree& value, RequestSpec& out) {
  out.token = text_of(in, value, "as");
  if (!value.is_scalar()) return;
  const auto fits = [](char c) { return (c >= 'a' && c <= 'z') || c == '_' || c == '-'; };
  if (out.token.empty() || !algo::all_of(out.token, fits)) {
    wrong(in, value, "as", "a name of lower-case letters, `-` and `_`");
  } else if (out.token == "key" || out.token == "value" || out.token == "old" ||
             out.token == "new") {
    in.problems.add(value.mark,
                    "`as` cannot be `" + out.token + "`, which is already a placeholder",
                    "choose another name, such as `rev`");
  }
}

Form<RequestSpec> with_common_rows(const Form<RequestSpec>& more) {
  Form<RequestSpec> out = {
      text_row<&RequestSpec::request>(
          "request",
          "METHOD :PORT/PATH BODY, redis :PORT WORDS, grpc :PORT SERVICE/METHOD JSON, or s3 :PORT "
          "METHOD BUCKET/KEY BODY"),
      text_row<&RequestSpec::command>("run",
                                      "A command that runs on the node, instead of `request`"),
      text_row<&RequestSpec::input>("input", "The standard input of `run`, with placeholders"),
      {"headers", "headers",
       "Headers of this request, as a map or as lines; the value `none` removes a common header",
       by<read_headers>, headers_tree},
      member<&RequestSpec::uses_tls>(
          "tls", "flag",
          "With `false`, the request is sent in the clear although the system has `tls`"),
      {"output", "text",
       "Where the reply has its value: `reply`, a JSON pointer, `header NAME`, or a regular "
       "expression with a group",
       [](ReadContext& in, const Entry& entry, RequestSpec& spec) {
         spec.output = line_of(in, entry.value, "output");
       },
       as_text<&RequestSpec::output>},
      member<&RequestSpec::encoding>("encoding", "encoding",
                                     "How {value}, {old}, {new} and the output are encoded"),
      lines_row<&RequestSpec::null_if>(
          "null-if", "Replies that mean that there is no value, such as 404 or /found = false"),
      lines_row<&RequestSpec::false_if>("false-if",
                                        "Replies that mean that a comparison failed, such as 412"),
      lines_row<&RequestSpec::refused_if>(
          "refused-if", "Replies that mean that the request certainly had no effect"),
      lines_row<&RequestSpec::unknown_if>(
          "unknown-if", "Replies that leave open whether the request had an effect"),
  };
  out.insert(out.end(), more.begin(), more.end());
  return out;
}

// Only read_request knows the name to use in errors, so it reads this key itself.
FormKey<RequestSpec> before_row() {
  return {"before", "before",
          "A read that is sent first, and whose output fills in a placeholder of this request",
          nullptr, [](const RequestSpec& spec) {
            return spec.before.empty() ? Tree() : request_tree(spec.before.front(), kBeforeForm);
          }};
}

// Returns false if the key is not one that only some requests have.
bool reject_misplaced(ReadContext& in, const Entry& entry) {
  const std::string key = normal_name(entry.key);
  if (key == "as" || key == "default") {
    in.problems.add(entry.mark, "`" + key + "` applies only within `before`");
  } else if (key == "custom") {
    in.problems.add(entry.mark, "`custom` applies only to the entries of `functions`");
  } else if (key == "before") {
    in.problems.add(entry.mark, "a `before` cannot have a `before` of its own",
                    "use a `driver` for longer sequences");
  } else {
    return false;
  }
  return true;
}

void read_before(ReadContext& in, const Tree& value, const std::string& name, RequestSpec& out) {
  if (value.is_list()) {
    return in.problems.add(value.mark, "`" + name + "` takes one request, not a list",
                           "use a `driver` for longer sequences");
  }
  RequestSpec before = read_request(in, value, name, kBeforeForm);
  if (before.token.empty()) before.token = kDefaultToken;
  if (!before.empty()) out.before = {std::move(before)};
}

// Reports keys that contradict each other.
void check_request(ReadContext& in, const Tree& map, const std::string& name,
                   const RequestSpec& spec, bool may_be_logged) {
  const Tree* const logged = may_be_logged ? map.find("logged") : nullptr;
  const bool is_logged = logged != nullptr && !logged->text.empty();
  if (!spec.request.empty() + !spec.command.empty() + is_logged != 1) {
    return in.problems.add(map.mark, "`" + name + "` needs " +
                                         (may_be_logged  ? "one of `request`, `run` and `logged`"
                                          : spec.empty() ? "`request` or `run`"
                                                         : "either `request` or `run`, not both"));
  }
  for (const Entry& entry : map.entries) {
    const std::string key = normal_name(entry.key);
    // An empty `output` has always been allowed in `owners` and `leader`.
    const bool is_empty = entry.value.is_scalar() && unfolded(entry.value.text).empty();
    if (key == "request" || key == "run" || find_named(kRequestForm, key) == nullptr) continue;
    if (key == "output" && is_empty) {
      if (name == "owners" || name == "leader") continue;
      in.problems.add(entry.value.mark, "`output` is empty", "write `reply` for the whole reply");
    } else if (is_logged) {
      in.problems.add(entry.value.mark, "`" + entry.key + "` applies only to `request` and `run`");
    } else if (!spec.command.empty() && (key == "headers" || key == "tls")) {
      in.problems.add(entry.mark, "`" + key + "` applies only to `request`, not to `run`");
    } else if (spec.command.empty() && key == "input") {
      in.problems.add(entry.mark, "`input` applies only to `run`", "put a body into `request`");
    }
  }
}

void read_functions(ReadContext& in, const Tree& map, Requests& out) {
  if (is_none(map)) return;
  if (!map.is_map() || is_pick(map))
    return wrong(in, map, "functions", "a map such as { add: \"redis :6379 SADD s {value}\" }");
  const std::vector<std::string> custom = custom_operations(in.file);
  for (const Entry& entry : map.entries) {
    const bool is_custom = algo::count(custom, normal_name(entry.key)) != 0;
    // No workload calls it.
    if (is_ignored(entry.key) && !is_custom && entry.value.find("custom") == nullptr) continue;
    RequestSpec spec = read_request(in, entry.value, "functions." + entry.key, kFunctionForm);
    spec.request = unfolded(spec.request);
    spec.is_custom = spec.is_custom || is_custom;
    if (!spec.empty()) out.functions.emplace(entry.key, std::move(spec));
  }
}

Tree functions_tree(const Requests& all) {
  Tree out = make_map({});
  for (const auto& [name, spec] : all.functions) out.set(name, request_tree(spec, kFunctionForm));
  return out;
}

void read_tls(ReadContext& in, const Tree& map, Requests& out) {
  if (is_none(map) || !want_map(in, map, "tls")) return;
  const std::size_t problems = in.problems.size();
  TlsSettings& tls = out.tls.emplace();
  read_entries(in, map, "`tls`", kTlsForm, tls);
  if (in.problems.size() != problems) return;
  if (tls.verifies && tls.ca.empty()) {
    in.problems.add(map.mark, "`tls` needs `ca`, the certificate that signed those of the servers",
                    "to accept any certificate, write `verify: false`");
  } else if (!tls.verifies && !tls.ca.empty()) {
    in.problems.add(mark_of(map, "ca", map.mark), "`ca` has no effect with `verify: false`",
                    "remove one of them; `ca: none` removes an inherited one");
  }
  if (!tls.key.empty() && tls.certificate.empty())
    in.problems.add(mark_of(map, "key", map.mark), "`key` needs `cert`, the clients' certificate");
}

void read_s3(ReadContext& in, const Tree& map, Requests& out) {
  if (is_none(map) || !want_map(in, map, "s3")) return;
  const std::size_t problems = in.problems.size();
  S3Settings& s3 = out.s3.emplace();
  read_entries(in, map, "`s3`", kS3Form, s3);
  if (in.problems.size() != problems) return;
  if (s3.access_key.empty() || s3.secret_key.empty())
    in.problems.add(map.mark, "`s3` needs `access-key` and `secret-key`");
  if (s3.region.empty()) in.problems.add(mark_of(map, "region", map.mark), "`region` is empty");
}

}  // namespace
}  // namespace request_forms

const Form<RequestSpec> kRequestForm =
    request_forms::with_common_rows({request_forms::before_row()});

const Form<RequestSpec> kFunctionForm = request_forms::with_common_rows({
    request_forms::before_row(),
    member<&RequestSpec::is_custom>(
        "custom", "flag", "No model has this function (default: if a `mix` defines the function)"),
});

const Form<RequestSpec> kBeforeForm = request_forms::with_common_rows({
    {"as", "text", "The name of the placeholder that receives the output (default: token)",
     by<request_forms::read_token>,
     [](const RequestSpec& spec) {
       return spec.token == request_forms::kDefaultToken ? Tree() : text_tree(spec.token);
     }},
    {"default", "text",
     "The placeholder's value if the key is missing; without it, a parameter, header or JSON "
     "member that is only this placeholder is left out",
     [](ReadContext& in, const Entry& entry, RequestSpec& out) {
       out.token_default = request_forms::text_of(in, entry.value, "default");
     },
     [](const RequestSpec& spec) {
       return spec.token_default ? make_scalar(*spec.token_default) : Tree();
     }},
});

const Form<TlsSettings> kTlsForm = {
    request_forms::text_row<&TlsSettings::ca>(
        "ca", "A PEM file with the certificates that signed those of the servers"),
    request_forms::text_row<&TlsSettings::certificate>(
        "cert", "A PEM file with the certificate that clients present"),
    request_forms::text_row<&TlsSettings::key>(
        "key", "A PEM file with the private key of `cert` (default: the file of `cert`)"),
    request_forms::text_row<&TlsSettings::name>(
        "name",
        "The name that a server's certificate must have (default: any name or address of "
        "its node)"),
    member<&TlsSettings::verifies>("verify", "flag",
                                   "With `false`, any certificate is accepted and `ca` is omitted"),
};

const Form<S3Settings> kS3Form = {
    request_forms::text_row<&S3Settings::access_key>("access-key", "The ID of the access key"),
    request_forms::text_row<&S3Settings::secret_key>(
        "secret-key", "The secret with which requests are signed, such as {env:SECRET}"),
    request_forms::text_row<&S3Settings::region>("region", "The region in the signature"),
};

const Form<Requests> kRequestsForm = {
    {"tls", "tls", "Clients connect with TLS; files are relative to `folder`",
     by<request_forms::read_tls>,
     [](const Requests& all) { return all.tls ? write_form(kTlsForm, *all.tls) : Tree(); }},
    {"s3", "s3", "The credentials with which `s3` requests are signed", by<request_forms::read_s3>,
     [](const Requests& all) { return all.s3 ? write_form(kS3Form, *all.s3) : Tree(); }},
    request_forms::lines_row<&Requests::proto>(
        "proto",
        "The .proto files of `grpc` requests, and directories of imports (default: ask the server "
        "by reflection)"),
    request_forms::request_row<&Requests::ready>(
        "ready",
        "A readiness probe, such as GET :8080/ready or :8080; requests fail until it succeeds"),
    request_forms::request_row<&Requests::read>("read",
                                                "How a client reads, such as GET :8080/kv/{key}"),
    request_forms::request_row<&Requests::direct_read>(
        "direct-read", "How a client reads a node's own copy, such as GET :8500/v1/kv/{key}?stale"),
    request_forms::request_row<&Requests::write>(
        "write", "How a client writes, such as PUT :8080/kv/{key} {value}"),
    request_forms::request_row<&Requests::remove>(
        "remove", "How a client deletes, such as DELETE :8080/kv/{key}"),
    {"functions", "functions",
     "For a workload with a model: the request of each function, or `txn` for whole transactions",
     by<request_forms::read_functions>, request_forms::functions_tree},
};

RequestSpec read_request(ReadContext& in, const Tree& value, const std::string& name,
                         const Form<RequestSpec>& form, const std::vector<std::string>& others) {
  using namespace request_forms;
  RequestSpec out;
  if (is_none(value)) return out;
  if (value.is_scalar()) {
    out.request = text_of(in, value, name);
    return out;
  }
  if (!value.is_map() || is_pick(value)) {
    wrong(in, value, name, "a request such as \"GET :8080/kv/{key}\", or a map");
    return out;
  }
  const auto is_other = [&others](const std::string& key) {
    return algo::count(others, normal_name(key)) != 0;
  };
  const std::size_t problems = in.problems.size();
  for (const Entry& entry : value.entries) {
    if (is_ignored(entry.key) || is_other(entry.key)) continue;
    const FormKey<RequestSpec>* const row = find_named(form, entry.key);
    if (row == nullptr) {
      if (!reject_misplaced(in, entry))
        unknown_key(in, entry, "`" + name + "`", known_keys(form, others));
    } else if (row->read == nullptr) {
      read_before(in, entry.value, name + ".before", out);
    } else {
      row->read(in, entry, out);
    }
  }
  if (in.problems.size() == problems) check_request(in, value, name, out, is_other("logged"));
  return out;
}

Tree request_tree(const RequestSpec& spec, const Form<RequestSpec>& form) {
  if (spec.empty()) return {};
  Tree map = write_form(form, spec);
  const bool is_short = is_request(spec.request) || spec.request.starts_with(':');
  return is_short && map.entries.size() == 1 ? text_tree(spec.request) : map;
}

void check_probe_command(ReadContext& in, const Tree& map, const RequestSpec& spec) {
  // The placeholder of a `before` is not one of commands.
  if (!spec.command.empty() && spec.before.empty()) (void)read_command(in, *map.find("run"), "run");
}

}  // namespace rejoin::sim
