// The parts that all summaries share: fitting text to one screen, and printing the next commands.
//
// Invariants:
// 1. Every cut ends in `...`. Only a paragraph with `least` 0 can disappear.
// 2. Commands are never cut. One that is wider than the screen counts as several rows.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// The default output of a command has at most this many lines.
inline constexpr std::size_t kScreenRows = 35;

// Paragraphs that are shortened until they fit together.
class Screen {
 public:
  struct Style {
    Paint paint = Paint::plain;
    std::size_t indent = 0;
    std::size_t least = 1;  // rows that fit() must leave
    std::size_t most = 3;
  };

  Screen(std::size_t width, bool colour) : width_(width), colour_(colour) {}

  void add(std::string_view text, const Style& style);

  // Shortens the longest paragraphs first, and of those the last.
  void fit(std::size_t rows_max);
  [[nodiscard]] std::size_t rows() const;
  [[nodiscard]] std::string text() const;

 private:
  struct Block {
    std::string text;
    Style style;  // `most` is the number of rows that it takes now
  };

  std::size_t width_;
  bool colour_;
  std::vector<Block> blocks_;
};

// At most `width` columns (3 or more). A text that was cut ends in `...`.
[[nodiscard]] std::string cut_to_width(std::string_view text, std::size_t width);
// As much of `text` as wraps into `rows` lines (1 or more), followed by `ending`, which is not cut.
[[nodiscard]] std::string abridged(std::string_view text, std::size_t rows, std::size_t width,
                                   const std::string& ending = "");
// The rows that lines take on a terminal of this width. Colours take no room.
[[nodiscard]] std::size_t rows_on_screen(std::string_view text, std::size_t width);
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
