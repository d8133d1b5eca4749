#include "sim/invariants/clusters.hpp"

#include "model/algo.hpp"

namespace rejoin::sim {

void Clusters::absorb(MonotonicTime at, NodeId node, const Fact& fact) {
  if (is_any<fact::Logged>(fact)) {
    const auto* const known = logged_as<logged::ClusterKnown>(fact);
    if (known == nullptr || known->cluster.is_none()) return;
    if (followed_.is_none()) followed_ = known->cluster;
    assign(node, known->cluster);
  } else if (const auto* founded = std::get_if<fact::ClusterFounded>(&fact)) {
    births_.push_back({founded->cluster, node, at, founded->is_forced});
    assign(node, founded->cluster);
    const bool is_extinct =
        followed_.is_none() || algo::count(nodes_, followed_, &NodeState::cluster) == 0;
    if (!founded->is_forced && !is_extinct) return;
    followed_ = founded->cluster;
    ++successions_;
  } else if (const auto* wiped = std::get_if<fact::DiskWiped>(&fact)) {
    if (wiped->part == "all" || wiped->part == "consensus") assign(node, {});
  } else if (const auto* elected = std::get_if<fact::BecameLeader>(&fact)) {
    if (elected->group == kClusterGroup) state_of(node).leads = true;
  } else {
    const auto* const lost = std::get_if<fact::LostLeadership>(&fact);
    if (lost == nullptr || lost->group == kClusterGroup) state_of(node).leads = false;
  }
}

const Clusters::Birth* Clusters::birth_of(ClusterId cluster) const {
  const auto at = algo::find(births_, cluster, &Birth::cluster);
  return at == births_.end() ? nullptr : &*at;
}

Clusters::NodeState& Clusters::state_of(NodeId node) {
  if (node.value >= nodes_.size()) nodes_.resize(node.value + 1);
  return nodes_[node.value];
}

}  // namespace rejoin::sim
