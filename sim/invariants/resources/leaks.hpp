// Decides whether descriptors or threads leak.
//
// Invariants:
// 1. Growth in the scenario's own run is only a suspicion, because pools and runtimes also grow.
// 2. A leak is confirmed if the growth lasts through the longer run, exceeds `max_growth`, and
//    outlasts the rest.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/invariants/resources/usage.hpp"

namespace rejoin::sim {

struct LeakSuspicions {
  std::uint64_t comparisons = 0;
  std::vector<SoakPlan> plans{};  // at most one for each cause
};

[[nodiscard]] LeakSuspicions suspect_leaks(const ResourceUsage& usage,
                                           const ResourceLimits& limits);

struct ConfirmedLeak {
  NodeId node{};
  Resource kind{};  // Threads, or else the kind of descriptor that has grown most.
  // These count all threads, or all descriptors.
  std::int64_t before = 0;
  std::int64_t after_rounds = 0;
  std::int64_t after_rest = 0;
};

// `counts` are as from ResourceEvidence::soak.
[[nodiscard]] std::optional<ConfirmedLeak> confirm_leak(const SoakPlan& plan,
                                                        const std::vector<Census>& counts,
                                                        std::int64_t max_growth);

}  // namespace rejoin::sim
