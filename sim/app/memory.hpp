// How much memory this process, or a worker of it, may take.
#pragma once

#include "sim/run/check.hpp"

namespace rejoin::app {

// The least of what the machine has, what its container (cgroup v2) and what rlimits allow.
[[nodiscard]] sim::MemoryLimit memory_limit(bool of_worker = false);

}  // namespace rejoin::app
