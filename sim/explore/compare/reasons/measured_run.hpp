// Runs a schedule for a comparison, and takes the measurements behind its reasons.
#pragma once

#include "model/comparison_record.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

// Runs it like checked_run, and fills in `time_splits`, `dropped_hints` and
// `has_collected_tombstones`.
[[nodiscard]] RunRecord measured_run(const Schedule& schedule, RunOptions options,
                                     ComparedRun& out);

}  // namespace rejoin::sim
