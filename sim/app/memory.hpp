// How much memory this process, or a worker of it, may take.
#pragma once

#include "sim/run/validate/check.hpp"

namespace rejoin::app {

// The least of what the machine has, what its container (cgroup v2) and what rlimits allow.
[[nodiscard]] sim::MemoryLimit memory_limit(bool of_worker = false);

// Says on standard error that this process ran out of memory, even if none is left to say it with.
void report_out_of_memory() noexcept;
// The same for worker processes. False, and silent, if none of them did.
[[nodiscard]] bool report_workers_out_of_memory();

// The exit status of the second process of --verify when it runs out of memory.
inline constexpr int kReplayOutOfMemory = 12;

}  // namespace rejoin::app
