// Helpers for reports that have to fit on one screen.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "reports/markup.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// The start of `text` that wraps into at most `lines` lines of `width` columns. It ends with "..."
// if words were dropped. `width` is more than 4.
[[nodiscard]] inline std::string abridged(std::string_view text, std::size_t lines,
                                          std::size_t width) {
  const std::string whole = one_line(text);
  if (wrap(whole, width).size() <= lines) return std::string(text);
  auto kept = wrap(whole, width - 4);
  kept.resize(lines);
  std::string out;
  for (const std::string& line : kept) out += line + " ";
  // A word that is longer than a line leaves no room for the dots after it.
  if (display_width(kept.back()) > width - 4) out.pop_back();
  return out + "...";
}

[[nodiscard]] inline std::size_t height_of(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

}  // namespace rejoin::reports
