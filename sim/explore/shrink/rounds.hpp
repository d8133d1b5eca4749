// Reductions for a timeline that consists of rounds, each of which ends with `wait: converged`.
// A run of real programs takes seconds, so each of these removes many steps at once.
#pragma once

#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/explore/shrink/reductions.hpp"

namespace rejoin::sim {

// The rounds with a fault, except the last. Later steps move up in time.
[[nodiscard]] const Removal& removal_of_rounds();

// Without the steps that never fired, because the run ended first or their event did not come.
[[nodiscard]] Schedule without_unfired(const Schedule& schedule,
                                       const TreeMap<std::string, MonotonicTime>& began);

// Guesses that keep only the last round, or only the operations on `key`, or both. The smallest
// comes first. `key` may be empty.
[[nodiscard]] std::vector<Schedule> guesses_of_rounds(const Schedule& schedule, const Key& key);

// Without the steps that do nothing and that no other step follows. None if there are none.
[[nodiscard]] std::optional<Schedule> without_idle_steps(const Schedule& schedule);

// Whether `candidate` keeps the protections that an external system has in `original`: the guards
// of wipes and departures, and the nodes among which keys are spread.
[[nodiscard]] bool keeps_protections(const Schedule& candidate, const Schedule& original);

}  // namespace rejoin::sim
