// Rows of CSV (RFC 4180), for spreadsheets and programs.
//
// Invariants:
// 1. A cell holds what was given, whatever is in it: a comma, a quote, a line break.
// 2. A spreadsheet computes nothing: text that it would take for a formula begins with an
//    apostrophe. Numbers stay as they are.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

namespace rejoin::reports {

class CsvRows {
 public:
  // Text, be it a name, a key or a value.
  CsvRows& field(std::string_view text);
  template <class Number>
    requires std::is_integral_v<Number>
  CsvRows& field(Number number) {
    return field(std::string_view(std::to_string(number)));
  }
  // An absent number is an empty field.
  CsvRows& field(std::optional<std::int64_t> number) { return number ? field(*number) : field(""); }
  // Adds the fields, and ends the row.
  void end_row(const auto&... fields) {
    (field(fields), ...);
    out_ += "\r\n";
    first_ = true;
  }
  [[nodiscard]] std::string take() { return std::move(out_); }

 private:
  std::string out_;
  bool first_ = true;
};

}  // namespace rejoin::reports
