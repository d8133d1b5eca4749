// The parts that all summaries share: fitting text to one screen, and printing the next commands.
//
// Invariants:
// 1. A paragraph is printed whole or not at all, and only details are left out. The exception is an
//    oversized text, such as a dump in a program's error message, which ends in `...`.
// 2. Commands are never cut. One that is wider than the screen counts as several rows.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// The default output of a command exceeds this many lines only if its results need more.
inline constexpr std::size_t kScreenRows = 35;

// A longer text is oversized: it would take most of the screen by itself.
inline constexpr std::size_t kWholeTextBytesMax = 2'000;

// Paragraphs that share a screen.
class Screen {
 public:
  struct Style {
    Paint paint = Paint::plain;
    std::size_t indent = 0;
    bool is_detail = false;  // fit() may leave it out
  };

  Screen(std::size_t width, bool colour) : width_(width), colour_(colour) {}

  void add(std::string_view text, const Style& style);

  // Shortens oversized texts, and then drops details from the end. The rest may exceed `rows_max`.
  void fit(std::size_t rows_max);
  [[nodiscard]] std::size_t rows() const;
  [[nodiscard]] std::string text() const;

 private:
  struct Block {
    std::string text;
    Style style;
    std::size_t rows = 0;
  };

  std::size_t width_;
  bool colour_;
  std::vector<Block> blocks_;
};

// At most `width` columns (3 or more). A text that was cut ends in `...`.
[[nodiscard]] std::string cut_to_width(std::string_view text, std::size_t width);
// As much of `text` as wraps into `rows` lines (1 or more).
[[nodiscard]] std::string abridged(std::string_view text, std::size_t rows, std::size_t width);
// The whole text, unless it is oversized: then it is abridged to `rows` lines.
[[nodiscard]] std::string bounded_text(std::string_view text, std::size_t rows, std::size_t width);
// The rows that lines take on a terminal of this width. Colours take no room.
[[nodiscard]] std::size_t rows_on_screen(std::string_view text, std::size_t width);
// Wraps each line that is too long between words, with a hanging indent. Commands stay whole, and
// so does a line of source above its caret.
[[nodiscard]] std::string wrap_long_lines(std::string_view text, std::size_t width);
// Calls `render` with `detail`, and then with smaller numbers, until the result fits into `rows`.
// The result for 0 is returned even if it does not fit.
[[nodiscard]] std::string most_detailed(std::size_t detail, std::size_t rows, std::size_t width,
                                        const std::function<std::string(std::size_t)>& render);

struct NextCommand {
  std::string command;
  std::string purpose{};  // a sentence, for the full report
  std::string label{};    // a word or two, for the summary
};
// The section `Next` of a full report.
void put_next(Page& page, const std::vector<NextCommand>& commands);
// The end of a summary: `Next: COMMAND` for the first two, and then the hint if there is one.
void put_next_lines(Page& page, const std::vector<NextCommand>& commands,
                    std::string_view hint = "");

}  // namespace rejoin::reports
