// Small operations on strings. Letters and digits are those of ASCII, whatever the locale.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/algo.hpp"

namespace rejoin {

[[nodiscard]] constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
[[nodiscard]] constexpr bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
[[nodiscard]] constexpr bool is_alnum(char c) {
  return is_letter(c) || is_digit(c);
}
[[nodiscard]] constexpr bool is_name_char(char c) {
  return is_alnum(c) || c == '-' || c == '_';
}
[[nodiscard]] inline bool is_digits(std::string_view text) {
  return !text.empty() && algo::all_of(text, is_digit);
}

template <class Words = std::initializer_list<std::string_view>>
[[nodiscard]] bool is_any_of(std::string_view word, const Words& words) {
  return std::find(std::begin(words), std::end(words), word) != std::end(words);
}

[[nodiscard]] inline std::string ascii_lower(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return out;
}

// A view of `text` without any of the characters of `around` at its ends.
[[nodiscard]] inline std::string_view trimmed(std::string_view text,
                                              std::string_view around = " \t") {
  text.remove_prefix(std::min(text.find_first_not_of(around), text.size()));
  return text.substr(0, text.find_last_not_of(around) + 1);
}

// The parts of `text` between any of the `separators`, including empty ones: at least one.
[[nodiscard]] inline std::vector<std::string> split_at(std::string_view text,
                                                       std::string_view separators) {
  std::vector<std::string> out;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find_first_of(separators, begin), text.size());
    out.emplace_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return out;
}

// None unless the whole text is an integer that fits T. Spaces and a plus sign are rejected.
template <class T>
[[nodiscard]] std::optional<T> parse_number(std::string_view text, int base = 10) {
  T out = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out, base);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return out;
}

// `value` in hexadecimal, padded with zeros to at least `width` digits.
[[nodiscard]] std::string lower_hex(std::uint64_t value, std::size_t width);
[[nodiscard]] std::string upper_hex(std::uint64_t value, std::size_t width);

// RFC 3986, 2.1. Unreserved characters and those in `kept` stay as they are.
[[nodiscard]] std::string percent_encoded(std::string_view text, std::string_view kept = {});

}  // namespace rejoin
