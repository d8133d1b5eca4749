// Prices periodic passes that a timeline is too short to show, such as Cassandra's weekly repair.
//
// A second run has the same data, no faults, and a short period. Its one pass gives the price.
#pragma once

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

// Completes the daily costs of the record if they lack passes. They stay unmeasured if a pass does
// not end within a few hours.
void price_passes(const Schedule& schedule, const RunOptions& options, RunRecord& record);

}  // namespace rejoin::sim
