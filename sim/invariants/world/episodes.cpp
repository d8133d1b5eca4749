#include "sim/invariants/world/episodes.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/operator.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

namespace {

bool is_promotion(const Setback& setback) {
  return setback.kind == Setback::Kind::promotion;
}

bool is_being_copied(const World& world, PartitionId partition) {
  return algo::any_of(world.map().owners_of(partition), [&](NodeId owner) {
    return world.node(owner).repairing.contains(partition);
  });
}

bool is_unaware_former_owner(const World& world, const ShadowNode& node, PartitionId partition) {
  return node.up && node.map != nullptr && node.map->owns(node.node, partition) &&
         !world.map().takes_writes(node.node, partition);
}

// Former owners that have not heard of the newest map may still acknowledge writes on their own.
bool has_former_quorum(const World& world, const Episode& episode, PartitionId partition) {
  TreeSet<NodeId> former;
  for (const Setback& each : episode.setbacks) {
    if (is_unaware_former_owner(world, world.node(each.node), partition)) former.insert(each.node);
  }
  return former.size() > world.copies_wanted() / 2;
}

// A node that restarts acts on its old map until it has caught up. Returns the former owners that
// thereby form a write quorum again. A staged move fences them, unless an operator removed them.
std::vector<NodeId> revived_quorum(const World& world, NodeId id, PartitionId partition) {
  const auto is_unfenced = [&](const ShadowNode& node) {
    const bool is_removed = world.ledger().is_gone(node.node) && !world.ledger().drains(node.node);
    return is_unaware_former_owner(world, node, partition) &&
           (is_removed || world.map().changed.empty());
  };
  std::vector<NodeId> former;
  if (!is_unfenced(world.node(id))) return former;
  for (const NodeId owner : world.node(id).map->owners_of(partition)) {
    if (is_unfenced(world.node(owner))) former.push_back(owner);
  }
  if (former.size() <= world.copies_wanted() / 2) former.clear();
  return former;
}

bool disks_agree(const World& world, PartitionId partition) {
  const std::vector<NodeId>& owners = world.map().owners_of(partition);
  const auto is_everywhere = [&](ShadowNode::Place place) {
    const auto& record = place.record();
    return !record || record->erased || algo::all_of(owners, [&](NodeId owner) {
      const ShadowRecord* const other = place.of->remembered_by(world.node(owner));
      return other == nullptr ? record->deleted
                              : std::ranges::is_permutation(record->origins(), other->origins());
    });
  };
  return algo::all_of(owners, [&](NodeId owner) {
    const ShadowNode& node = world.node(owner);
    const auto* const places = node.records.find(partition.value);
    return node.volatile_changes == 0 &&
           (places == nullptr || algo::all_of(*places, is_everywhere));
  });
}

}  // namespace

void Episodes::absorb(const World& world, FactTime now, NodeId node, const Fact& fact) {
  using Kind = Setback::Kind;
  const auto on_repaired = [&](PartitionId partition) {
    if (!open_.contains(partition)) return;
    all_.at(partition).back().repaired.insert(node);
    end_if_repaired(world, now.at, partition);
  };
  if (const auto* harmed = std::get_if<fact::DiskHarmed>(&fact)) {
    absorb_harm(world, now, node, harmed->kind);
  } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
    const auto* const halted = std::get_if<fact::ProcessHalted>(&fact);
    if (halted != nullptr && halted->code == HaltCode::corrupt)
      absorb_rejection(node, world.node(node).started);
    // A node that has handed over its data and left is not coming back with less of it.
    if (halted == nullptr || halted->code != HaltCode::departed || !world.ledger().drains(node))
      add(world, {Kind::crash, node, now});
  } else if (is_any<fact::ProcessStarted>(fact)) {
    starting_.insert(node);
    if (damaged_.erase(node) != 0) add(world, {Kind::disk_lied, node, now});
  } else if (is_any<fact::StoreRecovered>(fact)) {
    starting_.erase(node);
  } else if (is_any<fact::DiskWiped, fact::DiskRestored>(fact)) {
    if (!world.ledger().was_harmed(node, {}, now.at)) damaged_.erase(node);
    add(world, {Kind::disk_lost, node, now});
    if (is_any<fact::DiskRestored>(fact)) add(world, {Kind::rollback, node, now});
  } else if (const auto* removed = std::get_if<fact::MemberRemoved>(&fact)) {
    // A node that replays its log repeats old removals.
    if (removed->on_leader && world.ledger().has_faults() && !world.ledger().drains(removed->node))
      add(world, {Kind::eviction, removed->node, now});
  } else if (const auto* fault = std::get_if<fact::FaultInjected>(&fact)) {
    for (const NodeId target : fault->nodes) {
      if (fault->traits.promotes) add(world, promotions_[target] = {Kind::promotion, target, now});
      if (fault->traits.founds_cluster) add(world, {Kind::rollback, target, now});
    }
  } else if (const auto* opened = std::get_if<fact::GateOpened>(&fact)) {
    if (opened->claims_repaired) on_repaired(opened->partition);
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    if (completed->claims) on_repaired(completed->partition);
    end_if_agreed(world, now.at, completed->partition);
  } else if (const auto* changed = std::get_if<fact::InSyncChanged>(&fact)) {
    end_if_repaired(world, now.at, changed->partition);
  } else if (std::exchange(epoch_, world.map().epoch) != world.map().epoch) {
    if (const auto* applied = std::get_if<fact::MapApplied>(&fact))
      absorb_map(world, now, *applied);
    // An order also applies to the partitions that its node gains before it expires.
    for (const auto& [target, promotion] : promotions_) {
      if (now.at <= promotion.when.at + kPromotionTimeout) add(world, promotion);
    }
    for (auto next = open_.begin(); next != open_.end();) end_if_repaired(world, now.at, *next++);
  } else if (is_any<fact::MapApplied>(fact) && !world.has_primaries()) {
    for (PartitionId p(0); p.value < world.partition_count(); p = p.next()) {
      for (const NodeId former : revived_quorum(world, node, p))
        add(world, p, {Kind::eviction, former, now});
    }
  }
  if (!is_any<fact::ProcessCrashed, fact::ProcessHalted, fact::MapApplied>(fact)) return;
  // The episode may have waited only for this former owner.
  for (auto next = open_.begin(); next != open_.end();) {
    const PartitionId partition = *next++;
    if (!world.map().takes_writes(node, partition) &&
        algo::count(all_.at(partition).back().setbacks, node, &Setback::node) != 0)
      end_if_repaired(world, now.at, partition);
  }
}

// Immediate rebalancing can leave a write only on former owners, which a new owner no longer asks
// once it has restarted.
void Episodes::absorb_map(const World& world, FactTime now, const fact::MapApplied& applied) {
  const std::shared_ptr<const PartitionMap> before = std::exchange(map_, applied.map);
  if (before == nullptr || !map_->changed.empty()) return;
  const std::size_t partitions = std::min(before->partition_count(), map_->partition_count());
  for (PartitionId p(0); p.value < partitions; p = p.next()) {
    std::vector<NodeId> former = before->owners_of(p);
    algo::erase_if(former, [&](NodeId node) { return map_->owns(node, p); });
    if (former.size() <= world.copies_wanted() / 2) continue;
    for (const NodeId node : former) add(world, p, {Setback::Kind::eviction, node, now});
    for (const NodeId node : map_->owners_of(p)) {
      if (!before->owns(node, p)) all_.at(p).back().repaired.erase(node);
    }
  }
}

// The writes that a twin acknowledges are on a disk that its node never sees.
void Episodes::absorb_twin(const World& world, FactTime now, NodeId node, const Fact& fact) {
  const Setback::Kind kind = world.has_primaries() ? Setback::Kind::twin : Setback::Kind::disk_lost;
  const auto* const written = std::get_if<fact::RecordWritten>(&fact);
  if (written != nullptr && written->stored) add(world, written->partition, {kind, node, now});
  const auto* const entry = std::get_if<fact::EntryAppended>(&fact);
  if (entry != nullptr && entry->group != kClusterGroup)
    add(world, PartitionId(entry->group.value - 2), {kind, node, now});
  if (const auto* const primary = std::get_if<fact::BecamePrimary>(&fact))
    add(world, primary->partition, {kind, node, now});
  if (const auto* const changed = std::get_if<fact::InSyncChanged>(&fact))
    add(world, changed->partition, {kind, node, now});
}

// The data of a failed sync may never reach the disk, so it counts as lost.
void Episodes::absorb_harm(const World& world, FactTime now, NodeId id,
                           fact::DiskHarmed::Kind harm) {
  using Harm = fact::DiskHarmed::Kind;
  if (harm == Harm::damaged) damaged_.insert(id);
  if (harm != Harm::unsynced_lost && harm != Harm::failed) return;
  const Setback loss{Setback::Kind::unsynced_lost, id, now};
  // A leader's followers also record epochs, which the shadow of a store does not show.
  if (world.has_primaries()) return add(world, loss);
  const ShadowNode& node = world.node(id);
  TreeSet<PartitionId> partitions;
  for (std::size_t i = node.changes.size() - node.volatile_changes; i < node.changes.size(); ++i)
    partitions.insert(node.changes[i].place.of->partition);
  for (const ShadowNode::Change& change : node.torn) partitions.insert(change.place.of->partition);
  for (const PartitionId partition : partitions) add(world, partition, loss);
}

// A node that refuses to start on its damaged disk has lost it, but has misled nobody.
void Episodes::absorb_rejection(NodeId node, MonotonicTime started) {
  for (const PartitionId partition : open_) {
    for (Setback& each : all_.at(partition).back().setbacks) {
      if (each.kind != Setback::Kind::disk_lied || each.node != node || each.when.at < started)
        continue;
      each.kind = Setback::Kind::disk_lost;
      damaged_.insert(node);
    }
  }
}

void Episodes::add(const World& world, const Setback& setback) {
  const ShadowNode& node = world.node(setback.node);
  for (std::uint32_t p = 0; p < world.partition_count(); ++p) {
    const PartitionId partition(p);
    // A former owner may be the source of a repair. All partitions rely on the cluster's log.
    if (setback.kind == Setback::Kind::rollback || world.map().takes_writes(node.node, partition) ||
        (node.records.find(p) != nullptr &&
         (open_.contains(partition) || is_being_copied(world, partition))))
      add(world, partition, setback);
    const Voters* const voters = world.logs().voters_of(partition);
    if (voters != nullptr && !voters->lost_majority().empty())
      add(world, partition, {Setback::Kind::logs_lost, setback.node, setback.when});
  }
}

void Episodes::add(const World& world, PartitionId partition, const Setback& setback) {
  std::vector<Episode>& episodes = all_[partition];
  if (open_.insert(partition).second) {
    const std::vector<NodeId>& owners = world.map().owners_of(partition);
    episodes.push_back({.replicas = owners.size(), .repaired = {owners.begin(), owners.end()}});
  }
  Episode& episode = episodes.back();
  if (is_promotion(setback)) return episode.setbacks.push_back(setback);  // It needs no repair.
  episode.repaired.erase(setback.node);
  const auto is_same = [&setback](const Setback& each) {
    return each.kind == setback.kind && each.node == setback.node;
  };
  if (algo::none_of(episode.setbacks, is_same)) episode.setbacks.push_back(setback);
}

void Episodes::end_if_agreed(const World& world, MonotonicTime at, PartitionId partition) {
  if (!open_.contains(partition)) return;
  Episode& episode = all_.at(partition).back();
  if (algo::any_of(episode.setbacks, is_promotion)) end_if_repaired(world, at - 1ns, partition);
  if (world.has_primaries() || at < episode.next_comparison) return;
  episode.next_comparison = at + 100ms;  // A comparison visits every key.
  const std::vector<NodeId>& owners = world.map().owners_of(partition);
  const auto is_repaired = [&episode](NodeId owner) { return episode.repaired.contains(owner); };
  // The episode waits only for another owner, which may take as long as the outage.
  if (owners.size() < episode.replicas && algo::all_of(owners, is_repaired)) return;
  const auto is_known = [&](NodeId owner) {
    return world.node(owner).up && !starting_.contains(owner) &&
           !world.ledger().had_twin_since(owner, at);
  };
  if (!algo::all_of(owners, is_known) || !disks_agree(world, partition)) return;
  episode.repaired.insert(owners.begin(), owners.end());
  end_if_repaired(world, at - 1ns, partition);
}

void Episodes::end_if_repaired(const World& world, MonotonicTime at, PartitionId partition) {
  if (!open_.contains(partition)) return;
  Episode& episode = all_.at(partition).back();
  const std::vector<NodeId>& owners = world.map().owners_of(partition);
  // After a rollback, logs may differ at one index and term, which no repair notices.
  if (algo::count(episode.setbacks, Setback::Kind::rollback, &Setback::kind) != 0) return;
  const fact::InSyncChanged* const leadership = world.leadership_of(partition);
  // A node that is in sync can fall behind before its promotion takes effect.
  const auto may_be_pending = [at](const Setback& each) {
    return is_promotion(each) && at <= each.when.at + kPromotionTimeout;
  };
  if (algo::any_of(episode.setbacks, may_be_pending)) return;
  const auto is_whole = [&](NodeId owner) {
    const ShadowNode& node = world.node(owner);
    return node.up && node.member && !node.repairing.contains(partition) &&
           episode.repaired.contains(owner) &&
           (leadership == nullptr || algo::count(leadership->in_sync, owner) != 0);
  };
  const Voters* const voters = world.logs().voters_of(partition);
  if (has_former_quorum(world, episode, partition)) return;
  if (owners.size() < episode.replicas || !algo::all_of(owners, is_whole) ||
      (voters != nullptr && !voters->lost_majority().empty()))
    return;
  episode.until = at;
  episode.repaired.clear();
  open_.erase(partition);
}

}  // namespace rejoin::sim
