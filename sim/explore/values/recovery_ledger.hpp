// Splits the `recovery_bytes` of an external system by the values that were seen in them.
#pragma once

#include "model/run_record.hpp"

namespace rejoin::sim {

// The record must have its value trace. Without the metric, this does nothing.
void add_recovery_ledger(RunRecord& record);

}  // namespace rejoin::sim
