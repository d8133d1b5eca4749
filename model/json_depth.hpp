// The bound on the nesting of JSON that rejoin reads. The parser itself is iterative, but copying,
// comparing and printing a parsed value recurse, so text is checked before it is parsed.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace rejoin {

inline constexpr std::size_t kJsonDepthMax = 1'000;
inline constexpr std::string_view kJsonTooDeep = "JSON nested more than 1,000 levels deep";

// The offset of the first bracket that exceeds kJsonDepthMax, if any. The text need not be valid.
[[nodiscard]] inline std::optional<std::size_t> find_deep_json(std::string_view text) {
  if (text.size() <= kJsonDepthMax) return std::nullopt;
  std::size_t depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      in_string = !in_string;
    } else if (in_string) {
      if (c == '\\') ++at;
    } else if (c == '[' || c == '{') {
      if (++depth > kJsonDepthMax) return at;
    } else if ((c == ']' || c == '}') && depth != 0) {
      --depth;
    }
  }
  return std::nullopt;
}

}  // namespace rejoin
