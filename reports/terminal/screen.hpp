// A summary that fits on one screen: paragraphs that are shortened until the whole fits.
//
// Invariants:
// 1. Every cut ends in `...`. Only a paragraph with `least` 0 can disappear.
// 2. Commands are never cut. One that is wider than the screen counts as several rows.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// The default output of a command has at most this many lines.
inline constexpr std::size_t kScreenRows = 35;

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
  void command(std::string_view label, std::string_view text);
  void blank() { add("", {}); }

  // Shortens the longest paragraphs first, and of those the last.
  void fit(std::size_t rows_max);
  [[nodiscard]] std::size_t rows() const;
  [[nodiscard]] std::string text() const;

 private:
  struct Block {
    std::vector<std::string> lines;
    Style style;  // `most` is the number of rows that it takes now
    bool is_command = false;
  };

  std::size_t width_;
  bool colour_;
  std::vector<Block> blocks_;
};

// At most `width` columns (3 or more). A text that was cut ends in `...`.
[[nodiscard]] std::string cut_to_width(std::string_view text, std::size_t width);
// The rows that uncoloured lines take on a terminal of this width.
[[nodiscard]] std::size_t rows_on_screen(std::string_view text, std::size_t width);

}  // namespace rejoin::reports
