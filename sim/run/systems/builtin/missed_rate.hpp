// Warns if the clients of a workload could not keep up with its `rate`.
#pragma once

#include "model/run_record.hpp"
#include "model/schedule.hpp"

namespace rejoin::sim {

// When the operations of the step have ended. Only the first such workload is reported.
void warn_of_missed_rate(const Step& step, MonotonicTime last_invoked, RunRecord& record);

// The same for a step that is known to reach only this share of its rate.
void warn_of_missed_rate(const std::string& label, std::uint64_t reached_percent,
                         RunRecord& record);

}  // namespace rejoin::sim
