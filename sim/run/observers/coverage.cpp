#include "sim/run/observers/coverage.hpp"

#include <algorithm>
#include <string_view>
#include <variant>

#include "model/message.hpp"
#include "protocols/sync/mechanism.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/systems/own_replica.hpp"

namespace rejoin::sim {

namespace {

// So soon after a new map its owners have yet to hear of it, or to copy anything.
constexpr Duration kNew = 100ms;

// ---- What a schedule has a place for ----

bool is_builtin(const Schedule& schedule) {
  return schedule.cluster.system.name.empty();
}
// Somebody is killed, or started anew.
bool stops_nodes(const Schedule& schedule) {
  return std::any_of(schedule.timeline.begin(), schedule.timeline.end(), [](const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    const FaultSpec* const fault = inject == nullptr ? nullptr : Faults::find(inject->fault);
    if (fault == nullptr) return false;
    return std::any_of(fault->claims.begin(), fault->claims.end(), [](const Claim& claim) {
      return claim.hold == Hold::kills || claim.hold == Hold::renews;
    });
  });
}
bool stops_builtin(const Schedule& schedule) {
  return is_builtin(schedule) && stops_nodes(schedule);
}
bool repairs(const Schedule& schedule) {
  const auto& chosen = schedule.node.sync.mechanisms;
  return std::any_of(chosen.begin(), chosen.end(), [](const SyncOptions::Mechanism& mechanism) {
    const MechanismSpec* const spec = Mechanisms::find(mechanism.name);
    return spec != nullptr && spec->repairs != nullptr && spec->repairs(mechanism.params);
  });
}
bool stops_repairs(const Schedule& schedule) {
  return repairs(schedule) && stops_nodes(schedule);
}
bool lends_hints(const Schedule& schedule) {
  const auto& chosen = schedule.node.sync.mechanisms;
  return std::any_of(chosen.begin(), chosen.end(),
                     [](const auto& mechanism) { return mechanism.name == "hinted-handoff"; });
}
bool collects(const Schedule& schedule) {
  const TombstoneRule rule = schedule.node.store.tombstones;
  return rule == TombstoneRule::grace || rule == TombstoneRule::after_repair ||
         rule == TombstoneRule::all_ack;
}
bool has_siblings(const Schedule& schedule) {
  return tracks_causality(schedule.node.store.versions);
}

struct PhaseSpec {
  std::string_view name;
  bool (*applies)(const Schedule& schedule);
  std::string_view how;           // what makes seeds come through it
  std::string_view message = {};  // that is never sent without it
};
// In the order of Coverage::Phase.
constexpr std::array<PhaseSpec, Coverage::kPhases> kSpecs = {{
    {"leader replaced by another", is_builtin, "a fault with `target: leader`"},
    {"entry taken back", is_builtin, "`isolate: leader` while settings are `set`"},
    {"log compacted", is_builtin, "`raft.snapshot-entries: 4`, and steps that `set`"},
    {"snapshot sent to a server that lagged", is_builtin,
     "`raft: { snapshot-entries: 4, trailing-entries: 0 }`, and steps that `set` while a node is "
     "away",
     "InstallSnapshot"},
    {"start from a compacted log", stops_builtin,
     "`raft.snapshot-entries: 4`, steps that `set`, and a crash after them"},
    {"crash while a log is compacted", stops_builtin,
     "`raft.snapshot-entries: 1`, slow disks, and crashes while settings are `set`"},
    {"member removed", is_builtin, "a node away for longer than `membership.failures` checks take"},
    {"member back after its removal", is_builtin,
     "a node away for longer than `membership.failures` checks take, and time to come back"},
    {"leader lost at a new map", is_builtin,
     "a nemesis with `{ fault: crash, target: leader, when: { rebalanced: any } }`"},
    {"repair completed", repairs, "a node that returns, and time to repair it"},
    {"repair failed", repairs, "faults that last longer than `fetch.timeout` while a node returns"},
    {"read during a repair", repairs,
     "reads while a node returns; `network.latency-by-purpose.repair` makes repairs slow"},
    {"write during a repair", repairs,
     "writes while a node returns; `network.latency-by-purpose.repair` makes repairs slow"},
    {"crash during a repair", stops_repairs,
     "a nemesis with `{ fault: crash, when: { repair-started: any } }`"},
    {"leader lost during a repair", repairs,
     "a nemesis with `{ fault: crash, target: leader, when: { repair-started: any } }`"},
    {"disk lost during another node's repair", stops_repairs,
     "`restart: { target: node-2, wipe: true }` when another node has just returned"},
    {"no node up", stops_nodes, "`crash: { target: nodes }`, in a nemesis of `mode: outages`"},
    {"unsynced write lost by a crash", stops_builtin,
     "slow disks, and crashes while clients write"},
    {"hint stored", lends_hints, "an owner cut off while clients write"},
    {"hint delivered", lends_hints, "an owner cut off while clients write, and time after it"},
    {"tombstone collected", collects, "deletes, and a run longer than the delay of `tombstones`"},
    {"siblings", has_siblings, "several clients that write the same keys"},
}};

}  // namespace

void Coverage::watch(MonotonicTime at, const FactSource& source, const Fact& fact,
                     const World& world) {
  constexpr FactSet kInterests =
      fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
               fact::SyncCompleted, fact::BecameLeader, fact::LostLeadership, fact::LogTruncated,
               fact::SnapshotInstalled, fact::LogCompacted, fact::LogRecovered, fact::EntryApplied,
               fact::MemberAdded, fact::MemberRemoved, fact::MapApplied, fact::RepairStarted,
               fact::RepairCompleted, fact::RepairFailed, fact::RecordWritten, fact::HintStored,
               fact::HintEnded, fact::LeadingShown, fact::OperationReturned>();
  if (!kInterests.contains(fact.index()) || source.twin) return;
  if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    return on_read(returned->operation, world);
  }
  if (source.node.is_none()) return;
  Node& node = nodes_[source.node];
  if (std::holds_alternative<fact::ProcessStarted>(fact)) {
    node.up = true;
  } else if (std::holds_alternative<fact::ProcessCrashed>(fact) ||
             std::holds_alternative<fact::ProcessHalted>(fact)) {
    on_stop(at, source.node, node, world);
  } else if (std::holds_alternative<fact::DiskWiped>(fact)) {
    node.has_log = false;
    node.compacted = false;
    if (any_repairs()) count(disk_lost_during_repair);
  } else {
    on_consensus(at, node, fact);
    on_repair(node, fact);
    on_data(node, fact);
  }
}

void Coverage::on_consensus(MonotonicTime at, Node& node, const Fact& fact) {
  if (std::holds_alternative<fact::SyncCompleted>(fact)) {
    node.compacting = false;
  } else if (std::holds_alternative<fact::EntryApplied>(fact)) {
    node.has_log = true;
  } else if (const auto* const shown = std::get_if<fact::LeadingShown>(&fact)) {
    if (!shown->leads) return;
    if (led_) count(leader_replaced);
    led_ = true;
  } else if (std::holds_alternative<fact::BecameLeader>(fact)) {
    if (led_) count(leader_replaced);
    led_ = node.leads = true;
  } else if (std::holds_alternative<fact::LostLeadership>(fact)) {
    on_leader_lost(at, node);
  } else if (std::holds_alternative<fact::LogTruncated>(fact)) {
    count(entry_taken_back);
  } else if (std::holds_alternative<fact::LogCompacted>(fact)) {
    node.compacting = node.compacted = true;
    count(log_compacted);
  } else if (std::holds_alternative<fact::SnapshotInstalled>(fact)) {
    if (node.has_log) count(snapshot_installed);
  } else if (std::holds_alternative<fact::LogRecovered>(fact)) {
    if (node.compacted) count(started_from_snapshot);
  } else if (const auto* const removed = std::get_if<fact::MemberRemoved>(&fact)) {
    if (removed->on_leader) count(member_removed);
  } else if (const auto* const added = std::get_if<fact::MemberAdded>(&fact)) {
    if (added->on_leader && counts_[member_removed] != 0) count(member_returned);
  } else if (const auto* const map = std::get_if<fact::MapApplied>(&fact)) {
    if (map->on_leader) node.map = at;
  }
}

void Coverage::on_repair(Node& node, const Fact& fact) {
  if (const auto* const started = std::get_if<fact::RepairStarted>(&fact)) {
    if (started->claims) node.repairing.insert(started->partition);
  } else if (const auto* const completed = std::get_if<fact::RepairCompleted>(&fact)) {
    if (node.repairing.erase(completed->partition) != 0) count(repair_completed);
  } else if (const auto* const failed = std::get_if<fact::RepairFailed>(&fact)) {
    if (node.repairing.erase(failed->partition) != 0) count(repair_failed);
  }
}

void Coverage::on_data(const Node& node, const Fact& fact) {
  if (const auto* const written = std::get_if<fact::RecordWritten>(&fact)) {
    const bool foreground = written->cause == fact::WriteCause::foreground;
    if (foreground && node.repairing.contains(written->partition)) count(write_during_repair);
    if (written->cause == fact::WriteCause::collection) count(tombstone_collected);
    if (!written->others.empty()) count(concurrent_writes);
  } else if (std::holds_alternative<fact::HintStored>(fact)) {
    count(hint_stored);
  } else if (const auto* const ended = std::get_if<fact::HintEnded>(&fact)) {
    if (ended->how == "delivered") count(hint_delivered);
  }
}

void Coverage::on_stop(MonotonicTime at, NodeId id, Node& node, const World& world) {
  if (node.compacting) count(crash_while_compacting);
  if (!node.repairing.empty()) count(crash_during_repair);
  if (!world.node(id).torn.empty()) count(write_lost_by_crash);
  if (node.leads) on_leader_lost(at, node);
  node.up = node.compacting = false;
  node.repairing.clear();
  const bool any =
      std::any_of(nodes_.begin(), nodes_.end(), [](const auto& each) { return each.second.up; });
  if (!any) count(nobody_up);
}

void Coverage::on_leader_lost(MonotonicTime at, Node& node) {
  node.leads = false;
  if (node.map != MonotonicTime{} && at - node.map <= kNew) count(leader_lost_at_new_map);
  if (any_repairs()) count(leader_lost_during_repair);
}

void Coverage::on_read(const Operation& read, const World& world) {
  const bool answered = read.result == ResultKind::value || read.result == ResultKind::not_found;
  if (read.kind != OperationKind::read || !answered || !any_repairs()) return;
  const PartitionId partition = world.partition_of_key(read.key);
  const bool met = std::any_of(nodes_.begin(), nodes_.end(), [&](const auto& each) {
    return each.second.repairing.contains(partition) &&
           (!read.direct || each.first == read.served_by);
  });
  if (met) count(read_during_repair);
}

bool Coverage::any_repairs() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [](const auto& each) { return !each.second.repairing.empty(); });
}

Reached Coverage::finish(const Traffic& traffic) const {
  Reached out;
  for (std::size_t p = 0; p < kSpecs.size(); ++p) {
    if (counts_[p] == 0 && !kSpecs[p].applies(schedule_)) continue;
    out.phases.emplace(kSpecs[p].name, counts_[p]);
  }
  for (const MessageSpec& spec : message_specs()) {
    const bool is_sent = traffic.kinds[spec.kind.value % traffic.kinds.size()];
    // Of those of other systems nobody can say which there could be.
    if (!is_sent && (!is_builtin(schedule_) || spec.kind == kOwnMessage)) continue;
    out.messages.emplace(spec.name, is_sent ? 1U : 0U);
  }
  return out;
}

std::vector<Unreached> unreached(const Reached& reached) {
  std::vector<Unreached> out;
  std::set<std::string_view> said;
  for (const PhaseSpec& spec : kSpecs) {
    const auto at = reached.phases.find(std::string(spec.name));
    if (at == reached.phases.end() || at->second != 0) continue;
    out.push_back({.what = std::string(spec.name), .how = std::string(spec.how)});
    said.insert(spec.message);
  }
  for (const MessageSpec& spec : message_specs()) {
    const bool is_core = spec.purpose == Purpose::consensus || spec.purpose == Purpose::membership;
    const bool is_answer = spec.name.ends_with("Response") || spec.name.ends_with("Reply");
    const auto sent = reached.messages.find(std::string(spec.name));
    if (!is_core || is_answer || said.contains(spec.name)) continue;
    if (sent == reached.messages.end() || sent->second != 0) continue;
    out.push_back({.what = "message " + std::string(spec.name), .how = {}});
  }
  return out;
}

}  // namespace rejoin::sim
