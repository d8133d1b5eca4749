// Finds a change of settings with which a run passes, for the line `Next` of its report.
//
// Invariants:
// 1. A cure is loaded and run with exactly the flags that the report prints.
// 2. A change that only stops checking what has failed is not a cure.
// 3. The reruns are bounded by their number and their events, so the result is deterministic.
#pragma once

#include <optional>

#include "model/schedule.hpp"
#include "reports/run/report.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

// The record must have its causes. If its run is too long to repeat, the cure is marked as untried.
[[nodiscard]] std::optional<reports::SuggestedCure> find_cure(const Selection& selection,
                                                              const Schedule& schedule,
                                                              const RunRecord& record);

}  // namespace rejoin::app
