// Candidates for when deleting a step loses the failure. Often the step only supplied a delay or a
// lucky draw, and other times or seeds bring the failure back without it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

// Each step that waits for another begins when it did, rounded up to `unit`. None if no step waits.
[[nodiscard]] std::optional<Schedule> in_time(const Schedule& schedule,
                                              TreeMap<std::string, MonotonicTime> began,
                                              Duration unit);

// The candidate with other delays, coordinators and seeds. `began` is from before the deletion.
[[nodiscard]] std::vector<Schedule> made_up_for(const Schedule& candidate,
                                                const TreeMap<std::string, MonotonicTime>& began);

// One run of a new search: the same workload, another seed, and only `faults` of the faults, which
// are of fewer kinds or close together. They keep their order and distances, so that no more nodes
// are down at once than before.
[[nodiscard]] Schedule with_few_faults(const Schedule& schedule, std::size_t faults,
                                       std::uint64_t attempt);

// Names each step after its action if its label no longer describes it. None if all labels do.
[[nodiscard]] std::optional<Schedule> relabeled(const Schedule& shrunk, const Schedule& original);

}  // namespace rejoin::sim
