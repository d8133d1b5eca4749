// The answers of Durability: whether each write is held, unavailable or lost.
#include <algorithm>
#include <functional>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/world.hpp"
#include "sim/invariants/world/durability.hpp"

namespace rejoin::sim {

// A counter names the last increment of each client, and a set names each addition that has not
// been discarded.
std::vector<const Operation*> Durability::unmerged_updates(const World& world,
                                                           const KeyHistory& history) {
  constexpr std::size_t kUpdatesMax = 32;  // Each of them is followed until it returns.
  const auto is_plain = [](const Operation& each) {
    return each.kind == OperationKind::write || each.kind == OperationKind::remove;
  };
  std::vector<const Operation*> out;
  if (!world.system().names_writes || algo::any_of(history.writes, is_plain)) return out;
  TreeSet<RequestId> held;
  for (const NodeId owner : world.live_owners(history.partition)) {
    const ShadowRecord* const record = world.stored(owner, history.stored->key);
    if (record == nullptr) continue;
    held.insert(record->origin);
    held.insert(record->others.begin(), record->others.end());
  }
  for (const Operation& update : history.writes) {
    if (!update.returned || update.kind == OperationKind::discard || held.contains(update.id))
      continue;
    const auto later = held.lower_bound(update.id);
    const auto discards_it = [&](const Operation& each) {
      return each.kind == OperationKind::discard && each.value == update.value &&
             !world.older(each.id, update.id);
    };
    const bool is_replaced =
        update.kind == OperationKind::increment
            ? later != held.end() && later->client == update.id.client
            : std::any_of(history.writes.rbegin(), history.writes.rend(), discards_it);
    if (!is_replaced) out.push_back(&update);
    if (out.size() == kUpdatesMax) break;
  }
  return out;
}

bool Durability::is_served(const World& world, PartitionId partition) const {
  if (world.has_primaries()) return world.is_led(partition);
  const std::vector<NodeId>& owners = world.map().owners_of(partition);
  const auto serves = [&world, partition](NodeId id) {
    const ShadowNode& node = world.node(id);
    // The cluster lists a node with an empty disk under its old identity until it admits it again.
    const bool awaits_admission = world.system().reports_members && node.applied == LogIndex() &&
                                  world.ledger().lost_data_since(id, node.member_since);
    return node.up && node.member && !awaits_admission && !node.fenced.contains(partition);
  };
  const auto running = static_cast<std::size_t>(algo::count_if(owners, serves));
  return running >= read_quorum_ && 2 * running >= owners.size();
}

std::vector<NodeId> Durability::holders_of(const World& world, const Operation& write) const {
  const KeyHistory& history = *world.history_of(write.key);
  Missing wanted{.write = write.id, .since = UINT64_MAX};
  // A version that was written while this one was missing is no copy of it.
  if (const auto found = missing_.find(history.number); found != missing_.end()) {
    for (const Missing& each : found->second) {
      if (each.write == write.id && !each.hidden_by.is_none()) wanted.since = each.since;
    }
  }
  std::vector<NodeId> out = locate(world, history, wanted).holders;
  algo::stable_sort(out);
  return out;
}

// An owner that has never heard of a deleted key does not hold its delete against an older value.
bool Durability::is_held(const World& world, const KeyHistory& history,
                         const Operation& write) const {
  bool is_absent = false;
  bool is_older = false;
  for (const NodeId owner : world.map().owners_of(history.partition)) {
    const ShadowNode& node = world.node(owner);
    if (!node.up || !node.member) continue;
    const bool has_it = has(world, node, history, write);
    const bool is_blank = write.kind == OperationKind::remove && !world.has_primaries() &&
                          history.stored->remembered_by(node) == nullptr;
    if (has_it && !is_blank) return true;
    (has_it ? is_absent : is_older) = true;
  }
  if (is_absent || is_older || write.kind != OperationKind::remove) return is_absent && !is_older;
  // No owner runs. A deleted key needs no copy if no node can bring anything of it back.
  return algo::all_of(history.stored->holders, [&](const ShadowKey::Holder& each) {
    return !each.record || world.ledger().is_gone(each.node->node);
  });
}

std::vector<WriteFate> Durability::fates_of(const World& world, const KeyHistory& history,
                                            bool is_over) const {
  using State = WriteFate::State;
  const bool has_moved_on = is_over && is_served(world, history.partition);
  const State absent = has_moved_on ? State::lost : State::unavailable;
  std::vector<WriteFate> out;
  const auto add = [&out](const WriteFate& fate) {
    if (algo::count(out, fate.write, &WriteFate::write) == 0) out.push_back(fate);
  };
  if (const auto found = missing_.find(history.number); found != missing_.end()) {
    for (const Missing& each : found->second) {
      const Operation& write = *world.find_write(each.write);
      const bool is_hidden = !each.hidden_by.is_none();
      // A forgotten delete is harmless if the old value has gone too.
      const bool is_harmless = write.kind == OperationKind::remove && !is_hidden &&
                               !each.is_undone && !each.is_final && is_held(world, history, write);
      if (!each.is_confirmed || is_harmless) continue;
      if (each.gone || is_hidden)
        add({each.gone ? State::lost : absent, &write, each.gone, each.skipped_by, each.hidden_by});
    }
  }
  for (const std::size_t position : history.newest) {
    const Operation& write = history.writes[position];
    const bool is_delete = write.kind == OperationKind::remove;
    if (has_moved_on && world.has_primaries() && !led_by_twin_.contains(history.partition)
            ? has(world, world.node(world.primary_of(history.partition)), history, write)
            : is_held(world, history, write))
      continue;
    add({!is_delete && may_be_deleted(world, history, write.id) ? State::held : absent, &write});
  }
  for (const Operation* const update : unmerged_updates(world, history)) add({absent, update});
  algo::stable_sort(out, std::greater(), [](const WriteFate& each) {
    return std::pair(each.when.has_value(), each.state);
  });
  return out;
}

WriteFate Durability::fate_of(const World& world, const KeyHistory& history, bool is_over) const {
  const std::vector<WriteFate> all = fates_of(world, history, is_over);
  return all.empty() ? WriteFate{} : all.front();
}

WriteTally Durability::tally(const World& world, bool is_over) const {
  WriteTally out;
  if (!world.shows_stores()) return out;
  for (const KeyHistory* const history : world.histories())
    out.add(fate_of(world, *history, is_over));
  for (std::uint32_t p = 0; world.untouched_keys() != 0 && p < world.partition_count(); ++p) {
    const std::vector<NodeId>& owners = world.first_owners(PartitionId(p));
    if (algo::any_of(owners, [&world](NodeId id) { return world.node(id).up; })) continue;
    out.unavailable += world.untouched_keys(PartitionId(p));
  }
  return out;
}

}  // namespace rejoin::sim
