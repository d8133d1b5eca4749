#include "reports/export/csv_row.hpp"

#include "model/algo.hpp"
#include "model/text/strings.hpp"

namespace rejoin::reports {

namespace {

bool is_number(std::string_view text) {
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  const std::size_t point = text.find('.');
  return is_digits(text.substr(0, point)) &&
         (point == text.npos || is_digits(text.substr(point + 1)));
}

// OWASP, "CSV Injection": what Excel, LibreOffice and Google Sheets begin a formula with; the last
// four are the full-width forms, which Excel takes for the same.
bool is_formula(std::string_view text) {
  constexpr std::string_view kStarts[] = {"=",  "+",      "-",      "@",      "\t",    "\r",
                                          "\n", "\uFF1D", "\uFF0B", "\uFF0D", "\uFF20"};
  return algo::any_of(kStarts,
                      [text](std::string_view start) { return text.starts_with(start); }) &&
         !is_number(text);
}

}  // namespace

CsvRows& CsvRows::field(std::string_view text) {
  if (!first_) out_ += ',';
  first_ = false;
  const std::string_view guard = is_formula(text) ? "'" : "";
  // RFC 4180, 2: fields with a comma, a quote or a line break are quoted, quotes doubled. Where a
  // comma is the decimal point, spreadsheets split at semicolons.
  if (text.find_first_of(",;\t\"\r\n") == std::string_view::npos) {
    out_.append(guard).append(text);
    return *this;
  }
  out_ += '"';
  out_ += guard;
  for (const char c : text) {
    if (c == '"') out_ += '"';
    out_ += c;
  }
  out_ += '"';
  return *this;
}

}  // namespace rejoin::reports
