// Tables that take a recommendation apart: by incident, and by what the bytes and the time were
// for.
#pragma once

#include <string>
#include <vector>

#include "reports/comparison/comparison.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// `hints`, or `hints, 4m` if there are conditions.
[[nodiscard]] std::string name_in_condition(const Recommendation& condition,
                                            const RankedCandidate& candidate);

[[nodiscard]] inline bool ranks_by_recovery(const ComparisonRecord& record) {
  return record.goal.minimize == "recovery_bytes";
}
// The idle rate, which belongs next to that cost.
[[nodiscard]] Cell idle_cell(const ComparisonRecord& record, const RankedCandidate& candidate);

// A row for each candidate, with its result in each incident. It has no rows without incidents.
[[nodiscard]] Table matrix_table(const ComparisonRecord& record);
[[nodiscard]] std::string matrix_caption(const ComparisonRecord& record);
// `fails in cut (50 keys never repaired)`, of a disqualified candidate.
[[nodiscard]] std::string harms_of(const ComparisonRecord& record,
                                   const RankedCandidate& candidate);

// These have no row for a candidate whose traffic was not measured.
[[nodiscard]] Table ledger_table(const ComparisonRecord& record);
[[nodiscard]] std::string ledger_title(const ComparisonRecord& record);
// Empty unless the ledger could not see all values.
[[nodiscard]] std::string ledger_caveat(const ComparisonRecord& record);
[[nodiscard]] Table traffic_table(const ComparisonRecord& record);

// It has no row for a candidate that did not recover.
[[nodiscard]] Table time_table(const ComparisonRecord& record);
[[nodiscard]] std::string time_title(const ComparisonRecord& record);
// These say which parts of that time could not be observed.
[[nodiscard]] std::vector<std::string> time_caveats(const ComparisonRecord& record);

}  // namespace rejoin::reports
