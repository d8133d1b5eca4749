// An operator's decisions, as the cluster state keeps them in its registers.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/membership/cluster_state.hpp"

namespace rejoin {

// This register lists the clusters that this one has replaced by force. The departure of node N is
// in the N-th after it.
inline constexpr std::uint64_t kFirstOperatorRegister = 1ULL << 40U;

// A node's incarnations up to this one must go, and their disks may not return. Like CockroachDB's
// decommissioning status it is replicated, so a new leader continues where the old one stopped.
struct Departure {
  Incarnation incarnation;
  bool drains = false;  // it stays a member until its partitions have moved
  REJOIN_FIELDS(incarnation, drains)
};

// None unless that incarnation of the node has to go, or has gone.
[[nodiscard]] std::optional<Departure> departure_of(const ClusterState& state, NodeId node,
                                                    Incarnation incarnation);
// The same for a node that has been removed. None if it was evicted before it had drained, and its
// partitions still wait for its data: it may then rejoin like any evicted member.
[[nodiscard]] std::optional<Departure> final_departure(const ClusterState& state, NodeId node,
                                                       Incarnation incarnation);
// The members that have to go, ascending.
[[nodiscard]] std::vector<NodeId> departing_members(const ClusterState& state);
// The other members, ascending.
[[nodiscard]] std::vector<NodeId> staying_members(const ClusterState& state);
[[nodiscard]] command::SetRegisters record_departure(const ClusterState& state, NodeId node,
                                                     const Departure& departure);

[[nodiscard]] bool has_replaced(const ClusterState& state, ClusterId other);
// The state of a new cluster that replaces that of `state`. `self` is its only member, and owns
// every partition.
[[nodiscard]] ClusterState forced_state(ClusterState state, ClusterId cluster, const Member& self);

}  // namespace rejoin
