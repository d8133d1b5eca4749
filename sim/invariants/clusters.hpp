// Clusters: which cluster each node belongs to, in a run that may found more than one.
//
// The checkers follow one cluster. That is the first, until an operator replaces it by force, or a
// node founds another when no other node belongs to it any more.
//
// Invariants:
// 1. A node belongs to the cluster that it last named, until its identity is wiped or restored.
// 2. A node that has named none is not foreign. So nothing is while there is only one cluster.
#pragma once

#include <cstdint>
#include <vector>

#include "model/facts.hpp"

namespace rejoin::sim {

class Clusters {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::ClusterFounded, fact::Logged, fact::DiskWiped, fact::BecameLeader,
               fact::LostLeadership, fact::ProcessCrashed, fact::ProcessHalted>();
  // Facts whose meaning does not depend on the cluster of their node.
  static constexpr FactSet kOfMachine =
      fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
               fact::DiskBackedUp, fact::DiskRestored, fact::SyncRequested, fact::SyncCompleted,
               fact::ClusterFounded>();
  static constexpr FactSet kOfStore =
      fact_set<fact::RecordWritten, fact::RecordRemoved, fact::PartitionDropped, fact::StoreDurable,
               fact::StoreRecovered>();

  struct Birth {
    ClusterId cluster;
    NodeId founder;
    MonotonicTime at{};
    bool is_forced = false;
  };

  // Takes the facts of kInterests that nodes publish.
  void absorb(MonotonicTime at, NodeId node, const Fact& fact);
  void assign(NodeId node, ClusterId cluster) { state_of(node).cluster = cluster; }

  // None if it has named none.
  [[nodiscard]] ClusterId of(NodeId node) const {
    return node.value < nodes_.size() ? nodes_[node.value].cluster : ClusterId{};
  }
  // It belongs to another cluster than the one that the checkers follow.
  [[nodiscard]] bool is_foreign(NodeId node) const {
    return !of(node).is_none() && of(node) != followed_;
  }
  // Its own cluster, as far as it knows itself.
  [[nodiscard]] bool leads(NodeId node) const {
    return node.value < nodes_.size() && nodes_[node.value].leads;
  }
  // Null for the first cluster.
  [[nodiscard]] const Birth* birth_of(ClusterId cluster) const;
  // How often the checkers have turned to another cluster.
  [[nodiscard]] std::uint32_t successions() const { return successions_; }

 private:
  struct NodeState {
    ClusterId cluster{};
    bool leads = false;
  };
  NodeState& state_of(NodeId node);

  std::vector<NodeState> nodes_;  // by id
  std::vector<Birth> births_;
  ClusterId followed_;
  std::uint32_t successions_ = 0;
};

}  // namespace rejoin::sim
