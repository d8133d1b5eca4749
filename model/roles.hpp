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
// Null if clients have no driver.
[[nodiscard]] const SystemOptions* system_with_driver(const ClusterOptions& cluster);
// The request of a plain operation. It is empty if the system has none.
[[nodiscard]] const RequestSpec& request_for(const SystemOptions& system, OperationKind kind);
// Whether the system has a driver, and no request for such an operation.
[[nodiscard]] bool driver_gets(const SystemOptions& system, OperationKind kind,
                               bool is_direct = false);
// Every request of the system, with the reads that precede some. Some may be empty.
[[nodiscard]] std::vector<RequestSpec*> requests_of(SystemOptions& system);
[[nodiscard]] std::vector<const RequestSpec*> requests_of(const SystemOptions& system);

[[nodiscard]] std::vector<NodeId> nodes_in_role(const ClusterOptions& cluster,
                                                std::string_view role);
// The nodes whose role has that flag; without roles, all nodes.
[[nodiscard]] std::vector<NodeId> nodes_that(const ClusterOptions& cluster, bool Role::*flag);
// All but those of one-shot roles, which faults leave alone.
[[nodiscard]] std::vector<NodeId> lasting_nodes(const ClusterOptions& cluster);
// Whether the node starts with the run.
[[nodiscard]] bool is_initial_member(const ClusterOptions& cluster, NodeId node);

// `program`, or else the first command or image that it has instead. Empty if there are only
// `processes`.
[[nodiscard]] std::string main_program(const SystemOptions& system);
// Whether its programs say which node leads.
[[nodiscard]] bool has_leader_probe(const ClusterOptions& cluster);
// Whether `followers` has its nodes: it holds data, and has a `leader` probe if any such role has.
[[nodiscard]] bool has_followers(const ClusterOptions& cluster, const Role& role);
// Whether the timeline waits until the cluster is set up.
[[nodiscard]] bool has_setup_phase(const ClusterOptions& cluster);
// Whether the lists of peers leave out the nodes that join later, and clients those that are
// absent.
[[nodiscard]] bool hides_spares(const ClusterOptions& cluster);
// Whether some role says how its nodes claim a repair, or has a request for the owners of a key.
[[nodiscard]] bool claims_repairs(const ClusterOptions& cluster);
[[nodiscard]] bool lists_owners(const ClusterOptions& cluster);
// Whether some step waits until the replicas agree.
[[nodiscard]] bool awaits_replicas(const Step& step);
[[nodiscard]] bool has_rounds(const Schedule& schedule);
// Whether a step or the setup runs a command on the machine of that client.
[[nodiscard]] bool runs_commands(const Schedule& schedule, ClientId client);
// Whether clients have machines with an operating system, for a driver or for commands.
[[nodiscard]] bool has_client_machines(const Schedule& schedule);

}  // namespace rejoin
