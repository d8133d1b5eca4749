// The parts of analyse() (comparison.hpp): each reads the record and adds its own to the analysis.
#pragma once

#include <span>

#include "model/tree_map.hpp"
#include "reports/comparison/comparison.hpp"

namespace rejoin::reports {

// Of one cell, or of all cells in order.
[[nodiscard]] std::span<const ComparedRun> runs_of(const ComparisonRecord& record,
                                                   std::size_t strategy,
                                                   std::optional<std::size_t> only);
[[nodiscard]] MetricValues values_of(const ComparisonRecord& record, std::size_t strategy,
                                     const std::string& metric,
                                     std::optional<std::size_t> only = {});
[[nodiscard]] std::optional<std::int64_t> metric_of(const ComparedRun& run,
                                                    const std::string& name);
// Those that there are, in ascending order.
[[nodiscard]] std::vector<std::int64_t> sorted_of(const MetricValues& values);
[[nodiscard]] std::vector<std::int64_t> sorted_of(const std::vector<Paired>& differences);
// Where both have one.
[[nodiscard]] std::vector<Paired> differences_of(const MetricValues& values,
                                                 const MetricValues& reference, std::size_t seeds);

// '<' or '>' where the sign test shows a difference at 95%, else '='. With too few seeds for the
// test, the median difference decides.
[[nodiscard]] char sign_of(const std::vector<Paired>& differences);

void mark_fronts(const ComparisonRecord& record, Analysis& analysis);
void add_fits(const ComparisonRecord& record, Analysis& analysis);
void add_curves(const ComparisonRecord& record, Analysis& analysis);
void compare_with_baseline(const ComparisonRecord& record, const TreeSet<std::string>& metrics,
                           Analysis& analysis);

}  // namespace rejoin::reports
