// Patterns for lines of logs and output: text that must occur somewhere. `*` stands for any text,
// and `|` separates alternatives.
#pragma once

#include <string_view>

namespace rejoin {

[[nodiscard]] inline bool has_pattern(std::string_view text, std::string_view pattern) {
  if (const std::size_t bar = pattern.find('|'); bar != std::string_view::npos) {
    return has_pattern(text, pattern.substr(0, bar)) || has_pattern(text, pattern.substr(bar + 1));
  }
  const std::string_view part = pattern.substr(0, pattern.find('*'));
  const std::size_t at = text.find(part);
  if (at == std::string_view::npos) return false;
  return part.size() == pattern.size() ||
         has_pattern(text.substr(at + part.size()), pattern.substr(part.size() + 1));
}

}  // namespace rejoin
