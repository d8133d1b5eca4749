// Makes text from a file, a command line or an external program safe to show.
//
// Control characters here are Unicode's categories Cc, Zl and Zp and the characters with the
// property Bidi_Control, which reorder the text around them (UAX #9, section 2). Bytes that are not
// UTF-8 are escaped with them.
//
// Invariants:
// 1. Escaping twice equals escaping once, so every layer of output may do it.
// 2. Text without control characters is unchanged. In particular, backslashes are not doubled.
//
// Not here: the markup of a format (reports/export/markup.hpp).
#pragma once

#include <string>
#include <string_view>

namespace rejoin {

// For a whole output. Tabs and line ends (LF, CRLF) stay. Other characters below U+0020 become
// `\x1b`, and the rest `\u202e`. A JSON, EDN or YAML document that rejoin wrote still decodes to
// the same strings: it has none of the former, and the latter is an escape of all three formats.
[[nodiscard]] std::string escape_controls(std::string_view text);

// For a part of one line: tabs and line ends are escaped, too.
[[nodiscard]] std::string escape_line(std::string_view text);

// escape_line of the first 4,000 bytes, followed by the length if there are more.
[[nodiscard]] std::string printable(std::string_view text);

// For JSON whose strings are displayed, as by the HTML report: they decode to the escaped text.
[[nodiscard]] std::string json_for_display(std::string_view json);

// Bounds an error message. A word, or a quotation in backticks, of more than 300 bytes is replaced
// by its beginning and its length. A message that still exceeds 4,000 bytes loses its middle. Line
// breaks in a quotation are escaped, so that input cannot add lines to the message.
[[nodiscard]] std::string with_excerpts(std::string_view message);

}  // namespace rejoin
