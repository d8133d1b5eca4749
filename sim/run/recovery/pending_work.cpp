#include "sim/run/recovery/pending_work.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

void PendingWork::absorb(MonotonicTime at, NodeId node, const Fact& fact) {
  Repairs& repairs = repairs_[node];
  if (is_any<fact::ProcessStarted>(fact)) {
    repairs = {};
  } else if (const auto* started = std::get_if<fact::RepairStarted>(&fact)) {
    repairs.active[started->partition] =
        started->claims && started->mechanism != fact::kCopyForMove;
    repairs.diverged.erase(started->partition);
  } else if (const auto* failed = std::get_if<fact::RepairFailed>(&fact)) {
    const auto repair = repairs.active.extract(failed->partition);
    if (repair && !repair.mapped()) {
      repairs.pass_failed = at;
    } else if (failed->code == fact::RepairFailed::Code::diverged) {
      repairs.failed.erase(failed->partition);
      repairs.diverged.insert(failed->partition);
    } else {
      repairs.failed.insert(failed->partition);
    }
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    repairs.active.erase(completed->partition);
    repairs.failed.erase(completed->partition);
    const MonotonicTime change = run_.world.last_change();
    if (std::exchange(repairs.unchanged_since, change) != change) repairs.in_vain.clear();
    ++repairs.in_vain[completed->partition];
  } else if (const auto* opened = std::get_if<fact::GateOpened>(&fact)) {
    // A removal cancels repairs as a crash does, and not every strategy repeats them on return.
    if (opened->claims_repaired) repairs.failed.erase(opened->partition);
  } else if (const auto* pass = std::get_if<fact::PassScheduled>(&fact)) {
    repairs.passes.erase(repairs.passes.begin(), repairs.passes.upper_bound(at));
    repairs.passes.insert(at + std::min(pass->after, kForever - at));
  }
}

std::vector<std::string> PendingWork::at(MonotonicTime now, MonotonicTime deadline,
                                         const std::vector<NodeId>& core) const {
  const World& world = run_.world;
  const NodeOptions& options = run_.schedule.node;
  const auto is_up = [&world](NodeId node) { return world.node(node).up; };
  const auto some_node = [&world](auto is_it) {
    return algo::any_of(world.nodes(), [&](const auto& each) {
      return each.second.up && !world.clusters().is_foreign(each.first) && is_it(each.second);
    });
  };
  std::vector<std::string> out;
  const auto add = [&out](const char* work, bool is_pending) {
    if (is_pending) out.emplace_back(work);
  };
  add("a move of a partition", !world.map().moves.empty());
  // Under lasting faults, the only repair that is sure to be wanted is that of a follower.
  add("a repair", (aftermath_.is_healed || run_.system->has_leaders()) &&
                      some_node([&](const ShadowNode& node) {
                        return node.member && is_unrepaired(node.node);
                      }));
  if (!aftermath_.is_healed) return out;
  add("a slow disk operation", run_.kernel.disks_slow_until() > now);
  add("a long queue at a node", run_.kernel.queues_long_until() > now);
  if (!world.system().reports_internals) return out;
  add("a periodic sync", aftermath_.syncs_late && some_node([&](const ShadowNode& node) {
                           const MonotonicTime due = aftermath_.sync_deadline(node);
                           return node.volatile_changes != 0 && now < due && due <= deadline;
                         }));
  const bool can_elect = world.voters().has_majority(is_up);
  add("an election", can_elect && world.leader().is_none());
  add("a node's admission", can_elect && some_node([&](const ShadowNode& node) {
                              return !node.member && (options.membership.rejoin_when_removed ||
                                                      algo::count(core, node.node) != 0);
                            }));
  add("a member's catch-up with the cluster's log", member_lags());
  add("a hint", is_hint_due());
  add("a failover", copies_differ(electing_partitions()));
  add("a pass of anti-entropy", !world.has_primaries() && copies_differ(compared_partitions(now)));
  return out;
}

bool PendingWork::is_unrepaired(NodeId node) const {
  const World& world = run_.world;
  const auto is_owned = [&](PartitionId partition) {
    return partition.value < world.map().partition_count() && world.map().owns(node, partition);
  };
  // A follower cannot catch up with a leader that cannot be elected.
  const auto can_proceed = [&](PartitionId partition) {
    return !world.has_primaries() || run_.system->can_lead(world, partition);
  };
  return algo::any_of(world.node(node).repairing, can_proceed) ||
         (repairs_.contains(node) && algo::any_of(repairs_.at(node).failed, is_owned));
}

std::vector<PartitionId> PendingWork::diverged_partitions(NodeId node) const {
  std::vector<PartitionId> out;
  if (!repairs_.contains(node) || !run_.world.node(node).up) return out;
  for (const PartitionId partition : repairs_.at(node).diverged) {
    if (run_.world.map().takes_writes(node, partition)) out.push_back(partition);
  }
  return out;
}

std::optional<MonotonicTime> PendingWork::next_pass() const {
  std::optional<MonotonicTime> out;
  for (const auto& [node, repairs] : repairs_) {
    const auto next = repairs.passes.lower_bound(run_.kernel.now());
    if (run_.world.node(node).up && next != repairs.passes.end())
      out = std::min(*next, out.value_or(kForever));
  }
  return out;
}

bool PendingWork::any_copies_differ() const {
  TreeSet<PartitionId> all;
  for (std::uint32_t p = 0; p < run_.world.partition_count(); ++p) all.emplace(p);
  return copies_differ(all);
}

bool PendingWork::is_hint_due() const {
  const World& world = run_.world;
  return algo::any_of(world.durability().hints(), [&](const auto& entry) {
    const Durability::Hint& hint = entry.first;
    const Operation* const write = world.find_write(hint.write);
    if (write == nullptr || !world.node(hint.holder).up) return false;
    const PartitionId partition = world.partition_of_key(write->key);
    // A hint for a former owner goes to all present ones.
    const bool has_moved = !world.map().owns(hint.owner, partition);
    const auto covers = [&](RequestId held) {
      return held == hint.write || world.older(hint.write, held);
    };
    return algo::any_of(world.live_owners(partition), [&](NodeId owner) {
      const ShadowRecord* const record = world.remembered(owner, write->key);
      return (has_moved || owner == hint.owner) &&
             (record == nullptr || !record->any_origin(covers)) &&
             aftermath_.reach(hint.holder, owner);
    });
  });
}

// A leader applies what it commits at once.
bool PendingWork::member_lags() const {
  const World& world = run_.world;
  const NodeId leader = world.leader();
  return !leader.is_none() && algo::any_of(world.nodes(), [&](const auto& each) {
    const auto& [id, node] = each;
    return node.up && node.member && node.applied < world.node(leader).applied &&
           aftermath_.reach(leader, id);
  });
}

// A pass visits a node's partitions in turn. One that has just given up on a peer has kept the next
// pass from starting. Passes that have had time to visit every peer twice, and have changed
// nothing, are not repairing the difference.
TreeSet<PartitionId> PendingWork::compared_partitions(MonotonicTime now) const {
  TreeSet<PartitionId> out;
  for (const auto& [node, repairs] : repairs_) {
    const bool is_busy =
        !repairs.active.empty() || repairs.pass_failed > now - run_.schedule.limits.settle_quiet;
    for (std::uint32_t p = 0;
         is_busy && run_.world.node(node).up && p < run_.world.partition_count(); ++p) {
      const auto passes = repairs.in_vain.find(PartitionId(p));
      const bool is_in_vain = repairs.unchanged_since == run_.world.last_change() &&
                              passes != repairs.in_vain.end() &&
                              passes->second >= 2 * std::size_t{run_.world.copies_wanted()};
      if (!is_in_vain && run_.world.map().owns(node, PartitionId(p))) out.emplace(p);
    }
  }
  return out;
}

TreeSet<PartitionId> PendingWork::electing_partitions() const {
  TreeSet<PartitionId> out;
  for (std::uint32_t p = 0; run_.world.has_primaries() && p < run_.world.partition_count(); ++p) {
    if (!run_.world.is_led(PartitionId(p)) && run_.system->can_lead(run_.world, PartitionId(p)))
      out.emplace(p);
  }
  return out;
}

// Followers that agree with each other may still differ from the leader that they have lost.
bool PendingWork::copies_differ(const TreeSet<PartitionId>& partitions) const {
  const World& world = run_.world;
  return !partitions.empty() && algo::any_of(world.histories(), [&](const KeyHistory* history) {
    if (!partitions.contains(history->partition)) return false;
    const auto values_of = [&](NodeId owner) {
      const ShadowRecord* const record = world.stored(owner, history->stored->key);
      return record == nullptr || record->deleted ? std::vector<RequestId>() : record->origins();
    };
    const std::vector<NodeId> owners = world.live_owners(history->partition);
    return algo::any_of(owners, [&](NodeId owner) {
      return !std::ranges::is_permutation(values_of(owner), values_of(owners.front())) ||
             (world.has_primaries() && world.copy_of(owner, *history) != Copy::current);
    });
  });
}

}  // namespace rejoin::sim
