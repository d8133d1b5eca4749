// Patterns for lines of logs and output: text that must occur somewhere. `*` stands for any text,
// and `|` separates alternatives. A backslash escapes `*`, `|` and itself.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "model/algo.hpp"

namespace rejoin {

// For each alternative, the texts between its wildcards.
[[nodiscard]] inline std::vector<std::vector<std::string>> split_pattern(std::string_view pattern) {
  std::vector<std::vector<std::string>> out(1, {""});
  for (std::size_t at = 0; at < pattern.size(); ++at) {
    if (pattern[at] == '|') {
      out.emplace_back(1);
    } else if (pattern[at] == '*') {
      out.back().emplace_back();
    } else {
      if (pattern[at] == '\\' && pattern.find_first_of("*|\\", at + 1) == at + 1) ++at;
      out.back().back() += pattern[at];
    }
  }
  return out;
}

[[nodiscard]] inline bool has_pattern(std::string_view text, std::string_view pattern) {
  return algo::any_of(split_pattern(pattern), [text](const std::vector<std::string>& parts) {
    std::size_t at = 0;
    for (const std::string& part : parts) {
      at = text.find(part, at);
      if (at == std::string_view::npos) return false;
      at += part.size();
    }
    return true;
  });
}

}  // namespace rejoin
