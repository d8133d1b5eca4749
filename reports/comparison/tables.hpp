// The tables of a comparison as data. The terminal and Markdown reports only render them.
#pragma once

#include <string>
#include <vector>

#include "reports/comparison/words.hpp"

namespace rejoin::reports {

// A line break in a cell is a space on a terminal. A table without rows is not shown.
struct TableSection {
  std::string title;
  Table table{};
  std::vector<Cell> notes{};
};

// Medians of `metrics` for the given rows, narrow enough for the short report.
[[nodiscard]] Table narrow_table(const ComparisonRecord& record,
                                 const std::vector<OutcomeRow>& rows,
                                 const std::vector<std::string>& metrics);
// All results in one wide table, then exponents, thresholds and the baseline.
[[nodiscard]] std::vector<TableSection> wide_sections(const ComparisonRecord& record,
                                                      const Analysis& analysis);
// The full report: a table for each topic and metric, then exponents, thresholds and the baseline.
[[nodiscard]] std::vector<TableSection> full_sections(const ComparisonRecord& record,
                                                      const Analysis& analysis);

}  // namespace rejoin::reports
