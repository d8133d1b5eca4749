// The longer run that confirms a leak of descriptors or threads.
#pragma once

#include <vector>

#include "sim/invariants/resources/usage.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

// Runs the schedule up to its first fault, and then the plan. The result is that of
// ResourceEvidence::soak. It may be called while the run with `options` still exists, but not
// during one of its events.
[[nodiscard]] std::vector<Census> run_soak(const Schedule& schedule, const RunOptions& options,
                                           const SoakPlan& plan);

}  // namespace rejoin::sim
