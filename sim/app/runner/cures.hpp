// Finds a change of settings with which a run passes, for the line `Next` of its report.
//
// Invariants:
// 1. A cure is loaded and run with exactly the flags that the report prints.
// 2. A change is a cure only if its rerun shows that the harm is gone. It is none if a check, a
//    guarantee, a fault or a part of the load has gone away instead.
// 3. The reruns are bounded by their number and their events, so the result is deterministic.
#pragma once

#include <optional>

#include "model/schedule.hpp"
#include "reports/run/report.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

// Whether the rerun passes for the right reason. Both records need their metrics. With
// `has_other_sync`, the rerun may lack guarantees that the original run did not violate.
[[nodiscard]] bool is_cured(const RunRecord& original, const RunRecord& rerun, bool has_other_sync);

// The record must have its causes. A run that is too long to repeat gets no cure.
[[nodiscard]] std::optional<reports::SuggestedCure> find_cure(const Selection& selection,
                                                              const Schedule& schedule,
                                                              const RunRecord& record);

}  // namespace rejoin::app
