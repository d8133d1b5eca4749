// An operator's decisions, as the cluster state keeps them in its registers.
#pragma once

#include <cstdint>
#include <optional>
#include <type_traits>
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
  bool drains = false;      // it stays a member until its partitions have moved
  bool is_drained = false;  // it has nothing to hand over, although the map still names it
  // If it was evicted during the drain and has rejoined: the incarnation at the time of the order.
  Incarnation first{};

  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar("incarnation", self.incarnation)("drains", self.drains);
    // The rest is written only where it is used.
    if (std::is_const_v<Self> && !self.is_drained && self.first.is_none()) return;
    ar("is_drained", self.is_drained)("first", self.first);
  }
};

// None unless that incarnation of the node has to go, or has gone.
[[nodiscard]] std::optional<Departure> departure_of(const ClusterState& state, NodeId node,
                                                    Incarnation incarnation);
// The same for a node that has been removed. None if it was evicted before it had drained, and its
// partitions still wait for its data: it may then rejoin, to finish the drain.
[[nodiscard]] std::optional<Departure> final_departure(const ClusterState& state, NodeId node,
                                                       Incarnation incarnation);
// The members that have to go, ascending.
[[nodiscard]] std::vector<NodeId> departing_members(const ClusterState& state);
// Those of them that are `is_drained`.
[[nodiscard]] std::vector<NodeId> drained_members(const ClusterState& state);
// The nodes whose latest disk has gone for good, ascending.
[[nodiscard]] std::vector<NodeId> departed_nodes(const ClusterState& state);
// The members that do not have to go, ascending.
[[nodiscard]] std::vector<NodeId> staying_members(const ClusterState& state);
[[nodiscard]] command::SetRegisters record_departure(const ClusterState& state, NodeId node,
                                                     const Departure& departure);
// Extends the drain of an evicted node to the incarnation that it is about to be given.
void resume_drain(ClusterState& state, NodeId node);

[[nodiscard]] bool has_replaced(const ClusterState& state, ClusterId other);
// The state of a new cluster that replaces that of `state`. `self` is its only member, and owns
// every partition.
[[nodiscard]] ClusterState forced_state(ClusterState state, ClusterId cluster, const Member& self);

}  // namespace rejoin
