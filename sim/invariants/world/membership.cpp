#include "sim/invariants/world/membership.hpp"

#include <algorithm>
#include <variant>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim {

namespace {

// Whether the newest members and map outlast a restore: a running node has applied them, or the
// cluster cannot go on without a member that is down and has kept its disk.
bool outlasts_restore(const ShadowMembership& cluster, LogIndex members_index) {
  std::size_t awaited = 0;
  for (const auto& [id, node] : cluster.nodes()) {
    if (!node.member || node.map == nullptr) continue;
    if (node.up && node.applied >= members_index && node.map->epoch >= cluster.map().epoch)
      return true;
    awaited += node.up ? 0 : 1;
  }
  return 2 * awaited >= cluster.members().size();
}

}  // namespace

ShadowMembership::ShadowMembership(const ClusterShape& shape)
    : partitions_(shape.partitions), leading_(shape.leaders) {
  CHECK_THAT(shape.partitions >= 1);
  CHECK_THAT(shape.copies >= 1);
  for (std::uint32_t n = 1; n <= shape.nodes; ++n) add_node(NodeId(n));
  auto map = std::make_shared<PartitionMap>();
  map->owners.resize(shape.partitions);
  if (!shape.system.reports_members) {
    std::vector<NodeId> all;
    for (auto& [id, node] : nodes_) {
      node.member = true;
      all.push_back(id);
    }
    map->owners.assign(shape.partitions, shape.replicas.empty() ? all : shape.replicas);
  }
  set_map(std::move(map));
}

ShadowNode& ShadowMembership::add_node(NodeId node) {
  if (ShadowNode* const known = find_node(node)) return *known;
  if (node.value >= by_id_.size()) by_id_.resize(node.value + 1);
  ShadowNode& added = *(by_id_[node.value] = &nodes_[node]);
  added.node = node;
  return added;
}

const ShadowNode& ShadowMembership::node(NodeId node) const {
  const ShadowNode* const found = find_node(node);
  CHECK_THAT(found != nullptr);
  return *found;
}

bool ShadowMembership::absorb_identity(MonotonicTime at, ShadowNode& node, const FactSource& source,
                                       const Fact& fact) {
  if (!source.incarnation.is_none()) {
    if (node.incarnation != source.incarnation) node.renewed |= !node.incarnation.is_none();
    node.incarnation = source.incarnation;
  }
  if (Clusters::kInterests.contains(fact.index())) absorb_cluster(at, node, fact);
  if (clusters_.is_foreign(node.node)) {
    return Clusters::kOfMachine.contains(fact.index()) || Clusters::kOfStore.contains(fact.index());
  }
  if (Voters::kInterests.contains(fact.index())) voters_.absorb(source, fact);
  if (!std::holds_alternative<fact::DiskRestored>(fact)) return true;
  node.map = nullptr;
  if (outlasts_restore(*this, members_index_)) return true;
  // Indexes and epochs go back with the log, so whatever the nodes apply next is the newest.
  members_index_ = LogIndex();
  auto map = std::make_shared<PartitionMap>(*map_);
  map->epoch = Epoch();
  set_map(std::move(map));
  for (auto& [partition, primary] : primaries_) {
    if (!is_led(partition)) primary.first = 0;
  }
  for (auto& [partition, leadership] : leaderships_) leadership.version = 0;
  return true;
}

void ShadowMembership::absorb_role(MonotonicTime at, std::uint64_t order, ShadowNode& node,
                                   const Fact& fact) {
  if (const auto* applied = std::get_if<fact::EntryApplied>(&fact)) {
    if (applied->group == kClusterGroup) node.applied = std::max(node.applied, applied->index);
  } else if (std::holds_alternative<fact::ProcessStarted>(fact)) {
    node.up = true;
    ++node.starts;
    node.started = at;
  } else if (std::holds_alternative<fact::ProcessCrashed>(fact) ||
             std::holds_alternative<fact::ProcessHalted>(fact)) {
    node.up = false;
    lead(node, false);
    node.applied = LogIndex();
    node.repairing.clear();
    node.fenced.clear();
    algo::erase_if(led_, [&node](const auto& each) { return each.second.node == node.node; });
  } else if (const auto* primary = std::get_if<fact::BecamePrimary>(&fact)) {
    auto& known = primaries_[primary->partition];
    known = std::max(known, {primary->epoch, node.node});
    if (known.second == node.node) led_[primary->partition] = {node.node, order};
  } else if (const auto* changed = std::get_if<fact::InSyncChanged>(&fact)) {
    fact::InSyncChanged& known = leaderships_[changed->partition];
    if (changed->version >= known.version) known = *changed;
    // A primary steps down when it learns of a successor, even of one that never takes over.
    const auto led = led_.find(changed->partition);
    if (led != led_.end() && led->second.node == node.node && changed->primary != node.node)
      led_.erase(led);
  } else if (const auto* log = std::get_if<fact::LogRecovered>(&fact)) {
    if (log->group == kClusterGroup) node.applied = std::max(node.applied, log->snapshot);
  } else if (const auto* snapshot = std::get_if<fact::SnapshotInstalled>(&fact)) {
    if (snapshot->group == kClusterGroup) node.applied = std::max(node.applied, snapshot->index);
  } else if (const auto* leads = std::get_if<fact::BecameLeader>(&fact)) {
    if (leads->group == kClusterGroup) {
      lead(node, true);
      node.leader_term = leads->term;
    }
  } else if (const auto* lost = std::get_if<fact::LostLeadership>(&fact)) {
    if (lost->group == kClusterGroup) lead(node, false);
    algo::erase_if(led_, [&](const auto& each) {
      return each.second.node == node.node && group_of_partition(each.first) == lost->group;
    });
  } else if (const auto* shown = std::get_if<fact::LeadingShown>(&fact)) {
    if (shown->leads && leading_ != ClusterShape::Leaders::all) node.leader_term = Term(order);
    if (shown->leads && leading_ == ClusterShape::Leaders::only_newest) {
      for (auto& [id, other] : nodes_) lead(other, false);
    }
    lead(node, shown->leads);
  } else if (const auto* members = std::get_if<fact::MembersApplied>(&fact)) {
    absorb_members(at, node, *members);
  } else if (const auto* map = std::get_if<fact::MapApplied>(&fact)) {
    node.map = map->map;
    absorb_map(*map);
  } else if (const auto* started = std::get_if<fact::RepairStarted>(&fact)) {
    if (started->claims) node.repairing.insert(started->partition);
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    node.repairing.erase(completed->partition);
  } else if (const auto* failed = std::get_if<fact::RepairFailed>(&fact)) {
    node.repairing.erase(failed->partition);
  } else if (const auto* closed = std::get_if<fact::GateClosed>(&fact)) {
    node.fenced.insert(closed->partition);
  } else if (const auto* opened = std::get_if<fact::GateOpened>(&fact)) {
    node.fenced.erase(opened->partition);
  }
}

NodeId ShadowMembership::primary_of(PartitionId partition) const {
  const auto known = primaries_.find(partition);
  return known == primaries_.end() ? NodeId{} : known->second.second;
}

const fact::InSyncChanged* ShadowMembership::leadership_of(PartitionId partition) const {
  const auto known = leaderships_.find(partition);
  return known == leaderships_.end() ? nullptr : &known->second;
}

void ShadowMembership::absorb_cluster(MonotonicTime at, ShadowNode& node, const Fact& fact) {
  const std::uint32_t successions = clusters_.successions();
  clusters_.absorb(at, node.node, fact);
  if (clusters_.is_foreign(node.node) && std::exchange(node.member, false)) ++view_;
  if (clusters_.successions() == successions) return;
  // The new cluster's log and epochs cannot be compared with those of the old one.
  for (auto& [id, each] : nodes_) {
    lead(each, false);
    each.member = false;
    each.applied = LogIndex();
    each.repairing.clear();
  }
  members_.clear();
  members_index_ = LogIndex();
  voters_ = Voters();
  primaries_.clear();
  led_.clear();
  leaderships_.clear();
  auto map = std::make_shared<PartitionMap>();
  map->owners.resize(partitions_);
  set_map(std::move(map));
  ++view_;
}

void ShadowMembership::set_map(std::shared_ptr<const PartitionMap> map) {
  map_ = std::move(map);
  has_ownerless_ = algo::any_of(map_->owners, [](const auto& its) { return its.empty(); });
}

void ShadowMembership::absorb_map(const fact::MapApplied& applied) {
  if (applied.map == nullptr || applied.map->epoch <= map_->epoch) return;
  if (applied.map->partition_count() != partitions_) return;
  set_map(applied.map);
  ++view_;
}

void ShadowMembership::absorb_members(MonotonicTime at, const ShadowNode& node,
                                      const fact::MembersApplied& applied) {
  // A node that replays its log applies lists that are history elsewhere.
  if (node.applied < members_index_) return;
  members_index_ = node.applied;
  if (applied.members == members_) return;
  ++view_;
  auto known = members_.begin();  // both lists are ordered by node
  for (const fact::MemberInfo& member : applied.members) {
    known = std::find_if(known, members_.end(),
                         [&](const fact::MemberInfo& each) { return each.node >= member.node; });
    const bool was_there = known != members_.end() && known->node == member.node &&
                           known->incarnation == member.incarnation;
    if (!was_there) add_node(member.node).member_since = at;
  }
  members_ = applied.members;
  for (auto& [id, each] : nodes_) each.member = false;
  for (const fact::MemberInfo& member : members_) {
    add_node(member.node).member = !clusters_.is_foreign(member.node);
  }
}

void ShadowMembership::lead(ShadowNode& node, bool leads) {
  node.leader = leads;
  leaders_.erase(node.node);
  if (leads) leaders_.insert(node.node);
}

NodeId ShadowMembership::leader() const {
  const ShadowNode* best = nullptr;
  for (const NodeId id : leaders_) {
    if (best == nullptr || node(id).leader_term > best->leader_term) best = &node(id);
  }
  return best == nullptr ? NodeId() : best->node;
}

NodeSnapshot ShadowMembership::without_copies(const ShadowNode& of) const {
  // Two who lead in one term are two leaders. Real programs have no terms, only an order.
  const bool leads = of.leader && (leading_ != ClusterShape::Leaders::all ||
                                   of.leader_term == node(leader()).leader_term);
  return {.node = of.node, .state = of.state(), .leader = leads, .keys = of.live_keys};
}

}  // namespace rejoin::sim
