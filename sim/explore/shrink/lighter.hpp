// Changes to a whole schedule at once that make its runs cheaper. Each returns nothing if it would
// change nothing.
#pragma once

#include <optional>
#include <string>

#include "model/schedule.hpp"

namespace rejoin::sim {

// Without the other checks. Some of them probe the cluster, wait for it, or make runs of their own.
[[nodiscard]] std::optional<Schedule> with_only_check(const Schedule& schedule,
                                                      const std::string& check);

// All writes have values of the default size.
[[nodiscard]] std::optional<Schedule> with_small_values(const Schedule& schedule);

// No time in which nothing begins or ends is longer than `longest`. The order of the steps, and of
// the ends of their faults and workloads, stays.
[[nodiscard]] std::optional<Schedule> with_short_waits(const Schedule& schedule, Duration longest);

// Every time is rounded up to a multiple of `unit`.
[[nodiscard]] std::optional<Schedule> with_round_times(const Schedule& schedule, Duration unit);

}  // namespace rejoin::sim
