// The causes that `rejoin run` prints: one replay for the evidence, and the reruns of `explain` as
// far as their budget goes.
#pragma once

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "sim/rerun/variant.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

// Whether many replays of the run take only a moment.
[[nodiscard]] bool is_cheap_to_replay(const Schedule& schedule, const RunRecord& record);

// Fills in `cause_details`, with runs in this process. The options are
// those of the recorded run, and `finish` is what was done to its record afterwards.
void add_causes(const Schedule& schedule, const RunOptions& given, RunRecord& record,
                const explaining::Finisher& finish = {});

// Returns the cause of one violation in the record, with at most one replay and no reruns.
[[nodiscard]] FailureCause observed_cause(const Schedule& schedule, const RunOptions& given,
                                          const RunRecord& record, const Violation& violation);

}  // namespace rejoin::sim
