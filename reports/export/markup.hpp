// Text that stands in XML, HTML or Markdown: nothing in it is markup.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rejoin::reports {

/// Line breaks and tabs become spaces, and other control characters are escaped.
[[nodiscard]] std::string one_line(std::string_view text);

/// For content and for attributes in double quotes, of HTML, too. A byte that is no UTF-8 becomes
/// U+FFFD, control characters are escaped, and U+FFFE and U+FFFF become question marks. Source:
/// XML 1.0 (fifth edition), sections 2.2 and 2.4.
[[nodiscard]] std::string xml_text(std::string_view text);

/// For a line or a cell of a table as GitHub shows it: nothing ends the cell or the row, is markup,
/// or names a person or an issue. Source: GitHub Flavored Markdown, sections 2.4 and 4.10.
[[nodiscard]] std::string markdown_cell(std::string_view text);

/// One row of a table, whose cells are escaped with markdown_cell.
[[nodiscard]] std::string markdown_row(const std::vector<std::string>& cells);

/// Like markdown_cell, for code that can be copied from there.
[[nodiscard]] std::string markdown_code(std::string_view text);

/// A block of code, whatever is in the text. Source: the same, section 4.5.
[[nodiscard]] std::string markdown_block(std::string_view text);

/// Elements of SVG, each on its own line. `attributes` is markup, and is not escaped.
[[nodiscard]] std::string svg_text(double x, double y, std::string_view text,
                                   std::string_view attributes = "");
[[nodiscard]] std::string svg_line(double x1, double y1, double x2, double y2,
                                   std::string_view colour = "#000",
                                   std::string_view attributes = "");

}  // namespace rejoin::reports
