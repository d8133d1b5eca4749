#include "reports/terminal/screen.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "model/text/strings.hpp"
#include "reports/shell_word.hpp"

namespace rejoin::reports {

std::string cut_to_width(std::string_view text, std::size_t width) {
  if (display_width(text) <= width) return std::string(text);
  std::size_t end = std::min(text.size() - 1, 4 * width);  // a character has at most 4 bytes
  const auto splits_character = [&] { return (static_cast<unsigned char>(text[end]) >> 6U) == 2; };
  while (end > 0 && (splits_character() || display_width(text.substr(0, end)) + 3 > width)) --end;
  return std::string(text.substr(0, end)) + "...";
}

std::string abridged(std::string_view text, std::size_t rows, std::size_t width) {
  std::vector<std::string> lines = wrap(as_one_line(text), width);
  if (lines.size() > rows) {
    lines.resize(rows);
    lines.back() = cut_to_width(wrap(lines.back(), width - 4).front() + " ...", width);
  }
  return join(lines, " ", [width](const std::string& line) { return cut_to_width(line, width); });
}

std::string bounded_text(std::string_view text, std::size_t rows, std::size_t width) {
  return text.size() > kWholeTextBytesMax ? abridged(text, rows, width) : std::string(text);
}

std::size_t rows_on_screen(std::string_view text, std::size_t width) {
  std::size_t rows = 0;
  while (!text.empty()) {
    std::string line(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    for (auto at = line.find('\x1b'); at != line.npos; at = line.find('\x1b', at)) {
      line.erase(at, std::min(line.find('m', at), line.size()) + 1 - at);
    }
    rows += std::max<std::size_t>((display_width(line) + width - 1) / width, 1);
  }
  return rows;
}

std::string wrap_long_lines(std::string_view text, std::size_t width) {
  const std::vector<std::string> lines = split_at(text, "\n");
  const auto is_caret = [&lines](std::size_t i) {
    return i < lines.size() && lines[i].find('^') != std::string::npos &&
           lines[i].find_first_not_of(" |^~") == std::string::npos;
  };
  std::string out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    std::string line = lines[i];
    const std::size_t indent = std::min(line.find_first_not_of(' '), line.size());
    const std::string_view words = std::string_view(line).substr(indent);
    const std::string program = program_words() + " ";
    const bool stays_whole =
        is_caret(i + 1) || words.starts_with(program) || words.starts_with("hint: " + program);
    const std::string margin(std::min(indent, width / 2) + (indent == 0 ? 4 : 2), ' ');
    while (!stays_whole && display_width(line) > width) {
      const std::size_t first = line.find_first_not_of(' ');
      // A word that is longer than the line stays whole.
      std::size_t end = line.rfind(' ', width);
      if (end == std::string::npos || end < first) end = line.find(' ', first);
      const std::size_t next = line.find_first_not_of(' ', end);
      if (next == std::string::npos) break;
      out += line.substr(0, line.find_last_not_of(' ', end) + 1) + '\n';
      line.replace(0, next, margin);
    }
    out += line;
    if (i + 1 < lines.size()) out += '\n';
  }
  return out;
}

std::string most_detailed(std::size_t detail, std::size_t rows, std::size_t width,
                          const std::function<std::string(std::size_t)>& render) {
  std::string text = render(detail);
  while (detail > 0 && rows_on_screen(text, width) > rows) text = render(--detail);
  return text;
}

void put_next(Page& page, const std::vector<NextCommand>& commands) {
  if (!commands.empty()) page.section("Next");
  for (const NextCommand& next : commands) {
    page.verbatim(next.command, 2, Paint::strong);
    page.paragraph(next.purpose, 6);
  }
}

void put_next_lines(Page& page, const std::vector<NextCommand>& commands, std::string_view hint) {
  const std::size_t shown = std::min<std::size_t>(commands.size(), 2);
  for (const NextCommand& next : std::span(commands).first(shown)) {
    page.verbatim((next.label.empty() ? "Next: " : "Next (" + next.label + "): ") + next.command,
                  0);
  }
  if (!hint.empty()) page.paragraph(hint, 0, 0, Paint::dim);
}

void Screen::add(std::string_view text, const Style& style) {
  constexpr std::size_t kOversizedRows = 4;
  Block& block = blocks_.emplace_back(Block{as_one_line(text), style});
  const std::size_t room = width_ - style.indent - 2;
  block.rows = wrap(bounded_text(block.text, kOversizedRows, room), room).size();
}

std::size_t Screen::rows() const {
  std::size_t sum = 0;
  for (const Block& block : blocks_) sum += block.rows;
  return sum;
}

void Screen::fit(std::size_t rows_max) {
  std::size_t height = rows();
  for (std::size_t i = blocks_.size(); i-- > 0;) {
    Block& block = blocks_[i];
    if (block.text.size() <= kWholeTextBytesMax) continue;
    for (; height > rows_max && block.rows > 1; --height) --block.rows;
  }
  for (std::size_t i = blocks_.size(); i-- > 0 && height > rows_max;) {
    if (blocks_[i].style.is_detail) height -= std::exchange(blocks_[i].rows, 0);
  }
}

std::string Screen::text() const {
  Page page(width_, colour_);
  for (const auto& [text, style, height] : blocks_) {
    if (height == 0) continue;
    const std::size_t hanging = style.indent + 2;
    page.paragraph(bounded_text(text, height, width_ - hanging), style.indent, hanging,
                   style.paint);
  }
  return page.take();
}

}  // namespace rejoin::reports
