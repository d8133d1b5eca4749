#include "reports/export/markup.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "model/utf8.hpp"

namespace rejoin::reports {

namespace {

// The entity for a character that XML and HTML reserve in content, or else the character.
std::string_view entity_of(std::string_view one) {
  return one == "&" ? "&amp;" : one == "<" ? "&lt;" : one == ">" ? "&gt;" : one;
}

constexpr std::string_view kMarkdown = "|\\`*_[]~";

// What begins with it names a person or an issue, who would be told.
bool begins_reference(std::string_view text, std::size_t at) {
  if (at + 1 >= text.size()) return false;
  const char next = text[at + 1];
  return text[at] == '@' ? is_alnum(next) : text[at] == '#' && is_digit(next);
}

}  // namespace

std::string one_line(std::string_view text) {
  std::string out(text);
  std::ranges::replace_if(
      out, [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
  return escape_line(out);
}

std::string xml_text(std::string_view given) {
  const std::string text = escape_controls(as_utf8(given, "\uFFFD"));
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view one = std::string_view(text).substr(at, utf8_length(text.substr(at, 4)));
    at += one.size();
    const bool is_forbidden = one == "\uFFFE" || one == "\uFFFF";
    out += is_forbidden ? "?" : one == "\"" ? "&quot;" : entity_of(one);
  }
  return out;
}

std::string markdown_cell(std::string_view given) {
  const std::string text = one_line(given);
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (kMarkdown.find(text[i]) != std::string_view::npos) out += '\\';
    out += entity_of(std::string_view(text).substr(i, 1));
    if (begins_reference(text, i)) out += "&#8203;";  // a space of no width
  }
  return out;
}

std::string markdown_row(const std::vector<std::string>& cells) {
  return "| " + join(cells, " | ", markdown_cell) + " |\n";
}

std::string markdown_code(std::string_view text) {
  std::string out = "<code>";
  for (const char c : one_line(text)) {
    if (kMarkdown.find(c) != std::string_view::npos || c == '<' || c == '>' || c == '&') {
      out += "&#" + std::to_string(static_cast<int>(c)) + ";";
    } else {
      out += c;
    }
  }
  return out + "</code>";
}

std::string markdown_block(std::string_view text) {
  std::size_t longest = 2;
  std::size_t run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  const std::string fence(longest + 1, '`');
  return fence + "\n" + escape_controls(text) + "\n" + fence + "\n";
}

std::string svg_text(double x, double y, std::string_view text, std::string_view attributes) {
  return fmt::format("<text x=\"{:.1f}\" y=\"{:.1f}\"{}{}>{}</text>\n", x, y,
                     attributes.empty() ? "" : " ", attributes, xml_text(text));
}

std::string svg_line(double x1, double y1, double x2, double y2, std::string_view colour,
                     std::string_view attributes) {
  return fmt::format(
      "<line x1=\"{:.1f}\" y1=\"{:.1f}\" x2=\"{:.1f}\" y2=\"{:.1f}\" stroke=\"{}\"{}{}/>\n", x1, y1,
      x2, y2, colour, attributes.empty() ? "" : " ", attributes);
}

}  // namespace rejoin::reports
