// Why the cluster has not carried out an operator's order, according to the simulator's own record.
#pragma once

#include <optional>
#include <string>

#include "model/schedule.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

struct Scene {
  const Schedule& schedule;
  Kernel& kernel;
  const World& world;
};

// What stands in the way of the order about that node now, as a clause. Empty if nothing is known
// to. None if the order needs no action, as when the node to promote is the primary already.
[[nodiscard]] std::optional<std::string> obstacle_to_order(const FaultTraits& order, NodeId node,
                                                           const Scene& scene);
// How an order that was given at that time can have been lost, as a clause.
[[nodiscard]] std::string how_order_lapses(const FaultTraits& order, NodeId node,
                                           MonotonicTime given, const World& world);
// For example, `the drain of node-2`.
[[nodiscard]] std::string name_of_order(const FaultTraits& order, NodeId node);

// Why the cluster has no leader that can commit, as a clause. Empty if it has one.
[[nodiscard]] std::string why_no_leader(const Scene& scene);

}  // namespace rejoin::sim
