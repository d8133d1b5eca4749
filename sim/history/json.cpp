#include "sim/history/json.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "model/json_depth.hpp"
#include "model/text/byte_runs.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/utf8.hpp"

namespace rejoin::sim::history {

namespace {

// The parser rejects a number that overflows its floating-point type, so that type is the widest.
using WideJson = nlohmann::basic_json<std::map, std::vector, std::string, bool, std::int64_t,
                                      std::uint64_t, long double>;

// An iterator whose position stays visible to its owner, because SAX events have no positions.
struct TextCursor {
  // NOLINTBEGIN(readability-identifier-naming): std::iterator_traits reads these
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = const char&;
  // NOLINTEND(readability-identifier-naming)

  const char** position;

  reference operator*() const { return **position; }
  TextCursor& operator++() {
    ++*position;
    return *this;
  }
  bool operator==(const TextCursor& other) const { return *position == *other.position; }
};

// The parser takes several nanoseconds for each byte, so it gets a text in which the long strings
// without escapes are empty.
struct Abridged {
  std::string text;
  TreeMap<std::size_t, std::string_view> strings;  // by the position after their closing quote
};

Abridged abridge(std::string_view text) {
  constexpr std::size_t kLongBytes = 1'024;
  Abridged out;
  if (text.size() < kLongBytes) return out;
  std::size_t copied = 0;
  for (std::size_t at = text.find('"'); at < text.size(); at = text.find('"', at + 1)) {
    const std::string_view plain = text.substr(at + 1, plain_json_run(text.substr(at + 1)));
    const std::size_t begin = at + 1;
    at = begin + plain.size();
    if (plain.size() >= kLongBytes && text.substr(at).starts_with('"')) {
      out.text += text.substr(copied, begin - copied);
      out.strings[out.text.size() + 1] = plain;
      copied = at;
    }
    while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2U : 1U;
  }
  if (!out.strings.empty()) out.text += text.substr(copied);
  return out;
}

// Builds one Datum from the events of nlohmann/json's SAX interface.
class DatumBuilder {
 public:
  DatumBuilder(std::string_view text, std::size_t begin)
      : text_(text), begin_(begin), next_(text.data() + begin) {}
  explicit DatumBuilder(const Abridged& abridged) : DatumBuilder(abridged.text, 0) {
    abridged_ = &abridged;
  }

  // `is_whole`: only white space may follow the value.
  tl::expected<Datum, SyntaxError> parse(bool is_whole) {
    values_.reserve(32);
    const char* end = text_.data() + text_.size();
    if (!WideJson::sax_parse(TextCursor{&next_}, TextCursor{&end}, this,
                             WideJson::input_format_t::json, is_whole))
      return tl::unexpected(std::move(error_));
    if (next_[-1] == '\0')  // the parser takes it for the end of the text
      return tl::unexpected(SyntaxError{at() - 1, "invalid JSON: a NUL byte follows the value"});
    return std::move(values_[0]);
  }
  [[nodiscard]] std::size_t at() const { return static_cast<std::size_t>(next_ - text_.data()); }

  bool null() { return add({}); }
  bool boolean(bool value) { return add(Datum::boolean(value)); }
  bool number_integer(std::int64_t value) { return add(Datum::integer(value)); }
  bool number_unsigned(std::uint64_t value) {
    return add(std::in_range<std::int64_t>(value) ? Datum::integer(static_cast<std::int64_t>(value))
                                                  : Datum::number(std::to_string(value)));
  }
  bool number_float(long double /*rounded*/, const std::string& digits) {
    return add(Datum::number(digits));
  }
  bool string(const std::string& text) {
    const bool is_omitted = abridged_ != nullptr && abridged_->strings.contains(at());
    return add(Datum::text(is_omitted ? std::string(abridged_->strings.at(at())) : text));
  }
  bool key(const std::string& text) { return string(text); }
  static bool binary(const WideJson::binary_t& /*bytes*/) { return false; }  // not in JSON text
  bool start_array(std::size_t /*size*/) {
    open_.push_back({.at = at() - 1, .first_value = values_.size()});
    return open_.size() <= kJsonDepthMax || fail(at() - 1, std::string(kJsonTooDeep));
  }
  bool start_object(std::size_t size) { return start_array(size); }
  bool end_array() { return add(Datum::list(close())); }
  bool end_object() {
    const std::size_t brace = open_.back().at;
    std::vector<Datum> entries = close();
    const std::size_t count = entries.size();
    add(Datum::map(std::move(entries)));
    return values_.back().items().size() == count || fail(brace, "this object has a key twice");
  }

  // `length` counts the characters that were read, and the end of the text as one more.
  bool parse_error(std::size_t length, const std::string& token, const WideJson::exception& error) {
    // The library's message counts lines from `begin_`, and may quote any amount of text.
    std::string_view why = error.what();
    why = why.substr(0, why.find("; last read"));
    why = why.starts_with("[json.exception.out_of_range") ? "this number is too large"
                                                          : why.substr(why.find(" - ") + 3);
    // A token that is wrong as a whole is reported at its start.
    std::size_t at = begin_ + length - 1;
    if (why.starts_with("unexpected string") || why.starts_with("unexpected number") ||
        why.starts_with("this number")) {
      at -= token.size() - 1;
    } else if (why.find("literal") < why.find(';')) {
      while (at > begin_ && is_letter(text_[at - 1])) --at;
    }
    fail(at, "invalid JSON: " + std::string(why));
    if (why == "invalid literal")
      error_.hint = "only numbers, true, false and null have no double quotes";
    if (why.ends_with("ill-formed UTF-8 byte")) error_.hint = "save the file as UTF-8";
    return false;
  }

 private:
  struct OpenBracket {
    std::size_t at;
    std::size_t first_value;
  };

  bool add(Datum value) {
    values_.push_back(std::move(value));
    return true;
  }
  std::vector<Datum> close() {
    const auto first = values_.begin() + static_cast<std::ptrdiff_t>(open_.back().first_value);
    std::vector<Datum> items(std::make_move_iterator(first),
                             std::make_move_iterator(values_.end()));
    values_.erase(first, values_.end());
    open_.pop_back();
    return items;
  }
  bool fail(std::size_t at, std::string what) {
    error_ = {.at = at, .what = std::move(what)};
    return false;
  }

  std::string_view text_;
  std::size_t begin_;
  const char* next_;
  const Abridged* abridged_ = nullptr;
  std::vector<Datum> values_;  // the items of all open arrays and objects
  std::vector<OpenBracket> open_;
  SyntaxError error_;
};

void write_json_string(std::string_view text, std::string& out) {
  constexpr std::string_view kEscaped = "\"\\\n\r\t";
  constexpr std::string_view kEscapes = "\"\\nrt";
  out += '"';
  for (std::size_t length = 0; !text.empty();
       text.remove_prefix(std::max<std::size_t>(length, 1))) {
    const char c = text.front();
    const auto byte = static_cast<unsigned char>(c);
    if (length = plain_json_run(text); length != 0) {
      out += text.substr(0, length);
      continue;
    }
    length = utf8_length(text);
    if (length == 0) {
      out.append(R"(\\x)").append(lower_hex(byte, 2));
    } else if (const std::size_t which = kEscaped.find(c); which != std::string_view::npos) {
      out += {'\\', kEscapes[which]};
    } else if (byte < ' ') {
      out.append("\\u").append(lower_hex(byte, 4));
    } else {
      out += text.substr(0, length);
    }
  }
  out += '"';
}

void write_json(const Datum& datum, std::string& out) {
  switch (datum.kind()) {
    case Datum::Kind::nil:
      out += "null";
      return;
    case Datum::Kind::boolean:
      out += datum.as_integer() != 0 ? "true" : "false";
      return;
    case Datum::Kind::integer:
      out += std::to_string(datum.as_integer());
      return;
    case Datum::Kind::number:
      out += datum.as_text();
      return;
    case Datum::Kind::text:
      return write_json_string(datum.as_text(), out);
    case Datum::Kind::list:
    case Datum::Kind::set:
    case Datum::Kind::map:
      break;
  }
  out += datum.is_map() ? '{' : '[';
  std::size_t n = 0;
  for (const Datum& item : datum.items()) {
    const bool is_key = datum.is_map() && n % 2 == 0;
    if (n++ != 0) out += datum.is_map() && !is_key ? ':' : ',';
    is_key ? write_json_string(to_plain(item), out) : write_json(item, out);
  }
  out += datum.is_map() ? '}' : ']';
}

}  // namespace

tl::expected<Datum, SyntaxError> parse_json(std::string_view text, std::size_t& at) {
  DatumBuilder builder(text, at);
  auto out = builder.parse(/*is_whole=*/false);
  if (out) at = builder.at();
  return out;
}

tl::expected<Datum, SyntaxError> parse_json(std::string_view text) {
  if (const Abridged abridged = abridge(text); !abridged.strings.empty()) {
    // An error needs its position in the whole text.
    if (auto out = DatumBuilder(abridged).parse(/*is_whole=*/true)) return out;
  }
  return DatumBuilder(text, 0).parse(/*is_whole=*/true);
}

std::string to_json(const Datum& datum) {
  std::string out;
  write_json(datum, out);
  return out;
}

}  // namespace rejoin::sim::history
