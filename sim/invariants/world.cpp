#include "sim/invariants/world.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "model/check.hpp"
#include "model/node_map.hpp"

namespace rejoin::sim {

namespace {

void put(ShadowNode& node, ShadowNode::Place place, const std::optional<ShadowRecord>& record) {
  std::optional<ShadowRecord>& held = place.record();
  node.live_keys -= held && !held->deleted ? 1U : 0U;
  held = record;
  node.live_keys += held && !held->deleted ? 1U : 0U;
}

void change(ShadowNode& node, std::uint64_t seq, ShadowNode::Place place,
            const std::optional<ShadowRecord>& record) {
  if (seq > node.durable_seq) {
    ShadowNode::Change& last = node.changes.emplace_back();
    last.seq = seq;
    last.place = place;
    last.before = place.record();
    last.after = record;
    ++node.volatile_changes;
  }
  put(node, place, record);
}

auto first_volatile(ShadowNode& node) {
  return node.changes.end() - static_cast<std::ptrdiff_t>(node.volatile_changes);
}

std::vector<ShadowNode::Change> take_volatile(ShadowNode& node) {
  std::vector<ShadowNode::Change> out(first_volatile(node), node.changes.end());
  node.changes.resize(node.changes.size() - std::exchange(node.volatile_changes, 0));
  return out;
}

bool changes_cluster(const Fact& fact, const ShadowNode* node) {
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) return written->stored;
  // Upkeep that finds nothing to do goes on for ever.
  if (const auto* f = std::get_if<fact::RepairCompleted>(&fact))
    return f->claims || f->changed != 0;
  if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact))
    return node != nullptr && node->leader;
  return is_any<fact::BecameLeader, fact::LostLeadership, fact::LeadingShown, fact::MembersApplied,
                fact::MapApplied, fact::PartitionDropped, fact::RecordRemoved, fact::BecamePrimary,
                fact::OperationInvoked, fact::OperationReturned, fact::OperationAbandoned>(fact);
}

void count_copy(NodeSnapshot& snapshot, Copy copy) {
  if (copy != Copy::current) ++(copy == Copy::stale ? snapshot.stale_keys : snapshot.missing_keys);
}

}  // namespace

NodeState ShadowNode::state() const {
  if (starts == 0) return NodeState::unstarted;
  if (!up) return member ? NodeState::dead : NodeState::offline;
  if (!member) return NodeState::evicted;
  return repairing.empty() ? NodeState::alive : NodeState::syncing;
}

std::vector<ShadowNode::Place> ShadowNode::records_of(PartitionId partition) const {
  const std::vector<Place>* const all = records.find(partition.value);
  std::vector<Place> out = all == nullptr ? std::vector<Place>() : *all;
  std::erase_if(out, [](Place place) { return !place.record(); });
  // A node has a key once in a partition: no ties.
  std::sort(out.begin(), out.end(), [](Place a, Place b) { return a.of->key < b.of->key; });
  return out;
}

std::string_view role_of(const ShadowNode& node) {
  if (node.renewed) return "renewed";
  return node.starts > 1 ? "restarted" : "unbroken";
}

World::World(const ClusterShape& shape)
    : partitions_(shape.partitions),
      copies_(shape.copies),
      is_fixed_(shape.is_fixed),
      shows_stores_(!shape.is_fixed),
      keeps_changes_(shape.disks_may_lie),
      leading_(shape.leaders),
      forgets_after_(shape.forgets_after) {
  CHECK_THAT(shape.partitions >= 1);
  CHECK_THAT(shape.copies >= 1);
  for (std::uint32_t n = 1; n <= shape.nodes; ++n) shadow(NodeId(n));
  auto map = std::make_shared<PartitionMap>();
  map->owners.resize(shape.partitions);
  if (shape.is_fixed) {
    std::vector<NodeId> all;
    for (auto& [id, node] : nodes_) {
      node.member = true;
      all.push_back(id);
    }
    map->owners.assign(shape.partitions, shape.replicas.empty() ? all : shape.replicas);
  }
  set_map(std::move(map));
  if (!shape.preload.empty()) begin_preload(shape);
}

ShadowNode& World::shadow(NodeId node) {
  if (ShadowNode* const known = find_node(node)) return *known;
  if (node.value >= by_id_.size()) by_id_.resize(node.value + 1);
  ShadowNode& added = *(by_id_[node.value] = &nodes_[node]);
  added.node = node;
  return added;
}

const ShadowNode& World::node(NodeId node) const {
  const ShadowNode* const found = find_node(node);
  CHECK_THAT(found != nullptr);
  return *found;
}

ShadowKey* World::find_key(const Key& key) const {
  if (preloaded_ != nullptr) {
    const std::uint64_t index = preloaded_->keys.find(key);
    if (index != preloaded_->keys.count) {
      return preloaded_->shadow_at(static_cast<std::size_t>(index));
    }
  }
  const auto* const found = stored_.find(key);
  return found == nullptr ? nullptr : found->get();
}

ShadowKey& World::shadow(const Key& key) {
  if (ShadowKey* const known = find_key(key)) return *known;
  auto added = std::make_unique<ShadowKey>();
  added->key = key;
  added->partition = partition_of(key, partitions_);
  added->holders.reserve(copies_);
  const std::optional<std::uint32_t> index = preloaded_index(key);
  auto& place = index ? preloaded_->shadows[*index] : stored_[added->key];
  place = std::move(added);
  if (index) preloaded_->has_shadow[*index] = true;
  if (index) add_preloaded_write(*place, *index);
  return *place;
}

void World::absorb(MonotonicTime at, std::uint64_t /*event*/, const FactSource& source,
                   const Fact& fact) {
  ++order_;
  prepare(source, fact);
  ShadowNode* node = source.twin ? nullptr : find_node(source.node);
  if (node == nullptr && !source.twin && !source.node.is_none()) node = &shadow(source.node);
  if (changes_cluster(fact, node)) last_change_ = at;
  if (source.twin) {
    if (const auto* map = std::get_if<fact::MapApplied>(&fact)) absorb_map(*map);
    return;
  }
  if (node == nullptr) {
    absorb_client(at, fact);
    return;
  }
  if (!source.incarnation.is_none()) {
    if (node->incarnation != source.incarnation) node->renewed |= !node->incarnation.is_none();
    node->incarnation = source.incarnation;
  }
  if (Clusters::kInterests.contains(fact.index())) absorb_cluster(at, *node, fact);
  if (clusters_.is_foreign(node->node)) {
    if (!Clusters::kOfMachine.contains(fact.index()) && !Clusters::kOfStore.contains(fact.index()))
      return;
  } else if (Voters::kInterests.contains(fact.index())) {
    voters_.absorb(source, fact);
  }
  if (const auto* primary = std::get_if<fact::BecamePrimary>(&fact)) {
    auto& known = primaries_[primary->partition];
    known = std::max(known, {primary->epoch, source.node});
  }
  if (!is_any<fact::SyncRequested, fact::SyncCompleted, fact::GateOpened>(fact))
    absorb_node(at, *node, fact);
}

void World::absorb_node(MonotonicTime at, ShadowNode& node, const Fact& fact) {
  if (const auto* f = std::get_if<fact::RecordWritten>(&fact)) {
    absorb_record(node, *f);
  } else if (const auto* durable = std::get_if<fact::StoreDurable>(&fact)) {
    node.durable_seq = std::max(node.durable_seq, durable->up_to);
    if (node.volatile_changes != 0 && node.changes.back().seq <= node.durable_seq)
      node.volatile_changes = 0;
    while (node.volatile_changes != 0 && first_volatile(node)->seq <= node.durable_seq)
      --node.volatile_changes;
    if (!keeps_changes_) node.changes.erase(node.changes.begin(), first_volatile(node));
  } else if (const auto* applied = std::get_if<fact::EntryApplied>(&fact)) {
    if (applied->group == kClusterGroup) node.applied = std::max(node.applied, applied->index);
  } else if (std::holds_alternative<fact::ProcessStarted>(fact)) {
    node.up = true;
    ++node.starts;
    node.started = at;
  } else if (std::holds_alternative<fact::ProcessCrashed>(fact) ||
             std::holds_alternative<fact::ProcessHalted>(fact)) {
    crash(node);
  } else if (const auto* wiped = std::get_if<fact::DiskWiped>(&fact)) {
    wipe(node, *wiped);
  } else if (const auto* copied = std::get_if<fact::DiskBackedUp>(&fact)) {
    back_up(node, copied->name);
  } else if (const auto* restored = std::get_if<fact::DiskRestored>(&fact)) {
    restore(node, restored->name);
  } else if (const auto* recovered = std::get_if<fact::StoreRecovered>(&fact)) {
    recover(node, recovered->up_to);
  } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&fact)) {
    drop(node, *dropped);
  } else if (const auto* removed = std::get_if<fact::RecordRemoved>(&fact)) {
    const ShadowKey& key = shadow(removed->key);
    const auto holder = std::ranges::find(key.holders, &node, &ShadowKey::Holder::node);
    if (holder == key.holders.end()) return;
    ShadowNode::Place place{.of = &shadow(removed->key)};
    place.holder = static_cast<decltype(place.holder)>(holder - key.holders.begin());
    change(node, removed->seq, place, std::nullopt);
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
  } else if (const auto* shown = std::get_if<fact::LeadingShown>(&fact)) {
    if (shown->leads && leading_ != ClusterShape::Leaders::all) node.leader_term = Term(order_);
    if (shown->leads && leading_ == ClusterShape::Leaders::only_newest) {
      for (auto& [id, other] : nodes_) lead(other, false);
    }
    lead(node, shown->leads);
  } else if (const auto* members = std::get_if<fact::MembersApplied>(&fact)) {
    absorb_members(at, node, *members);
  } else if (const auto* map = std::get_if<fact::MapApplied>(&fact)) {
    absorb_map(*map);
  } else if (const auto* started = std::get_if<fact::RepairStarted>(&fact)) {
    if (started->claims) node.repairing.insert(started->partition);
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    node.repairing.erase(completed->partition);
  } else if (const auto* failed = std::get_if<fact::RepairFailed>(&fact)) {
    node.repairing.erase(failed->partition);
  }
}

NodeId World::primary_of(const Key& key) const {
  const auto known = primaries_.find(rejoin::partition_of(key, partitions_));
  return known == primaries_.end() ? NodeId{} : known->second.second;
}

void World::absorb_client(MonotonicTime at, const Fact& fact) {
  if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    invoke(at, invoked->operation);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    close(returned->operation.id);
    returns_.push_back({.at = at, .order = order_, .client = returned->operation.id.client});
    if (returned->operation.result == ResultKind::ok) acknowledge(at, returned->operation);
    if (forgets_after_) forget_before(at - *forgets_after_, returned->operation);
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    close(abandoned->operation.id);
  }
}

// ---- Stores ----------------------------------------------------------------------------------

void World::absorb_record(ShadowNode& node, const fact::RecordWritten& written) {
  if (!written.stored) return;
  if (!std::exchange(shows_stores_, true)) ++view_;
  ShadowKey& key = shadow(written.key);
  ShadowNode::Place place{.of = &key};
  for (const ShadowKey::Holder& holder : key.holders) {
    if (holder.node == &node && holder.partition == written.partition) break;
    ++place.holder;
  }
  if (place.holder == key.holders.size()) {
    key.holders.push_back({.node = &node, .partition = written.partition, .record = {}});
    node.records[written.partition.value].push_back(place);
  }
  change(node, written.seq, place,
         ShadowRecord{.origin = written.origin,
                      .deleted = written.deleted || written.erased,
                      .erased = written.erased,
                      .seq = written.seq,
                      .others = written.others});
}

void World::drop(ShadowNode& node, const fact::PartitionDropped& dropped) {
  for (const ShadowNode::Place place : node.records_of(dropped.partition)) {
    std::optional<ShadowRecord> left = place.record();
    // It knew of a delete; if an older value comes back now, that is a resurrection.
    left->erased = true;
    if (!left->deleted) left.reset();
    change(node, dropped.seq, place, left);
  }
}

void World::crash(ShadowNode& node) {
  node.up = false;
  lead(node, false);
  node.applied = LogIndex();
  node.repairing.clear();
  // A second crash before the disk was read leaves the tail as uncertain as it was.
  if (node.volatile_changes == 0) return;
  node.torn = take_volatile(node);
  for (auto at = node.torn.rbegin(); at != node.torn.rend(); ++at) put(node, at->place, at->before);
}

void World::wipe(ShadowNode& node, const fact::DiskWiped& wiped) {
  node.renewed = true;
  if (wiped.part == "consensus") return;
  node.records.for_each([&node](std::uint64_t, const std::vector<ShadowNode::Place>& places) {
    for (const ShadowNode::Place place : places) put(node, place, std::nullopt);
  });
  // Each file is gone or not: how far its data goes the node says when it has read its disk.
  if (wiped.part == "half") {
    node.torn.insert(node.torn.begin(), node.changes.begin(), first_volatile(node));
  } else {
    node.torn.clear();
  }
  node.changes.clear();
  node.volatile_changes = 0;
  node.durable_seq = 0;
}

void World::back_up(ShadowNode& node, const std::string& name) {
  Backup backup{.name = name,
                .node = node.node,
                .cluster = clusters_.of(node.node),
                .durable_seq = node.durable_seq,
                .changes = {node.changes.begin(), first_volatile(node)},
                .torn = node.torn};
  node.records.for_each([&backup](std::uint64_t, const std::vector<ShadowNode::Place>& places) {
    for (const ShadowNode::Place place : places) {
      backup.records.push_back({.place = place, .before = {}, .after = place.record()});
    }
  });
  // As in a crash.
  if (node.volatile_changes != 0) backup.torn.assign(first_volatile(node), node.changes.end());
  for (std::size_t i = node.volatile_changes; i-- > 0;) {
    backup.records.push_back(
        {.place = backup.torn[i].place, .before = {}, .after = backup.torn[i].before});
  }
  backups_.push_back(std::move(backup));
}

// How far the copy goes exactly, the node says when it has read it (StoreRecovered).
void World::restore(ShadowNode& node, const std::string& name) {
  wipe(node, {.part = "all"});
  for (const Backup& backup : backups_) {
    if (backup.node != node.node || backup.name != name) continue;
    for (const ShadowNode::Change& each : backup.records) put(node, each.place, each.after);
    node.changes.assign(backup.changes.begin(), backup.changes.end());
    node.torn = backup.torn;
    node.durable_seq = backup.durable_seq;
    clusters_.assign(node.node, backup.cluster);
  }
}

void World::recover(ShadowNode& node, std::uint64_t up_to) {
  const std::vector<ShadowNode::Change> since_start = take_volatile(node);
  for (; !node.changes.empty() && node.changes.back().seq > up_to; node.changes.pop_back()) {
    put(node, node.changes.back().place, node.changes.back().before);
  }
  for (ShadowNode::Change& torn : std::exchange(node.torn, {})) {
    if (torn.seq > up_to) break;
    put(node, torn.place, torn.after);
    node.changes.push_back(std::move(torn));
  }
  node.changes.insert(node.changes.end(), since_start.begin(), since_start.end());
  node.volatile_changes = since_start.size();
  node.durable_seq = up_to;
}

PartitionId World::partition_of_key(const Key& key) const {
  const ShadowKey* const known = find_key(key);
  return known != nullptr ? known->partition : partition_of(key, partitions_);
}

const ShadowRecord* World::remembered(NodeId id, const Key& key) const {
  const ShadowNode* const node = find_node(id);
  const ShadowKey* const known = find_key(key);
  return node == nullptr || known == nullptr ? nullptr : known->remembered_by(*node);
}

const ShadowRecord* World::stored(NodeId node, const Key& key) const {
  const ShadowRecord* record = remembered(node, key);
  return record == nullptr || record->erased ? nullptr : record;
}

// ---- Membership ------------------------------------------------------------------------------

void World::absorb_cluster(MonotonicTime at, ShadowNode& node, const Fact& fact) {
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
  auto map = std::make_shared<PartitionMap>();
  map->owners.resize(partitions_);
  set_map(std::move(map));
  ++view_;
}

void World::set_map(std::shared_ptr<const PartitionMap> map) {
  map_ = std::move(map);
  has_ownerless_ = std::ranges::any_of(map_->owners, [](const auto& its) { return its.empty(); });
}

void World::absorb_map(const fact::MapApplied& applied) {
  if (applied.map == nullptr || applied.map->epoch <= map_->epoch) return;
  if (applied.map->partition_count() != partitions_) return;
  set_map(applied.map);
  ++view_;
}

void World::absorb_members(MonotonicTime at, const ShadowNode& node,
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
    if (!was_there) shadow(member.node).member_since = at;
  }
  members_ = applied.members;
  for (auto& [id, each] : nodes_) each.member = false;
  for (const fact::MemberInfo& member : members_) {
    shadow(member.node).member = !clusters_.is_foreign(member.node);
  }
}

std::vector<NodeId> World::live_owners(PartitionId partition) const {
  std::vector<NodeId> live;
  if (!shows_stores_) return live;
  live.reserve(map_->owners_of(partition).size());
  for (const NodeId owner : map_->owners_of(partition)) {
    const ShadowNode* const node = find_node(owner);
    if (node != nullptr && node->up && node->member) live.push_back(owner);
  }
  return live;
}

void World::lead(ShadowNode& node, bool leads) {
  node.leader = leads;
  leaders_.erase(node.node);
  if (leads) leaders_.insert(node.node);
}

NodeId World::leader() const {
  const ShadowNode* best = nullptr;
  for (const NodeId id : leaders_) {
    if (best == nullptr || node(id).leader_term > best->leader_term) best = &node(id);
  }
  return best == nullptr ? NodeId() : best->node;
}

// ---- Tables ----------------------------------------------------------------------------------

Copy World::copy_of(NodeId node, const Key& key) const {
  const KeyHistory* const history = history_of(key);
  return history == nullptr ? Copy::current : copy_of(node, *history);
}

Copy World::copy_of(NodeId node, const KeyHistory& history) const {
  const Copy copy = copy_of_owner(node, history);
  return copy != Copy::current && map_->owns(node, history.partition) ? copy : Copy::current;
}

REJOIN_INLINE inline Copy World::copy_of_owner(NodeId id, const KeyHistory& history) const {
  const ShadowNode* const node = find_node(id);
  if (node == nullptr || !node->up || !node->member || history.newest.empty()) return Copy::current;
  const ShadowRecord* record = history.stored->remembered_by(*node);
  if (record != nullptr && record->erased) record = nullptr;
  // The rule: nothing is newer than what was written last.
  if (record != nullptr && record->origin == history.writes.back().id) return Copy::current;
  return copy_of(record, history);
}

Copy World::copy_of(const ShadowRecord* record, const KeyHistory& history) const {
  if (!shows_stores_) return Copy::current;
  const std::vector<RequestId> held =
      record == nullptr ? std::vector<RequestId>() : record->origins();
  if (missed(history, held, history.newest) == nullptr) return Copy::current;
  return record != nullptr && !record->deleted ? Copy::stale : Copy::missing;
}

NodeSnapshot World::without_copies(const ShadowNode& of) const {
  // Two who lead in one term are two leaders. Real programs have no terms, only an order.
  const bool leads = of.leader && (leading_ != ClusterShape::Leaders::all ||
                                   of.leader_term == node(leader()).leader_term);
  return {.node = of.node, .state = of.state(), .leader = leads, .keys = of.live_keys};
}

NodeSnapshot World::snapshot(NodeId id, MonotonicTime /*now*/) const {
  NodeSnapshot out = without_copies(node(id));
  for (const KeyHistory* history : histories_) count_copy(out, copy_of(id, *history));
  return out;
}

std::vector<NodeSnapshot> World::snapshots() const {
  std::vector<NodeSnapshot> out;
  out.reserve(nodes_.size());
  for (const auto& [id, node] : nodes_) out.push_back(without_copies(node));
  for (const KeyHistory* history : histories_) {
    for (const NodeId owner : map_->owners_of(history->partition)) {
      const Copy copy = copy_of_owner(owner, *history);
      if (copy != Copy::current) count_copy(*place_of(out, &NodeSnapshot::node, owner), copy);
    }
  }
  return out;
}

}  // namespace rejoin::sim
