// Decides when a comparison measures the repairs of external systems from outside, and ranks by
// that.
#pragma once

#include "model/schedule.hpp"
#include "sim/explore/compare/plan.hpp"

namespace rejoin::sim::planning {

// Whether the runs of this external system need `limits.measure-repair`. The reads that it makes
// change a run, so it is set only if the comparison shows or uses their result.
[[nodiscard]] bool needs_repair_measured(const CompareRequest& command, const Scenario& scenario,
                                         const Schedule& schedule);

// Replaces a goal that only the built-in node can measure by `recovery_bytes`, if all candidates
// are external or one comes from a system file. Variants of a system then count as candidates.
void rank_by_recovery(Plan& plan);

}  // namespace rejoin::sim::planning
