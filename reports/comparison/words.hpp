// How the reports of a comparison say its parts, in text and in Markdown alike.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/comparison/comparison.hpp"
#include "reports/metric.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// `12.1 KiB`, `1.250s`, `never`; `-` where there is nothing.
[[nodiscard]] std::string value_text(const std::string& metric, std::optional<std::int64_t> value);
// `+12.1 KiB`, `-3`, `0`; of what one of the two never did, a sign and infinity.
[[nodiscard]] std::string signed_text(const std::string& metric, std::int64_t value);
// `-9.9 KiB..+12.1 KiB`.
[[nodiscard]] std::string interval_text(const std::string& metric, const Interval& interval);

// A unit that all figures of a table share, so that they can be compared and need no room for it.
struct Unit {
  double size = 1;
  std::string name;  // empty: a count
};
// Of these figures, differences among them.
[[nodiscard]] Unit unit_for(const std::string& metric, const std::vector<std::int64_t>& values);
// `12.1`, `1,250`, `never`.
[[nodiscard]] std::string figure_text(const Unit& unit, std::optional<std::int64_t> value);
// The same with its sign.
[[nodiscard]] std::string signed_figure(const Unit& unit, std::int64_t value);

// `no-stale-read x30, replicas-converge always`: what its mechanisms promise, under conditions that
// were met, and in how many runs it did not hold; empty when all did.
[[nodiscard]] std::string broken_promises(const Outcome& outcome);
// The same, or else `kept` (of systems: `held`), `none made` or `not checked`.
[[nodiscard]] Cell promises_cell(const ComparisonRecord& record, const Outcome& outcome);
[[nodiscard]] std::string_view to_name(Promises promises);
// What did not hold, and nobody had promised.
[[nodiscard]] std::string broken_besides(const Outcome& outcome);
// Only the values, where one path was varied.
[[nodiscard]] std::string cell_words(const ComparisonRecord& record, std::size_t cell);
// `merkle (10s)`; the name alone where nothing was varied.
[[nodiscard]] std::string name_in_cell(const ComparisonRecord& record, const std::string& strategy,
                                       std::size_t cell);
// A row of a table in which values that were varied are not mixed: a strategy in one cell.
struct OutcomeRow {
  const StrategySummary* strategy = nullptr;
  const Outcome* outcome = nullptr;
  std::string cell;  // `10s`; empty: nothing was varied
};
[[nodiscard]] std::vector<OutcomeRow> rows_of(const ComparisonRecord& record,
                                              const Analysis& analysis);
// What the cells of these rows are: the path, or `cell` where there are several; empty: nothing was
// varied.
[[nodiscard]] std::string cell_title(const ComparisonRecord& record);
// That a strategy never brought all replicas to agree, and what that makes of its figures; empty
// when it always did.
[[nodiscard]] std::string endless_words(const StrategySummary& strategy);
// `median of repair bytes at most 64.0 KiB`.
[[nodiscard]] std::string threshold_text(const Threshold& threshold);
[[nodiscard]] std::string_view to_name(Change change);
[[nodiscard]] Cell change_cell(Change change);
// Why the comparison failed, a sentence each; empty when it did not.
[[nodiscard]] std::vector<std::string> reasons_of(const ComparisonRecord& record,
                                                  const Analysis& analysis);
// `inconclusive at 30 seeds`, `less`, `more`, `same`, `too few seeds`; empty for the reference.
[[nodiscard]] Cell judgement(const MetricSummary& summary, std::uint64_t seeds);
// `rejoin compare FILE --sync A,B ...`: asks for all of it again.
[[nodiscard]] std::string compare_command(const ComparisonRecord& record);

}  // namespace rejoin::reports
