// The machines of a schedule, as the built-in node's placements see them.
#pragma once

#include <cstddef>
#include <cstdint>

#include "model/partition_map.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "protocols/partitioning/layout.hpp"

namespace rejoin::sim {

// The sites that fail as a whole at one level of the topology.
struct FailureDomains {
  TreeMap<std::uint32_t, const TopologyOptions::Site*> of_node;  // lacks nodes without a site
};

// The domain of a node is the outermost site around it that is no larger than `level`, or else the
// site that lists it.
[[nodiscard]] FailureDomains failure_domains(const Schedule& schedule, TopologyOptions::Kind level);

// Without a topology, all nodes are in one domain.
[[nodiscard]] Layout layout_of(const Schedule& schedule);

// The map that the founders start with. The cluster must be one that can be founded with a map.
[[nodiscard]] PartitionMap first_map(const Schedule& schedule);

// The nodes that `cluster.prefer-primary` names.
[[nodiscard]] std::vector<NodeId> preferred_nodes(const Schedule& schedule);
// Whether the voters and the owners of every partition have a majority without these nodes.
[[nodiscard]] bool keeps_majorities(const Schedule& schedule, const TreeSet<NodeId>& lost);

}  // namespace rejoin::sim
