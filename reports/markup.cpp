#include "reports/markup.hpp"

#include <algorithm>

#include "model/text/printable.hpp"
#include "model/text/utf8.hpp"

namespace rejoin::reports {

std::string one_line(std::string_view text) {
  std::string out(text);
  std::replace_if(
      out.begin(), out.end(), [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
  return escape_line(out);
}

std::string xml_text(std::string_view given) {
  const std::string text = escape_controls(as_utf8(given, "\uFFFD"));
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view one = std::string_view(text).substr(at, utf8_length(text.substr(at, 4)));
    at += one.size();
    if (one == "&") {
      out += "&amp;";
    } else if (one == "<") {
      out += "&lt;";
    } else if (one == ">") {
      out += "&gt;";
    } else if (one == "\"") {
      out += "&quot;";
    } else if (one == "\uFFFE" || one == "\uFFFF") {
      out += '?';
    } else {
      out += one;
    }
  }
  return out;
}

namespace {

constexpr std::string_view kMarkdown = "|\\`*_[]~";

// What begins with it names a person or an issue, who would be told.
bool begins_reference(std::string_view text, std::size_t at) {
  if (at + 1 >= text.size()) return false;
  const char next = text[at + 1];
  const bool digit = next >= '0' && next <= '9';
  const bool letter = (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z');
  return text[at] == '@' ? digit || letter : text[at] == '#' && digit;
}

}  // namespace

std::string markdown_cell(std::string_view given) {
  const std::string text = one_line(given);
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (kMarkdown.find(c) != std::string_view::npos) {
      out += '\\';
      out += c;
    } else if (c == '<') {
      out += "&lt;";
    } else if (c == '>') {
      out += "&gt;";
    } else if (c == '&') {
      out += "&amp;";
    } else {
      out += c;
      if (begins_reference(text, i)) out += "&#8203;";  // a space of no width
    }
  }
  return out;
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

}  // namespace rejoin::reports
