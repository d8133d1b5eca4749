// The nodes that a probe avoids. Waiting for a spare node is a matter of luck, and no harm of the
// faults.
#pragma once

#include <vector>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

// It is empty while no node runs.
[[nodiscard]] inline std::vector<NodeId> nodes_that_do_not_run(const ClusterOptions& cluster,
                                                               const World& world) {
  std::vector<NodeId> out = nodes_that(cluster, &Role::serves);
  const auto running = algo::erase_if(out, [&](NodeId node) { return world.node(node).up; });
  return running == 0 ? std::vector<NodeId>{} : out;
}

}  // namespace rejoin::sim
