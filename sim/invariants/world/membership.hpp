// The nodes of a run: which are up, which are members, who leads, and who owns each partition.
//
// Invariants:
// 1. Membership is that of the member list applied at the highest log index, on whichever node.
// 2. Members, maps and leaders are those of one cluster (clusters.hpp). A node of another cluster
//    is not a member.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/clusters.hpp"
#include "sim/invariants/voters.hpp"
#include "sim/invariants/world/shadow.hpp"

namespace rejoin::sim {

class ShadowMembership {
 public:
  [[nodiscard]] const ShadowNode& node(NodeId node) const;
  [[nodiscard]] const TreeMap<NodeId, ShadowNode>& nodes() const { return nodes_; }
  // The newest map that any node applied; never null (epoch 0, no owners, before the first).
  [[nodiscard]] const PartitionMap& map() const { return *map_; }
  [[nodiscard]] const std::vector<fact::MemberInfo>& members() const { return members_; }
  // A node that has applied the log up to here knows that list.
  [[nodiscard]] LogIndex members_index() const { return members_index_; }
  [[nodiscard]] std::uint32_t partition_count() const { return partitions_; }
  // Of the newest epoch, even if it is down. None if the key has never had one.
  [[nodiscard]] NodeId primary_of(const Key& key) const {
    return primary_of(rejoin::partition_of(key, partitions_));
  }
  // Whether that primary has neither stopped nor stepped down since it took over.
  [[nodiscard]] bool is_led(PartitionId partition) const { return led_.contains(partition); }
  // World::order, when that primary took over.
  [[nodiscard]] std::uint64_t led_since(PartitionId partition) const {
    return led_.at(partition).since;
  }
  [[nodiscard]] NodeId primary_of(PartitionId partition) const;
  // The newest that any node has applied. Null without in-sync sets.
  [[nodiscard]] const fact::InSyncChanged* leadership_of(PartitionId partition) const;
  // Whether partitions have leaders.
  [[nodiscard]] bool has_primaries() const { return !primaries_.empty(); }
  // The node that leads the cluster group in the highest term; none when no node does.
  [[nodiscard]] NodeId leader() const;
  [[nodiscard]] const Voters& voters() const { return voters_; }
  [[nodiscard]] const Clusters& clusters() const { return clusters_; }

 protected:
  explicit ShadowMembership(const ClusterShape& shape);

  [[nodiscard]] ShadowNode* find_node(NodeId node) const {
    return node.value < by_id_.size() ? by_id_[node.value] : nullptr;
  }
  ShadowNode& add_node(NodeId node);
  // Returns false if the fact concerns only another cluster.
  bool absorb_identity(MonotonicTime at, ShadowNode& node, const FactSource& source,
                       const Fact& fact);
  // `order` is the position of the fact among all facts.
  void absorb_role(MonotonicTime at, std::uint64_t order, ShadowNode& node, const Fact& fact);
  void absorb_map(const fact::MapApplied& applied);
  void lose_voter(NodeId node) { voters_.lose(node); }
  void assign_cluster(NodeId node, ClusterId cluster) { clusters_.assign(node, cluster); }
  [[nodiscard]] NodeSnapshot without_copies(const ShadowNode& node) const;
  [[nodiscard]] bool has_ownerless_partition() const { return has_ownerless_; }
  [[nodiscard]] std::uint64_t ownership_changes() const { return view_; }

 private:
  void lead(ShadowNode& node, bool leads);
  void set_map(std::shared_ptr<const PartitionMap> map);
  void absorb_members(MonotonicTime at, const ShadowNode& node,
                      const fact::MembersApplied& applied);
  void absorb_cluster(MonotonicTime at, ShadowNode& node, const Fact& fact);

  std::uint32_t partitions_;
  ClusterShape::Leaders leading_;
  TreeMap<PartitionId, std::pair<std::uint64_t, NodeId>> primaries_;  // with their epochs
  struct Tenure {
    NodeId node;
    std::uint64_t since = 0;
  };
  TreeMap<PartitionId, Tenure> led_;
  TreeMap<PartitionId, fact::InSyncChanged> leaderships_;
  TreeMap<NodeId, ShadowNode> nodes_;
  std::vector<ShadowNode*> by_id_;
  TreeSet<NodeId> leaders_;  // as far as they know themselves
  std::shared_ptr<const PartitionMap> map_;
  bool has_ownerless_ = false;  // some partition of map_
  std::vector<fact::MemberInfo> members_;
  LogIndex members_index_;
  Voters voters_;
  Clusters clusters_;
  std::uint64_t view_ = 0;
};

}  // namespace rejoin::sim
