// Which nodes of a cluster have which role. Roles take the node numbers in their order.
#pragma once

#include <string_view>
#include <vector>

#include "model/schedule.hpp"

namespace rejoin {

// Null if the cluster has no roles.
[[nodiscard]] const Role* role_of(const ClusterOptions& cluster, NodeId node);
// What runs on the node.
[[nodiscard]] const SystemOptions& system_on(const ClusterOptions& cluster, NodeId node);
// That of each role, or the only one.
[[nodiscard]] std::vector<const SystemOptions*> systems_in(const ClusterOptions& cluster);
// Null if clients have no machines of their own.
[[nodiscard]] const SystemOptions* system_with_driver(const ClusterOptions& cluster);

[[nodiscard]] std::vector<NodeId> nodes_in_role(const ClusterOptions& cluster,
                                                std::string_view role);
// The nodes whose role has that flag; without roles, all nodes.
[[nodiscard]] std::vector<NodeId> nodes_that(const ClusterOptions& cluster, bool Role::*flag);
// Whether the node starts with the run.
[[nodiscard]] bool is_initial_member(const ClusterOptions& cluster, NodeId node);

// Whether its programs say which node leads.
[[nodiscard]] bool has_leader_probe(const ClusterOptions& cluster);
// Whether `followers` has its nodes: it holds data, and has a `leader` probe if any such role has.
[[nodiscard]] bool has_followers(const ClusterOptions& cluster, const Role& role);
// Whether the timeline waits until the cluster is set up.
[[nodiscard]] bool has_setup_phase(const ClusterOptions& cluster);

}  // namespace rejoin
