#include "reports/terminal/screen.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rejoin::reports {

std::string cut_to_width(std::string_view text, std::size_t width) {
  if (display_width(text) <= width) return std::string(text);
  std::size_t end = std::min(text.size() - 1, 4 * width);  // a character has at most 4 bytes
  const auto splits_character = [&] { return (static_cast<unsigned char>(text[end]) >> 6U) == 2; };
  while (end > 0 && (splits_character() || display_width(text.substr(0, end)) + 3 > width)) --end;
  return std::string(text.substr(0, end)) + "...";
}

std::size_t rows_on_screen(std::string_view text, std::size_t width) {
  std::size_t rows = 0;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    rows += std::max<std::size_t>((display_width(line) + width - 1) / width, 1);
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return rows;
}

void Screen::add(std::string_view text, const Style& style) {
  Block block{.lines = wrap(as_one_line(text), width_ - style.indent - 2), .style = style};
  block.style.most = std::min(style.most, block.lines.size());
  blocks_.push_back(std::move(block));
}

void Screen::command(std::string_view label, std::string_view text) {
  const std::string line = as_one_line(fmt::format("  {:<11}  {}", label, text));
  const std::size_t height = rows_on_screen(line, width_);
  blocks_.push_back({{line}, {.least = height, .most = height}, true});
}

std::size_t Screen::rows() const {
  std::size_t sum = 0;
  for (const Block& block : blocks_) sum += block.style.most;
  return sum;
}

void Screen::fit(std::size_t rows_max) {
  const auto slack = [](const Block& block) {
    return block.style.most - std::min(block.style.least, block.style.most);
  };
  for (std::size_t height = rows(); height > rows_max; --height) {
    const auto longest = std::ranges::max_element(blocks_.rbegin(), blocks_.rend(), {}, slack);
    if (slack(*longest) == 0) return;
    --longest->style.most;
  }
}

std::string Screen::text() const {
  Page page(width_, colour_);
  for (const auto& [lines, style, is_command] : blocks_) {
    for (std::size_t i = 0; i < std::min(style.most, lines.size()); ++i) {
      const std::size_t indent = style.indent + (i == 0 ? 0 : 2);
      const bool is_cut = i + 1 == style.most && i + 1 < lines.size();
      const std::string line = lines[i] + (is_cut ? " ..." : "");
      page.verbatim(is_command ? line : cut_to_width(line, width_ - indent), indent, style.paint);
    }
  }
  return page.take();
}

}  // namespace rejoin::reports
