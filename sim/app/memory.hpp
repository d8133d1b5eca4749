// How much memory this process, or a worker of it, may take.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/run/validate/check.hpp"

namespace rejoin::app {

// The memory that this process shares with its children.
struct HostMemory {
  sim::MemoryLimit limit;        // of the machine, or the lowest of an enclosing cgroup
  std::uint64_t free_bytes = 0;  // now, including cached files, which the kernel can drop
};
// `root` holds the folders `proc` and `sys`.
[[nodiscard]] HostMemory host_memory(const std::string& root = "");

// The lower of that limit and the rlimits of one process.
[[nodiscard]] sim::MemoryLimit memory_limit(bool of_worker = false);

// Why one run cannot fit. It does not depend on the memory that other programs hold at the moment.
[[nodiscard]] std::optional<sim::Complaint> memory_complaint(const Schedule& schedule,
                                                             bool in_worker);

// The estimate for one run, with the processes of its nodes.
[[nodiscard]] std::uint64_t run_memory_bytes(const Schedule& schedule);
// Lowers `jobs` to the number of such runs that fit into the free memory, but at least 1. If it
// does, it says so on standard error.
[[nodiscard]] std::uint32_t jobs_that_fit(std::uint32_t jobs, std::uint64_t run_bytes);

// Says on standard error that this process ran out of memory, even if none is left to say it with.
void report_out_of_memory() noexcept;
// The same for worker processes. False, and silent, if none of them did.
[[nodiscard]] bool report_workers_out_of_memory();

// The exit status of the second process of --verify when it runs out of memory.
inline constexpr int kReplayOutOfMemory = 12;

}  // namespace rejoin::app
