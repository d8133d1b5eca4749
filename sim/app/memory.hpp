// How much memory this process may take.
#pragma once

#include "sim/run/check.hpp"

namespace rejoin::app {

// The least of what the machine has, what its container (cgroup v2) and what rlimits allow.
[[nodiscard]] sim::MemoryLimit memory_limit();

}  // namespace rejoin::app
