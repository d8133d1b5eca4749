// Decides which candidates meet the requirements of a goal, and what each costs. The invariants are
// those of model/records/recommendation.hpp.
#pragma once

#include <vector>

#include "model/comparison_record.hpp"

namespace rejoin::sim {

// The candidates are those of one condition and incident. Each ends up `beaten` or `disqualified`.
void qualify(const ComparisonRecord& record, std::vector<RankedCandidate>& candidates);

// Returns the rule by which this one run would disqualify its candidate, if there is one.
[[nodiscard]] std::optional<Defeat> defeat_in(const Goal& goal, const ComparedRun& run);
// Whether this one run would qualify its candidate.
[[nodiscard]] bool meets_goal(const Goal& goal, const ComparedRun& run);

// Whether the run disqualifies its candidate for a reason that takes precedence over that element
// of Goal::require and all later ones, and that no error of an estimate could explain.
[[nodiscard]] bool is_defeated_before(const Goal& goal, const ComparedRun& run,
                                      std::size_t requirement);

}  // namespace rejoin::sim
