// A model of a large run: one in `preload.scale` of its partitions, with their share of the keys
// and of the operations. Each partition is as large and as busy as at full size, so the protocols
// do the same work for it. Whatever the partitions of a node share is slowed down by the scale:
// bandwidths, throttles and, without a leader, the round trips of repairs, of which a node has only
// a few under way. So times carry over as they are, and amounts are multiplied by the scale.
//
// Not here: effects that need all partitions, such as a queue that they overflow together.
#pragma once

#include <cstdint>
#include <optional>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "protocols/node/storage_use.hpp"
#include "sim/kernel/kernel.hpp"
#include "sim/run/validate/check.hpp"

namespace rejoin::sim {

// Why the schedule cannot run at this scale. None if it can.
[[nodiscard]] std::optional<Complaint> scaling_problem(const Schedule& schedule,
                                                       std::uint32_t scale);
// Whether, besides, every node keeps its share of the data and of each limit to within 5%, and
// all partitions are about equally busy.
[[nodiscard]] bool scales_well(const Schedule& schedule, std::uint32_t scale);

// The schedule has a scale above 1, and no problem with it.
[[nodiscard]] Schedule scaled_down(Schedule schedule);

struct ScaledRun {
  const Schedule& schedule;  // scaled down
  const Traffic& traffic;
  const StorageUse& use;
  PollBytes daily_polls;
};
// Turns the metrics of a scaled run into estimates for the full size, and says so in a warning.
void scale_up(const ScaledRun& run, RunRecord& record);

}  // namespace rejoin::sim
