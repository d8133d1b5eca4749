// Splits the `recovery_bytes` of an external system by the values that were seen in them.
#pragma once

#include <optional>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

// The record must have its value trace. Without the metric, this does nothing. `overwritten`
// has the time from which the arrivals of a value were needless, by is_overwritten().
void add_recovery_ledger(RunRecord& record, const TreeMap<RequestId, MonotonicTime>& overwritten);

// Returns how long, within that recovery, values from before it were on their way to nodes that
// lacked them. Pauses of under a second count too. It is none if the values were not all seen.
[[nodiscard]] std::optional<Duration> recovery_transfer_time(const RunRecord& record);

}  // namespace rejoin::sim
