#include "model/lookalikes.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/utf8.hpp"

namespace rejoin {

namespace {

struct Range {
  char32_t first;
  char32_t last;
  std::string_view plain;
  std::string_view name;
};

constexpr char32_t kJoiners = 0x200C;    // Persian words and families of emoji have them
constexpr char32_t kFullWidth = 0xFF01;  // `！`, followed by the rest of ASCII in its order

// Ascending.
constexpr std::array kRanges = {
    Range{0x0080, 0x009F, "", "a control character"},
    Range{0x00A0, 0x00A0, " ", "a no-break space"},
    Range{0x00AB, 0x00AB, "\"", "a typographic quote"},
    Range{0x00AD, 0x00AD, "", "a soft hyphen, which does not show"},
    Range{0x00B4, 0x00B4, "'", "an accent"},
    Range{0x00BB, 0x00BB, "\"", "a typographic quote"},
    Range{0x061C, 0x061C, "", "an invisible direction mark"},
    Range{0x066A, 0x066A, "%", "an Arabic percent sign"},
    Range{0x1680, 0x1680, " ", "a typographic space"},
    Range{0x180E, 0x180E, "", "an invisible separator"},
    Range{0x2000, 0x200A, " ", "a typographic space"},
    Range{0x200B, 0x200B, "", "a zero-width space"},
    Range{kJoiners, 0x200D, "", "an invisible joiner"},
    Range{0x200E, 0x200F, "", "an invisible direction mark"},
    Range{0x2010, 0x2011, "-", "a typographic hyphen"},
    Range{0x2012, 0x2012, "-", "a figure dash"},
    Range{0x2013, 0x2013, "-", "an en dash"},
    Range{0x2014, 0x2015, "-", "an em dash"},
    Range{0x2018, 0x201B, "'", "a typographic quote"},
    Range{0x201C, 0x201F, "\"", "a typographic quote"},
    Range{0x2022, 0x2022, "-", "a bullet"},
    Range{0x2024, 0x2024, ".", "a one-dot leader"},
    Range{0x2025, 0x2025, "..", "a two-dot leader"},
    Range{0x2026, 0x2026, "...", "an ellipsis character"},
    Range{0x2028, 0x2029, " ", "a line separator"},
    Range{0x202A, 0x202E, "", "an invisible direction mark"},
    Range{0x202F, 0x202F, " ", "a narrow no-break space"},
    Range{0x2032, 0x2032, "'", "a prime"},
    Range{0x2033, 0x2033, "\"", "a double prime"},
    Range{0x2039, 0x203A, "'", "a typographic quote"},
    Range{0x2043, 0x2043, "-", "a bullet"},
    Range{0x2044, 0x2044, "/", "a fraction slash"},
    Range{0x205F, 0x205F, " ", "a typographic space"},
    Range{0x2060, 0x2064, "", "an invisible joiner"},
    Range{0x2066, 0x206F, "", "an invisible direction mark"},
    Range{0x2192, 0x2192, "->", "an arrow"},
    Range{0x2212, 0x2212, "-", "a minus sign"},
    Range{0x2215, 0x2215, "/", "a division slash"},
    Range{0x3000, 0x3000, " ", "an ideographic space"},
    Range{0x3001, 0x3001, ",", "an ideographic comma"},
    Range{0xFE58, 0xFE58, "-", "an em dash"},
    Range{0xFE63, 0xFE63, "-", "a typographic hyphen"},
    Range{0xFEFF, 0xFEFF, "", "a byte-order mark, which does not show"},
    Range{kFullWidth, 0xFF5E, "", "a full-width character"},
    Range{0xFFFC, 0xFFFC, "", "an object replacement character"},
    Range{0xFFFD, 0xFFFD, "", "a replacement character, left by an earlier encoding error"},
    Range{0xE0000, 0xE007F, "", "an invisible tag"},
};

// The zeros of scripts that have digits of their own, each followed by the other nine (Unicode's
// general category Nd). Ascending.
constexpr std::array<char32_t, 22> kZeros = {
    0x0660, 0x06F0, 0x07C0, 0x0966, 0x09E6, 0x0A66, 0x0AE6, 0x0B66, 0x0BE6, 0x0C66, 0x0CE6,
    0x0D66, 0x0DE6, 0x0E50, 0x0ED0, 0x0F20, 0x1040, 0x1090, 0x17E0, 0x1810, 0x1946, 0x19D0};

std::string digit_of(char32_t code) {
  for (const char32_t zero : kZeros) {
    if (zero <= code && code < zero + 10) return {static_cast<char>('0' + (code - zero))};
  }
  return {};
}

}  // namespace

std::optional<Lookalike> find_lookalike(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t bytes = std::max<std::size_t>(utf8_length(text.substr(at)), 1);
    const char32_t code = code_point(text.substr(at, bytes));
    const auto range = algo::find_if(
        kRanges, [code](const Range& each) { return each.first <= code && code <= each.last; });
    // A byte of no sequence is nothing that looks like anything.
    if (range != kRanges.end() && bytes > 1) {
      Lookalike out{.at = at,
                    .bytes = bytes,
                    .name = std::string(range->name) + " (U+" + upper_hex(code, 4) + ")",
                    .plain = std::string(range->plain)};
      if (range->first == kFullWidth) out.plain = static_cast<char>('!' + (code - kFullWidth));
      out.of_script = range->first == kJoiners;
      return out;
    }
    if (std::string digit = digit_of(code); !digit.empty()) {
      return Lookalike{.at = at,
                       .bytes = bytes,
                       .name = "a digit of another script (U+" + upper_hex(code, 4) + ")",
                       .plain = std::move(digit),
                       .of_script = true};
    }
    at += bytes;
  }
  return std::nullopt;
}

std::string with_plain_characters(std::string_view text) {
  std::string out;
  while (const auto found = find_lookalike(text)) {
    out += text.substr(0, found->at);
    out += found->plain;
    text.remove_prefix(found->at + found->bytes);
  }
  return out += text;
}

}  // namespace rejoin
