#include "model/text/json_writer.hpp"

#include <array>
#include <charconv>
#include <utility>

#include "model/text/strings.hpp"
#include "model/utf8.hpp"

namespace rejoin {

JsonWriter& JsonWriter::token(std::string_view text, bool needs_comma_after) {
  if (std::exchange(needs_comma_, needs_comma_after)) out_ += ',';
  out_ += text;
  return *this;
}

JsonWriter& JsonWriter::open_object() {
  return token("{", false);
}

JsonWriter& JsonWriter::close_object() {
  needs_comma_ = false;
  return token("}", true);
}

JsonWriter& JsonWriter::open_array() {
  return token("[", false);
}

JsonWriter& JsonWriter::close_array() {
  needs_comma_ = false;
  return token("]", true);
}

JsonWriter& JsonWriter::key(const char* name) {
  return token("\"", false).token(name, false).token("\":", false);
}

JsonWriter& JsonWriter::text(std::string_view value) {
  constexpr std::string_view kEscaped = "\"\\\b\f\n\r\t";
  constexpr std::string_view kLetters = "\"\\bfnrt";
  token("\"", true);
  std::size_t copied = 0;
  for (std::size_t at = 0; at < value.size();) {
    const auto byte = static_cast<unsigned char>(value[at]);
    const bool is_plain = byte >= ' ' && byte != '"' && byte != '\\';
    const std::size_t length = byte >= 0x80 ? utf8_length(value.substr(at)) : is_plain ? 1 : 0;
    at += length;
    if (length != 0) continue;
    out_ += value.substr(copied, at - copied);
    if (const std::size_t known = kEscaped.find(value[at]); known != std::string_view::npos) {
      (out_ += '\\') += kLetters[known];
    } else {
      out_ += byte >= 0x80 ? "\xef\xbf\xbd" : "\\u" + lower_hex(byte, 4);
    }
    copied = ++at;
  }
  (out_ += value.substr(copied)) += '"';
  return *this;
}

JsonWriter& JsonWriter::text_or_null(std::string_view value) {
  return value.empty() ? null() : text(value);
}

JsonWriter& JsonWriter::unsigned_number(std::uint64_t value) {
  std::array<char, 20> digits{};
  const char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr;
  return token({digits.data(), static_cast<std::size_t>(end - digits.data())}, true);
}

JsonWriter& JsonWriter::number(std::int64_t value) {
  const auto bits = static_cast<std::uint64_t>(value);
  return value < 0 ? token("-", false).unsigned_number(0 - bits) : unsigned_number(bits);
}

JsonWriter& JsonWriter::thousandths(std::int64_t value) {
  if (value < 0) token("-", false);
  const auto bits = static_cast<std::uint64_t>(value);
  const std::uint64_t size = value < 0 ? 0 - bits : bits;
  unsigned_number(size / 1000);
  out_ += '.';
  std::uint64_t rest = size % 1000;
  do {
    out_ += static_cast<char>('0' + rest / 100);
    rest = rest % 100 * 10;
  } while (rest != 0);
  return *this;
}

JsonWriter& JsonWriter::boolean(bool value) {
  return token(value ? "true" : "false", true);
}

JsonWriter& JsonWriter::null() {
  return token("null", true);
}

JsonWriter& JsonWriter::members_of(std::string_view object) {
  return object.size() <= 2 ? *this : token(object.substr(1, object.size() - 2), true);
}

std::string JsonWriter::take() {
  needs_comma_ = false;
  return std::exchange(out_, {});
}

}  // namespace rejoin
