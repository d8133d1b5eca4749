#include "sim/init/requests/reply_rules.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "reports/terminal/errors.hpp"
#include "sim/init/requests/api_operation.hpp"
#include "sim/servers/clients/wire/encodings.hpp"

namespace rejoin::app {

namespace reply_rules {
namespace {

using reports::replaced;
using Json = nlohmann::ordered_json;
using Texts = std::vector<std::string>;

constexpr std::size_t kContextMax = 60;

// The name of each encoding, with the value in it.
std::vector<std::pair<std::string, std::string>> forms_of(const std::string& value) {
  return {{"", value},
          {"json", Json(value).dump()},
          {"base64", sim::wire::to_base64(value)},
          {"hex", sim::wire::to_hex(value)}};
}

// An RE2 expression for the text, in which the key and words with digits may be different.
std::string pattern_for(std::string_view text, const std::string& key) {
  std::string out;
  while (!text.empty()) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_alnum));
    std::size_t size = std::max<std::size_t>(word.size(), 1);
    if (!key.empty() && text.starts_with(key)) {
      out += "\\S+";
      size = key.size();
    } else if (!word.empty()) {
      out += algo::any_of(word, is_digit) ? "\\w+" : word;
    } else if (const auto byte = static_cast<unsigned char>(text.front()); byte < ' ') {
      out += byte == '\n' ? "\\n" : byte == '\t' ? "\\t" : "\\x" + lower_hex(byte, 2);
    } else {
      if (std::string_view("\\.+*?()|[]{}^$").find(text.front()) != text.npos) out += '\\';
      out += text.front();
    }
    text.remove_prefix(size);
  }
  return out;
}

// An expression for the line around text[at, at + size). A value at the start of a line is
// recognized by the line before it.
std::string pattern_around(std::string_view text, std::size_t at, std::size_t size,
                           const std::string& key) {
  const std::size_t start = at < 2 ? 0 : text.rfind('\n', at - 2) + 1;
  std::string_view before = text.substr(start, at - start);
  std::string_view after = text.substr(at + size, text.find('\n', at) - at - size);
  std::string head = at == 0 ? "\\A" : "^";
  if (before.size() > kContextMax) {
    // From the start of a word.
    const std::size_t cut = before.find_first_of(" <\"", before.size() - kContextMax);
    before.remove_prefix(std::min(cut, before.size() - 1));
    head.clear();
  }
  if (after.size() <= kContextMax)
    return head + pattern_for(before, key) + "(.*)" + pattern_for(after, key) + '$';
  return head + pattern_for(before, key) + "(.*?)" + pattern_for(after.substr(0, 1), key);
}

void add_places(const RawReply& reply, const std::string& key, const std::string& value,
                RequestProtocol kind, std::vector<ValuePlace>& out) {
  const std::string_view body =
      std::string_view(reply.body).substr(0, reply.body.find_last_not_of("\r\n") + 1);
  const Json json = json_or_discarded(body);
  const auto leaves = json_leaves(json);
  const std::size_t known = out.size();
  for (const auto& [name, text] : forms_of(value)) {
    // gRPC's JSON has base64 for a `bytes` field, which the client decodes by itself.
    const std::string encoding = kind == RequestProtocol::grpc && name == "base64" ? "" : name;
    if (body == text) out.push_back({"", encoding});
    for (const auto& [pointer, leaf] : leaves) {
      if (leaf == text) out.push_back({replaced(pointer, key, "{key}"), encoding});
    }
    for (const auto& [header, content] : reply.headers) {
      if (content == text) out.push_back({"header " + header, encoding});
    }
  }
  for (const auto& [name, text] : forms_of(value)) {
    if (const std::size_t at = body.find(text); at != body.npos && out.size() == known)
      out.push_back({pattern_around(body, at, text.size(), key), name});
  }
}

bool says_missing(std::string_view message) {
  const std::string words = ' ' + join(words_of_name(message), " ") + ' ';
  return algo::any_of(
      std::initializer_list<const char*>{"not found", "notfound", "no such", "not exist", "t exist",
                                         "not present", "not set", "missing", "absent",
                                         "unknown key", "no key", "no value", "key error", " nil ",
                                         "deleted", "no entry", "nonexist"},
      [&words](const char* phrase) { return words.find(phrase) != std::string::npos; });
}

// In a text with several lines, such as a stack trace, only the telling one counts.
std::string condition_on(const std::string& part, const std::string& text, const std::string& key) {
  const Texts lines = split_at(trimmed(text, " \r\n"), "\n");
  const auto telling = algo::find_if(lines, says_missing);
  // Any one line may also frame a value.
  if (telling == lines.end() && lines.size() > 1)
    return part + " ~ \\A\\s*" + pattern_for(trimmed(text, " \r\n"), key) + "\\s*\\z";
  const std::string line(trimmed(telling == lines.end() ? lines.front() : *telling, " \r"));
  const bool is_plain =
      !line.empty() && !is_any_of(line, {"null", "true", "false"}) &&
      algo::all_of(line, [](char c) { return is_letter(c) || c == ' ' || c == '_' || c == '-'; });
  if (is_plain && line == trimmed(text, "\r\n") && part != "stderr") return part + " = " + line;
  return part + " ~ " + (lines.size() > 1 ? "^\\s*" : "^") + pattern_for(line, key) + "\\s*$";
}

// A condition on the words with which the reply says that the key is missing.
std::string condition_on_message(const RawReply& reply, const std::string& key) {
  if (says_missing(reply.errors)) return condition_on("stderr", reply.errors, key);
  const Json json = json_or_discarded(reply.body);
  for (const auto& [pointer, leaf] : json_leaves(json)) {
    if (leaf.is_string() && says_missing(leaf.get<std::string>()))
      return condition_on(replaced(pointer, key, "{key}"), leaf.get<std::string>(), key);
  }
  return says_missing(reply.body) ? condition_on("reply", reply.body, key) : "";
}

// None: this reply does not tell.
std::optional<std::string> condition_of_failure(const RawReply& reply, const std::string& key,
                                                RequestProtocol kind) {
  if (is_any_of(reply.status, {"404", "NOT_FOUND"}) && kind != RequestProtocol::redis) return "";
  const bool is_own_code = kind == RequestProtocol::redis && says_missing(reply.status);
  if (reply.status == "410" || is_own_code) return reply.status;
  if (std::string message = condition_on_message(reply, key); !message.empty()) return message;
  // Other failures of a command print something.
  if (kind == RequestProtocol::command && reply.body.empty() && reply.errors.empty())
    return reply.status;
  return std::nullopt;
}

std::string condition_of_success(const RawReply& reply, const std::string& key,
                                 const std::string& output, RequestProtocol kind) {
  const bool is_empty = trimmed(reply.body, "\r\n").empty();
  if (reply.status == "204" || output.starts_with("header ")) return {};
  if (is_empty) return kind == RequestProtocol::http ? "reply ~ \\A\\z" : "";
  const Json json = json_or_discarded(reply.body);
  if (kind == RequestProtocol::redis && (json.is_null() || json == Json::array())) return {};
  if (!output.starts_with('/') || !json.is_structured())
    return json.is_null() && output.starts_with('/') ? "" : condition_on("reply", reply.body, key);
  const std::string place = replaced(output, "{key}", key);
  std::string flag;
  bool has_value = false;
  for (const auto& [pointer, leaf] : json_leaves(json)) {
    const std::string text = leaf.is_string() ? leaf.get<std::string>() : "";
    const std::string name = join(words_of_name(pointer), " ");
    if (pointer == place && says_missing(text)) return condition_on(output, text, key);
    has_value = has_value || (pointer == place && !text.empty());
    if (name.starts_with("error") && !text.empty() &&
        join(words_of_name(text), " ").find("not found") == std::string::npos)
      flag = condition_on(pointer, text, key);
  }
  return has_value ? "" : flag;
}

}  // namespace
}  // namespace reply_rules

bool is_success(const RawReply& reply, RequestProtocol kind) {
  if (kind == RequestProtocol::command) return reply.status == "0";
  return reply.status == "OK" || (reply.status.size() == 3 && reply.status.starts_with('2'));
}

bool is_conflict(const RawReply& reply) {
  return is_any_of(reply.status,
                   {"409", "412", "428", "ALREADY_EXISTS", "FAILED_PRECONDITION", "ABORTED"});
}

std::vector<ValuePlace> places_of_value(const ReadSample& sample, RequestProtocol kind) {
  std::vector<ValuePlace> out;
  for (const RawReply& reply : sample.replies) {
    for (const std::string& value : sample.values) {
      if (is_success(reply, kind)) reply_rules::add_places(reply, sample.key, value, kind, out);
    }
  }
  return out;
}

std::optional<ValuePlace> common_place(const ReadSample& first, const ReadSample& second,
                                       RequestProtocol kind) {
  const std::vector<ValuePlace> others = places_of_value(second, kind);
  for (const ValuePlace& each : places_of_value(first, kind)) {
    if (algo::count(others, each) != 0) return each;
  }
  return std::nullopt;
}

std::string condition_of_missing(const ReadSample& missing, const std::string& output,
                                 RequestProtocol kind) {
  for (const RawReply& reply : missing.replies) {
    if (is_success(reply, kind))
      return reply_rules::condition_of_success(reply, missing.key, output, kind);
  }
  for (const RawReply& reply : missing.replies) {
    if (reply.status.empty()) continue;
    if (const auto found = reply_rules::condition_of_failure(reply, missing.key, kind))
      return *found;
  }
  return {};
}

std::vector<std::string> quoting_requests(const std::string& change, const std::string& read,
                                          const RawReply& reply) {
  using namespace reply_rules;
  using Place = ApiSlot::Place;
  constexpr std::size_t kTokensMax = 4;
  struct Token {
    bool is_unlikely;
    std::string output;
    std::string name;
    bool is_number = false;
  };
  std::vector<Token> tokens;
  for (const auto& [pointer, leaf] : json_leaves(json_or_discarded(reply.body))) {
    const std::string output = replaced(pointer, reply.key, "{key}");
    if ((!leaf.is_string() && !leaf.is_number()) || leaf == reply.key ||
        output == request_field(read, "output"))
      continue;
    const std::string name = pointer.substr(pointer.rfind('/') + 1);
    const bool is_likely = algo::any_of(words_of_name(name), [](const std::string& word) {
      return is_any_of(word, {"rev", "revision", "version", "etag", "index", "cas", "clock",
                              "vclock", "generation", "seq", "context"});
    });
    tokens.push_back({!is_likely, output, name, leaf.is_number()});
  }
  for (const auto& [name, value] : reply.headers) {
    if (name == "etag") tokens.push_back({false, "header ETag", "etag"});
  }
  algo::stable_sort(tokens, {}, &Token::is_unlikely);
  tokens.resize(std::min(tokens.size(), kTokensMax));

  Texts out;
  for (const Token& token : tokens) {
    const std::string bare(trimmed(token.name, "_"));
    const bool is_name = !bare.empty() && algo::all_of(bare, is_letter) &&
                         !is_any_of(ascii_lower(bare), {"key", "value", "node", "data", "index"});
    const std::string as = is_name ? ascii_lower(bare) : "token";
    const std::string placeholder = '{' + as + '}';
    std::string before =
        with_field(with_field(read, "encoding", std::string()), "output", token.output);
    before = with_field(before, "as", as);
    const bool is_grpc = request_kind(change) == RequestProtocol::grpc;
    Texts forms = {is_grpc ? "" : with_header(change, "If-Match", placeholder)};
    for (const std::string& name : is_grpc ? Texts{bare} : Texts{'_' + bare, bare}) {
      if (token.output.starts_with("header")) break;
      const std::string member =
          with_slot(change, {Place::member, '/' + name, '"' + placeholder + '"'});
      forms.insert(forms.begin(), token.is_number
                                      ? replaced(member, '"' + placeholder + '"', placeholder)
                                      : member);
      forms.insert(forms.begin(),
                   with_slot(change, {Place::query, percent_encoded(name), placeholder}));
    }
    for (const std::string& each : forms) {
      if (!each.empty()) out.push_back(with_field(each, "before", request_map(before)));
    }
  }
  return out;
}

}  // namespace rejoin::app
