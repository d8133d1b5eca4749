#include "sim/run/observers/phase_tracker.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "sim/system/running_system.hpp"
#include "sim/system/system.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

namespace {

constexpr Duration kRecent = 50ms;  // a few round trips and a sync
// This soon after a new map, its owners have not heard of it or copied anything.
constexpr Duration kMapIsNew = 100ms;
// Of one kind. A longer run offers only its first ones as aims.
constexpr std::size_t kReliancesMax = 1U << 16U;

constexpr FactSet kMachineFacts =
    fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
             fact::SyncRequested, fact::SyncCompleted, fact::RecordWritten>();
constexpr FactSet kConsensusFacts =
    fact_set<fact::BecameLeader, fact::LostLeadership, fact::LeadingShown, fact::VoteGranted,
             fact::EntryAppended, fact::EntryApplied, fact::LogTruncated, fact::Committed,
             fact::Claimed, fact::LogCompacted, fact::LogRecovered, fact::SnapshotInstalled>();
constexpr FactSet kClusterFacts =
    fact_set<fact::HealthChecked, fact::HealthChanged, fact::MemberRemoved, fact::MemberAdded,
             fact::MapApplied, fact::RepairStarted, fact::RepairCompleted, fact::RepairFailed,
             fact::HintStored, fact::HintEnded, fact::OperationInvoked, fact::OperationReturned>();

// The hosts that the fault takes out of action, or else all that it names. Sorted.
std::vector<Address> victims_of(const action::Inject& inject, const Moment& moment) {
  const FaultSpec& fault = *Faults::find(inject.fault);
  const Targets targets = find_targets(fault, inject.params, moment);
  std::vector<Address> out;
  for (const auto& [param, hosts] : targets.hosts) {
    if (!fault.nemesis.out.empty() && param != fault.nemesis.out) continue;
    out.insert(out.end(), hosts.begin(), hosts.end());
  }
  for (const auto& [param, sets] : targets.sets) {
    const auto largest = std::ranges::max_element(sets, {}, std::ranges::size);
    for (auto set = sets.begin(); set != sets.end(); ++set) {
      if (set != largest || sets.size() == 1) out.insert(out.end(), set->begin(), set->end());
    }
  }
  algo::stable_sort(out);
  return out;
}

// Entering one of these phases means that an acknowledgement depends on the node.
std::optional<Reliance::Kind> reliance_in(PhaseTracker::Phase phase) {
  if (phase == PhaseTracker::acknowledged) return Reliance::write;
  if (phase == PhaseTracker::elected || phase == PhaseTracker::voted) return Reliance::vote;
  if (phase == PhaseTracker::committed) return Reliance::commit;
  if (phase == PhaseTracker::syncing) return Reliance::sync;
  return std::nullopt;
}

}  // namespace

PhaseTracker::PhaseTracker(const RunView& run, const RunOptions& options)
    : run_(run),
      options_(options),
      sees_internals_(capabilities_of(run.schedule).reports_internals),
      nodes_(std::size_t{run.schedule.cluster.nodes} + 1) {}

NodePhases PhaseTracker::phases_of(NodeId id, MonotonicTime at) const {
  NodePhases out = run_.world.open_operations() != 0 ? 1U << operation_open : 0U;
  // A system that never has a leader does not lack one.
  if (leaders_ == 0 && (sees_internals_ || has_entered(leading))) out |= 1U << leaderless;
  for (unsigned phase = 0; phase < kPhases; ++phase) {
    if (is_in(id, static_cast<Phase>(phase), at)) out |= 1U << phase;
  }
  return out;
}

std::string_view PhaseTracker::cluster_phase() const {
  if (leaders_ == 0) return "electing";
  if (repairs_ != 0) return "repairing";
  std::string_view out = "steady";
  for (const auto& [id, node] : run_.world.nodes()) {
    if (node.up && !node.member) return "joining";
    if (!node.up && node.member) out = "member down";
  }
  return out;
}

// Without a length, the phase lasts until leave().
void PhaseTracker::enter(NodeId id, Phase phase, Duration length) {
  nodes_[slot(id)].until[phase] = length == Duration{} ? kForever : now_ + length;
  seen_.entered |= 1U << phase;
  const std::optional<Reliance::Kind> kind = reliance_in(phase);
  if (!kind || !options_.guides || options_.sightings == nullptr) return;
  std::vector<Reliance>& all = options_.sightings->reliances[*kind];
  if (all.size() < kReliancesMax) all.push_back({.at = now_, .node = id});
}

void PhaseTracker::set_leading(NodeId id, bool leads) {
  if (leads && has_entered(leading)) count("leader replaced by another");
  if (leads == is_in(id, leading, now_)) return;
  if (!leads) {
    --leaders_;
    return leave(id, leading);
  }
  ++leaders_;
  enter(id, leading);
  enter(id, elected, kRecent);
  seen_.entered |= 1U << leaderless;
}

// Catches up with the shadow state. Returns whether a repair has ended.
bool PhaseTracker::update_repairs(NodeId id) {
  const std::size_t open = run_.world.node(id).repairing.size();
  const std::size_t before = std::exchange(nodes_[slot(id)].repairs, open);
  repairs_ = repairs_ + open - before;
  open == 0 ? leave(id, repairing) : enter(id, repairing);
  return open < before;
}

// ---- Facts ---------------------------------------------------------------------------------

FactSet PhaseTracker::interests() const {
  return kMachineFacts | kConsensusFacts | kClusterFacts;
}

void PhaseTracker::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (source.twin) return;
  now_ = at;
  Node& node = nodes_[slot(source.node)];
  if (kClusterFacts.contains(fact.index())) return on_cluster(source.node, node, fact);
  if (source.node.is_none()) return;
  if (kMachineFacts.contains(fact.index())) return on_machine(source.node, node, fact);
  on_consensus(source.node, node, fact);
}

void PhaseTracker::on_machine(NodeId id, Node& node, const Fact& fact) {
  if (const auto* const written = std::get_if<fact::RecordWritten>(&fact)) {
    node.stored = now_;
    if (node.repairs != 0 && written->cause == fact::WriteCause::foreground &&
        run_.world.node(id).repairing.contains(written->partition)) {
      count("write during a repair");
    }
    if (written->cause == fact::WriteCause::collection) count("tombstone collected");
    if (!written->others.empty()) count("siblings");
  } else if (const auto* const asked = std::get_if<fact::SyncRequested>(&fact)) {
    node.stored = now_;
    node.last_sync = asked->count;
    enter(id, syncing);
  } else if (const auto* const done = std::get_if<fact::SyncCompleted>(&fact)) {
    node.compacting = false;
    if (done->count >= node.last_sync) leave(id, syncing);
  } else if (is_any<fact::DiskWiped>(fact)) {
    node.has_log = node.compacted = false;
    if (repairs_ != 0) count("disk lost during another node's repair");
  } else if (!is_any<fact::ProcessStarted>(fact)) {
    on_stop(id, node);
  } else if (is_in(id, down, now_)) {
    --down_;
    leave(id, down);
    enter(id, restarted, kStartup);
  }
}

void PhaseTracker::on_stop(NodeId id, Node& node) {
  if (std::exchange(node.compacting, false)) count("crash while a log is compacted");
  if (!run_.world.node(id).torn.empty()) count("unsynced write lost by a crash");
  if (is_in(id, leading, now_)) on_leader_lost(node);
  if (update_repairs(id)) count("crash during a repair");
  if (algo::none_of(run_.world.nodes(), [](const auto& each) { return each.second.up; })) {
    count("no node up");
  }
  if (!is_in(id, down, now_)) ++down_;
  set_leading(id, false);
  for (const Phase phase : {restarted, syncing, uncommitted}) leave(id, phase);
  enter(id, down);
}

void PhaseTracker::on_consensus(NodeId id, Node& node, const Fact& fact) {
  if (const auto* const entry = std::get_if<fact::EntryAppended>(&fact)) {
    node.appended = entry->index;
    node.appended_in = entry->group;
    enter(id, uncommitted);
  } else if (is_any<fact::EntryApplied>(fact)) {
    node.has_log = true;
  } else if (const auto* const commit = std::get_if<fact::Committed>(&fact)) {
    if (commit->group == node.appended_in && commit->index >= node.appended) leave(id, uncommitted);
    for (const fact::RaftServer& holder : commit->holders) enter(holder.node, committed, kRecent);
  } else if (is_any<fact::Claimed>(fact)) {
    enter(id, committed, kRecent);  // An external system reports its decisions as claims.
  } else if (is_any<fact::VoteGranted>(fact)) {
    enter(id, voted, kRecent);
  } else if (is_any<fact::LogTruncated>(fact)) {
    count("entry taken back");
    leave(id, uncommitted);
  } else if (is_any<fact::LogCompacted>(fact)) {
    node.compacting = node.compacted = true;
    count("log compacted");
    enter(id, snapshot, kRecent);
  } else if (is_any<fact::SnapshotInstalled>(fact)) {
    if (node.has_log) count("snapshot sent to a server that lagged");
    enter(id, snapshot, kRecent);
  } else if (is_any<fact::LogRecovered>(fact)) {
    if (node.compacted) count("start from a compacted log");
  } else if (const auto* const shown = std::get_if<fact::LeadingShown>(&fact)) {
    set_leading(id, shown->leads);
  } else if (const auto* const won = std::get_if<fact::BecameLeader>(&fact)) {
    won->group == kClusterGroup ? set_leading(id, true) : enter(id, elected, kRecent);
  } else if (std::get<fact::LostLeadership>(fact).group == kClusterGroup) {
    on_leader_lost(node);
    set_leading(id, false);
  }
}

void PhaseTracker::on_leader_lost(const Node& node) {
  if (node.map != MonotonicTime{} && now_ - node.map <= kMapIsNew) {
    count("leader lost at a new map");
  }
  if (repairs_ != 0) count("leader lost during a repair");
}

void PhaseTracker::on_cluster(NodeId id, Node& node, const Fact& fact) {
  if (const auto* const check = std::get_if<fact::HealthChecked>(&fact)) {
    check->healthy ? leave(check->target, suspected) : enter(check->target, suspected);
  } else if (const auto* const health = std::get_if<fact::HealthChanged>(&fact)) {
    health->health == fact::Health::alive ? leave(health->target, suspected)
                                          : enter(health->target, suspected);
  } else if (is_any<fact::OperationInvoked>(fact)) {
    seen_.entered |= 1U << operation_open;
  } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    if (returned->operation.result == ResultKind::ok) on_acknowledged(returned->operation);
    if (returned->operation.kind == OperationKind::read) on_read(returned->operation);
  } else if (const auto* const gone = std::get_if<fact::MemberRemoved>(&fact)) {
    if (!gone->on_leader) return;
    count("member removed");
    leave(gone->node, suspected);
    enter(gone->node, removed);
  } else if (const auto* const added = std::get_if<fact::MemberAdded>(&fact)) {
    if (!added->on_leader) return;
    if (has_entered(removed)) count("member back after its removal");
    leave(added->member.node, removed);
  } else if (const auto* const map = std::get_if<fact::MapApplied>(&fact)) {
    if (map->on_leader) node.map = now_;
    enter(id, new_map, kRecent);
  } else if (is_any<fact::HintStored>(fact)) {
    count("hint stored");
    enter(id, hinting, kRecent);
  } else if (const auto* const ended = std::get_if<fact::HintEnded>(&fact)) {
    if (ended->is_delivered()) count("hint delivered");
  } else if (const auto* const repair = std::get_if<fact::RepairStarted>(&fact)) {
    update_repairs(id);
    for (const NodeId source : repair->sources) enter(source, repair_source, kRecent);
  } else if (update_repairs(id)) {
    is_any<fact::RepairFailed>(fact) ? count("repair failed") : count("repair completed");
  }
}

void PhaseTracker::on_read(const Operation& read) {
  const bool answered = read.result == ResultKind::value || read.result == ResultKind::not_found;
  if (!answered || repairs_ == 0) return;
  const PartitionId partition = run_.world.partition_of_key(read.key);
  for (const auto& [id, node] : run_.world.nodes()) {
    if (node.repairing.contains(partition) && (!read.direct || id == read.served_by)) {
      return count("read during a repair");
    }
  }
}

// An operation depends on the node that answered and on those that stored something while it was
// open. That may include a node too many, but it works for any system.
void PhaseTracker::on_acknowledged(const Operation& operation) {
  const auto consider = [&](NodeId id) {
    if (id == operation.served_by || nodes_[slot(id)].stored <= operation.invoked) return;
    enter(id, acknowledged, kRecent);
  };
  if (!operation.served_by.is_none()) enter(operation.served_by, acknowledged, kRecent);
  constexpr std::size_t kFewNodes = 16;  // With more, visiting each would slow the run down.
  if (nodes_.size() <= kFewNodes || !sees_internals_) {
    for (std::uint32_t n = 1; n < nodes_.size(); ++n) consider(NodeId(n));
  } else if (changes_key(operation.kind)) {
    const World& world = run_.world;
    for (const NodeId id : world.live_owners(world.partition_of_key(operation.key))) consider(id);
  }
}

// ---- Faults --------------------------------------------------------------------------------

// The phases are read before the fault changes them, and count if it touches something.
void PhaseTracker::on_fired(const Step& step) {
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  if (inject == nullptr) return;
  const std::vector<Address> victims =
      victims_of(*inject, {run_.schedule, run_.kernel, run_.world, step.label});
  strike_ = {.cluster_phase = cluster_phase()};
  for (std::uint32_t n = 1; n < nodes_.size(); ++n) {
    // A fault without targets affects the whole cluster.
    const Address address = run_.kernel.address_of(NodeId(n));
    if (!victims.empty() && !std::ranges::binary_search(victims, address)) continue;
    strike_.phases |= phases_of(NodeId(n), run_.kernel.now());
    strike_.last_target = NodeId(n);
  }
}

void PhaseTracker::on_injected(const Step& step, const std::string& /*says*/,
                               const Injection& injection) {
  if (injection.touched == 0) return;
  const std::string& fault = std::get<action::Inject>(step.action).fault;
  seen_.by_fault[fault].push_back(strike_.phases);
  seen_.entered |= strike_.phases;
  if (options_.phases != nullptr) ++(*options_.phases)[fault][std::string(strike_.cluster_phase)];
}

void PhaseTracker::on_end(const RunRecord& /*record*/) {
  if (options_.sightings != nullptr) options_.sightings->strikes = std::move(seen_);
  if (options_.reached != nullptr) {
    *options_.reached =
        coverage_of(run_.schedule, counts_, run_.kernel.traffic(), run_.running->instruments());
  }
}

}  // namespace rejoin::sim
