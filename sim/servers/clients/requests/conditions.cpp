#include "sim/servers/clients/requests/conditions.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "model/text/byte_runs.hpp"
#include "model/text/strings.hpp"
#include "model/utf8.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/servers/clients/wire/encodings.hpp"
#include "sim/servers/clients/wire/grpc_connection.hpp"

namespace rejoin::sim::real {

namespace conditions {
namespace {

using history::Datum;

struct StatusSyntax {
  unsigned first = 1;  // of the numbers
  unsigned last = 0;
  std::string_view expected;
};

StatusSyntax status_syntax(Protocol protocol) {
  switch (protocol) {
    case Protocol::http:
      return {200, 599, "statuses from 200 to 599, such as 404, 400..417 or 5xx"};
    case Protocol::s3:
      return {200, 599, "statuses from 200 to 599, such as 404, 400..417 or 5xx, or error codes"};
    case Protocol::redis:
      break;
    case Protocol::grpc:
      return {0, 16, "gRPC statuses such as ABORTED or 10"};
    case Protocol::command:
      return {0, 255, "exit statuses such as 1 or 2..4"};
  }
  return {.expected =
              "the codes of Redis errors, such as MOVED; for other replies, write `reply = 0`"};
}

bool is_code(const std::string& word, Protocol protocol) {
  if (protocol == Protocol::grpc) return wire::grpc_status_named(word).has_value();
  return (protocol == Protocol::redis || protocol == Protocol::s3) && word[0] >= 'A' &&
         word[0] <= 'Z' && algo::all_of(word, is_name_char);
}

bool is_json_pointer(const std::string& text) {
  try {
    (void)nlohmann::json::json_pointer(text);
    return true;
  } catch (const nlohmann::json::exception&) {
    return false;
  }
}

// The result is `text` itself, or else it refers to `repaired`.
std::string_view valid_utf8(std::string_view text, std::string& repaired) {
  return ascii_run(text) == text.size() ? text : repaired = as_utf8(text, "?");
}

// RFC 6901, 4. None: there is no such part.
std::optional<Datum> part_at(Datum at, std::string_view pointer) {
  while (!pointer.empty()) {
    std::string name;
    for (pointer.remove_prefix(1); !pointer.empty() && pointer[0] != '/';
         pointer.remove_prefix(1)) {
      const bool is_escape = pointer[0] == '~';
      if (is_escape) pointer.remove_prefix(1);
      name += !is_escape ? pointer[0] : pointer[0] == '0' ? '~' : '/';
    }
    const Datum whole = unpacked(at);
    const Datum* part = whole.find(Datum::text(name));
    if (const Datum index = Datum::number(name); whole.is_collection() && index.is_integer()) {
      const auto n = static_cast<std::uint64_t>(index.as_integer());
      if (n < whole.items().size()) part = &whole.items()[n];
    }
    if (part == nullptr) return std::nullopt;
    at = *part;
  }
  return at;
}

// A flag such as `/ok = false` is in errors of all kinds, and says nothing about their effect.
bool names_an_error(const Condition& condition) {
  if (condition.test != Condition::Test::equals) return condition.test == Condition::Test::matches;
  return condition.value.is_text() ||
         (condition.part.kind != ReplyPart::Kind::whole && condition.value.is_integer() &&
          condition.value.as_integer() != 0);
}

}  // namespace
}  // namespace conditions

tl::expected<Statuses, std::string> Statuses::parse(std::string_view text, Protocol protocol,
                                                    std::string_view defaults) {
  const conditions::StatusSyntax syntax = conditions::status_syntax(protocol);
  Statuses out;
  for (const std::string& word : split_at(text, ", \t\n")) {
    if (word.empty()) continue;
    if (word == "default" && !defaults.empty()) {
      out.numbers |= parse(defaults, protocol)->numbers;
      continue;
    }
    if (conditions::is_code(word, protocol)) {
      out.codes.push_back(word);
      continue;
    }
    const std::string range = word.size() == 3 && ascii_lower(word).ends_with("xx")
                                  ? word[0] + ("00.." + word.substr(0, 1)) + "99"
                                  : word;
    const std::size_t dots = range.find("..");
    const auto first = parse_number<unsigned>(range.substr(0, dots));
    const auto last = dots == range.npos ? first : parse_number<unsigned>(range.substr(dots + 2));
    if (!first || !last || *first > *last || *first < syntax.first || *last > syntax.last) {
      return tl::unexpected("has " + excerpt(word, "`") + "; expected " +
                            std::string(syntax.expected));
    }
    for (unsigned status = *first; status <= *last; ++status) out.numbers.set(status);
  }
  return out;
}

bool Statuses::has_code(std::string_view code) const {
  return is_any_of(code, codes);
}

std::optional<ReplyPart> ReplyPart::parse(std::string_view text, Protocol protocol) {
  constexpr std::string_view kHeader = "header ";
  const bool is_command = protocol == Protocol::command;
  if (text == "reply") return ReplyPart{};
  if (text == "stderr" && is_command) return ReplyPart{.kind = Kind::errors};
  if (text.starts_with(kHeader) && !is_command && protocol != Protocol::redis) {
    const std::string name = ascii_lower(trimmed(text.substr(kHeader.size())));
    if (is_header_name(name)) return ReplyPart{Kind::header, name};
  }
  if (text.empty() || !conditions::is_json_pointer(std::string(text))) return std::nullopt;
  return ReplyPart{Kind::member, std::string(text)};
}

history::Datum unpacked(const history::Datum& datum) {
  if (!datum.is_text()) return datum;
  std::string repaired;
  const auto json = history::parse_json(conditions::valid_utf8(datum.as_text(), repaired));
  return json && (json->is_collection() || json->is_map()) ? *json : datum;
}

std::string text_of(const history::Datum& datum) {
  return datum.is_text() ? std::string(datum.as_text()) : history::to_json(datum);
}

std::string ReplyReader::text() const {
  return response_.content.is_nil() ? "" : text_of(response_.content);
}

const std::optional<history::Datum>& ReplyReader::document() {
  if (std::exchange(is_parsed_, true)) return document_;
  if (!response_.content.is_text()) return document_ = response_.content;
  std::string repaired;
  const std::string_view text = conditions::valid_utf8(response_.content.as_text(), repaired);
  auto parsed = history::parse_json(text);
  // Any other text is not JSON for the second parser either.
  if (!parsed && trimmed(text, " \t\r\n").substr(0, 1).find_first_of("{[\xEF") == 0) {
    reject_deep_json(text, "the server");
    // RFC 8259 allows duplicate names and a byte order mark, unlike the reader of histories.
    const auto lenient = nlohmann::json::parse(text, nullptr, false);
    if (!lenient.is_discarded()) parsed = history::parse_json(lenient.dump());
  }
  if (parsed) document_ = *std::move(parsed);
  return document_;
}

bool ReplyReader::is_object() const {
  return trimmed(response_.content.as_text(), " \t\r\n").starts_with('{');
}

bool ReplyReader::is_cut_short() {
  const std::string_view text = trimmed(response_.content.as_text(), " \t\r\n");
  if (text.substr(0, 1).find_first_of("{[\"") != 0 || document()) return false;
  const std::string valid = as_utf8(text, "?");
  const auto parsed = history::parse_json(valid);
  return !parsed && parsed.error().at + 1 >= valid.size();
}

std::string ReplyReader::pointer_of(const ReplyPart& part) const {
  return fill_template(part.name, Syntax::pointer, values_);
}

wire::ProtoField ReplyReader::field_of(const ReplyPart& part) const {
  if (response_.method == nullptr) return {pointer_of(part), wire::ProtoField::Kind::other};
  auto field = response_.method->response_field(pointer_of(part));
  if (!field)
    throw InputError('`' + part.name + "` of `" + std::string(name_) + "`: " + field.error());
  return *std::move(field);
}

bool ReplyReader::is_bytes(const ReplyPart& part) const {
  return part.kind == ReplyPart::Kind::member &&
         field_of(part).kind == wire::ProtoField::Kind::bytes;
}

std::optional<history::Datum> ReplyReader::find(const ReplyPart& part) {
  using history::Datum;
  switch (part.kind) {
    case ReplyPart::Kind::whole:
      // A text of digits may or may not be a number, which only a model can tell.
      return !document() || document_->is_integer() || document_->kind() == Datum::Kind::number
                 ? response_.content
                 : *document_;
    case ReplyPart::Kind::errors:
      return Datum::text(response_.errors);
    case ReplyPart::Kind::header:
      for (const auto& [name, value] : response_.headers) {
        if (name == part.name) return Datum::text(value);
      }
      return std::nullopt;
    case ReplyPart::Kind::member:
      break;
  }
  const wire::ProtoField field = field_of(part);
  const auto out = document() ? conditions::part_at(*document_, field.pointer) : std::nullopt;
  if (!out || !out->is_text() || field.kind != wire::ProtoField::Kind::bytes) return out;
  return Datum::text(wire::from_base64(out->as_text()).value_or(""));
}

tl::expected<Expression, std::string> parse_expression(std::string_view text) {
  auto out = std::make_shared<const re2::RE2>("(?m)" + std::string(text), re2::RE2::Quiet);
  if (out->ok()) return out;
  return tl::unexpected("has the regular expression " + excerpt(text, "`") +
                        ", which has an error: " + out->error().substr(0, out->error().find(':')));
}

tl::expected<Condition, std::string> Condition::parse(Meaning meaning, std::string_view text,
                                                      Protocol protocol) {
  // A JSON pointer may contain `~`, but no space follows it there.
  const std::size_t sign = std::min(text.find('='), text.find("~ "));
  const auto wrong = [&](const std::string& expected) {
    return tl::unexpected("has the condition " + excerpt(text, "`") + "; expected " + expected);
  };
  Condition out{.meaning = meaning, .test = Test::status, .text = std::string(text)};
  if (sign == text.npos) {
    auto statuses = Statuses::parse(text, protocol);
    if (!statuses || trimmed(text).empty()) {
      return wrong(std::string(conditions::status_syntax(protocol).expected) +
                   ", or a comparison such as `/succeeded = false`");
    }
    out.statuses = *std::move(statuses);
    return out;
  }
  const bool is_negated = text[sign] == '=' && text.substr(0, sign).ends_with('!');
  const auto part =
      ReplyPart::parse(trimmed(text.substr(0, sign - (is_negated ? 1 : 0))), protocol);
  const std::string_view value = trimmed(text.substr(sign + 1));
  if (!part || value.empty() || (text[sign] == '=' && value.find_first_of("=~") == 0)) {
    return wrong(std::string("`reply`, ") +
                 (protocol == Protocol::command ? "`stderr`, "
                  : protocol == Protocol::redis ? ""
                                                : "`header NAME`, ") +
                 "or a JSON pointer, then `=`, `!=` or `~`, and a value");
  }
  out.part = *part;
  if (text[sign] == '~') {
    auto expression = parse_expression(value);
    if (!expression) return tl::unexpected(expression.error());
    out.test = Test::matches;
    out.expression = *std::move(expression);
    return out;
  }
  out.value = history::parse_json(value).value_or(history::Datum::text(std::string(value)));
  out.test = is_negated ? Test::differs : out.value.is_nil() ? Test::is_null : Test::equals;
  return out;
}

bool Condition::overlaps(const Condition& other) const {
  if (test != other.test) return false;
  if (test == Test::matches) return text == other.text;
  if (test != Test::status) return part == other.part && value == other.value;
  return (statuses.numbers & other.statuses.numbers).any() ||
         algo::any_of(statuses.codes,
                      [&other](const auto& code) { return other.statuses.has_code(code); });
}

bool Condition::matches(ReplyReader& reader, Intent intent) const {
  const Response& response = reader.response();
  if (test == Test::status)
    return (response.number && statuses.has(*response.number)) || statuses.has_code(response.code);
  const bool claims_nothing =
      meaning == Meaning::unknown || (meaning == Meaning::refused && !has_effect(intent));
  if (response.redirect || (is_on_member() && !reader.document())) return false;
  // Every gRPC error has these, whatever the type of the response.
  if (response.method != nullptr && is_any_of(part.name, {"/code", "/message"}) &&
      !response.method->response_field(part.name))
    return false;
  if (response.is_error && !claims_nothing && !conditions::names_an_error(*this)) return false;
  if (test == Test::matches && part.kind == ReplyPart::Kind::whole)
    return re2::RE2::PartialMatch(reader.text(), *expression);
  const history::Datum found = reader.find(part).value_or(history::Datum());
  if (test == Test::matches)
    return !found.is_nil() && re2::RE2::PartialMatch(text_of(found), *expression);
  // Protocol Buffers have no null, and write an empty text for a field that is not set.
  const bool is_unset = response.method != nullptr && found == history::Datum::text("");
  const bool is_equal = value.is_nil() ? found.is_nil() || is_unset
                                       : !found.is_nil() && text_of(found) == text_of(value);
  return is_equal != (test == Test::differs);
}

}  // namespace rejoin::sim::real
