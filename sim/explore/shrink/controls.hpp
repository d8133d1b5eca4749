// Control runs, which show whether shrinking has created a failure of its own.
#pragma once

#include "sim/explore/trial.hpp"

namespace rejoin::sim {

[[nodiscard]] bool is_failed_command(const Signature& signature);

// Returns the schedule without its faults. If the failure is that of a command, all commands stay.
[[nodiscard]] Schedule control_of(const Schedule& schedule, const Signature& failure);

// Returns whether a command fails in `candidate` that does not fail in `original`.
[[nodiscard]] bool breaks_command(const Trial& candidate, const Trial& original);

}  // namespace rejoin::sim
