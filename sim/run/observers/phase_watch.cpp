#include "sim/run/observers/phase_watch.hpp"

#include <algorithm>
#include <bit>

#include "model/hash.hpp"
#include "sim/run/systems/own_replica.hpp"

namespace rejoin::sim {

namespace {
namespace watching {

constexpr Duration kJust = 50ms;      // a few round trips and a sync
constexpr Duration kStartup = 500ms;  // a process reads its disk and finds its peers
// Of one kind. A longer run offers only its first ones as aims.
constexpr std::size_t kReliancesMax = 1U << 16U;

// Families of features.
enum Family : std::uint8_t { state = 1, count, strike, overlap, interrupted, sequence, message };

constexpr FactSet kMachine =
    fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::SyncRequested,
             fact::SyncCompleted, fact::RecordWritten>();
constexpr FactSet kConsensus =
    fact_set<fact::BecameLeader, fact::LostLeadership, fact::LeadingShown, fact::VoteGranted,
             fact::EntryAppended, fact::LogTruncated, fact::Committed, fact::Claimed,
             fact::LogCompacted, fact::SnapshotInstalled>();
constexpr FactSet kCluster =
    fact_set<fact::HealthChecked, fact::MemberRemoved, fact::MemberAdded, fact::MapApplied,
             fact::RepairStarted, fact::RepairCompleted, fact::RepairFailed, fact::HintStored,
             fact::OperationReturned>();
// Turning points: the state in which a node meets one is a feature.
constexpr FactSet kTurns =
    fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
             fact::StorageCorrupt, fact::MessageRejected, fact::BecameLeader, fact::LostLeadership,
             fact::LeadingShown, fact::VoteGranted, fact::LogTruncated, fact::SnapshotInstalled,
             fact::MemberAdded, fact::MemberRemoved, fact::RebalanceRefused, fact::RepairFailed,
             fact::PartitionDropped, fact::HintEnded, fact::ConflictLost,
             fact::OperationAbandoned>();

// The hosts that the fault takes out of action, or else all that it names; in order.
std::vector<Address> victims_of(const action::Inject& inject, const Moment& moment) {
  const FaultSpec& fault = *Faults::find(inject.fault);
  const Targets targets = find_targets(fault, inject.params, moment);
  std::vector<Address> out;
  for (const auto& [param, hosts] : targets.hosts) {
    if (!fault.nemesis.out.empty() && param != fault.nemesis.out) continue;
    out.insert(out.end(), hosts.begin(), hosts.end());
  }
  for (const auto& [param, sets] : targets.sets) {
    const auto largest = std::max_element(
        sets.begin(), sets.end(), [](const auto& a, const auto& b) { return a.size() < b.size(); });
    for (auto set = sets.begin(); set != sets.end(); ++set) {
      if (set != largest || sets.size() == 1) out.insert(out.end(), set->begin(), set->end());
    }
  }
  std::stable_sort(out.begin(), out.end());
  return out;
}

// The first fields of a message of kind kOwnMessage.
struct MessageHead {
  NodeId from;
  std::string name;
  REJOIN_FIELDS(from, name)
};

std::uint64_t magnitude(std::uint64_t number) {
  return static_cast<std::uint64_t>(64 - std::countl_zero(number));
}

}  // namespace watching
}  // namespace

PhaseWatch::PhaseWatch(const Schedule& schedule, bool guides, Sightings& out)
    : guides_(guides),
      is_builtin_(schedule.cluster.system.name.empty()),
      out_(out),
      nodes_(std::size_t{schedule.cluster.nodes} + 1),
      seen_(guides ? kFeatureCount : 0) {}

PhaseWatch::Node& PhaseWatch::node_of(NodeId id) {
  return nodes_[id.value < nodes_.size() ? id.value : 0];
}

void PhaseWatch::enter(NodeId id, Phase phase, MonotonicTime until) {
  node_of(id).until[phase] = until;
  out_.strikes.entered |= 1U << phase;
}

void PhaseWatch::set_leading(MonotonicTime at, NodeId id, bool leads) {
  if (leads == (at < node_of(id).until[leading])) return;
  if (!leads) {
    --leaders_;
    return leave(id, leading);
  }
  ++leaders_;
  enter(id, leading);
  enter(id, elected, at + watching::kJust);
  out_.strikes.entered |= 1U << leaderless;
  rely(Reliance::vote, at, id);
}

NodePhases PhaseWatch::phases_of(NodeId id, MonotonicTime at, const World& world) {
  const Node& node = node_of(id);
  NodePhases out = world.open_operations() != 0 ? 1U << operation_open : 0U;
  // A system in which nobody ever leads does not lack a leader.
  const bool elects = is_builtin_ || (out_.strikes.entered >> leading & 1U) != 0;
  if (elects && leaders_ == 0) out |= 1U << leaderless;
  for (unsigned phase = 0; phase < kPhases; ++phase) {
    if (at < node.until[phase]) out |= 1U << phase;
  }
  return out;
}

void PhaseWatch::watch(MonotonicTime at, const FactSource& source, const Fact& fact,
                       const World& world) {
  if (source.twin) return;
  const std::size_t kind = fact.index();
  ++facts_[kind];
  if (guides_ && watching::kTurns.contains(kind)) {
    const std::uint64_t cluster = mix(std::min(down_, 3U), std::min(leaders_, 2U));
    see(mix(mix(watching::state, fact.index()), mix(phases_of(source.node, at, world), cluster)),
        at);
  }
  if (watching::kCluster.contains(kind)) return on_cluster(at, source.node, fact, world);
  if (source.node.is_none()) return;
  if (watching::kMachine.contains(kind)) return on_machine(at, source.node, fact);
  if (watching::kConsensus.contains(kind)) on_consensus(at, source.node, fact);
}

void PhaseWatch::on_machine(MonotonicTime at, NodeId id, const Fact& fact) {
  Node& node = node_of(id);
  const bool is_down = at < node.until[down];
  if (is_any<fact::RecordWritten>(fact)) {
    node.stored = at;
  } else if (const auto* const asked = std::get_if<fact::SyncRequested>(&fact)) {
    node.stored = at;
    node.last_sync = asked->count;
    enter(id, syncing);
    rely(Reliance::sync, at, id);
  } else if (const auto* const done = std::get_if<fact::SyncCompleted>(&fact)) {
    if (done->count >= node.last_sync) leave(id, syncing);
  } else if (is_any<fact::ProcessStarted>(fact)) {
    if (!is_down) return;
    --down_;
    leave(id, down);
    enter(id, restarted, at + watching::kStartup);
  } else if (!is_down) {
    ++down_;
    set_leading(at, id, false);
    for (const Phase phase : {restarted, syncing, uncommitted, repairing}) leave(id, phase);
    enter(id, down);
  }
}

void PhaseWatch::on_consensus(MonotonicTime at, NodeId id, const Fact& fact) {
  const MonotonicTime soon = at + watching::kJust;
  if (const auto* const entry = std::get_if<fact::EntryAppended>(&fact)) {
    node_of(id).appended = entry->index;
    enter(id, uncommitted);
  } else if (const auto* const commit = std::get_if<fact::Committed>(&fact)) {
    if (commit->index >= node_of(id).appended) leave(id, uncommitted);
    for (const fact::RaftServer& holder : commit->holders) {
      enter(holder.node, committed, soon);
      rely(Reliance::commit, at, holder.node);
    }
  } else if (is_any<fact::Claimed>(fact)) {
    // A claim is how a system of others says that something is decided.
    enter(id, committed, soon);
    rely(Reliance::commit, at, id);
  } else if (is_any<fact::VoteGranted>(fact)) {
    enter(id, voted, soon);
    rely(Reliance::vote, at, id);
  } else if (is_any<fact::LogTruncated>(fact)) {
    leave(id, uncommitted);
  } else if (is_any<fact::LogCompacted, fact::SnapshotInstalled>(fact)) {
    enter(id, snapshot, soon);
  } else if (const auto* const shown = std::get_if<fact::LeadingShown>(&fact)) {
    set_leading(at, id, shown->leads);
  } else {
    set_leading(at, id, is_any<fact::BecameLeader>(fact));
  }
}

void PhaseWatch::on_cluster(MonotonicTime at, NodeId id, const Fact& fact, const World& world) {
  const MonotonicTime soon = at + watching::kJust;
  if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    if (returned->operation.result == ResultKind::ok)
      on_acknowledged(at, returned->operation, world);
  } else if (const auto* const check = std::get_if<fact::HealthChecked>(&fact)) {
    if (check->healthy) return leave(check->target, suspected);
    enter(check->target, suspected);
  } else if (const auto* const gone = std::get_if<fact::MemberRemoved>(&fact)) {
    if (!gone->on_leader) return;
    leave(gone->node, suspected);
    enter(gone->node, removed);
  } else if (const auto* const added = std::get_if<fact::MemberAdded>(&fact)) {
    if (added->on_leader) leave(added->member.node, removed);
  } else if (is_any<fact::MapApplied>(fact)) {
    enter(id, new_map, soon);
  } else if (is_any<fact::HintStored>(fact)) {
    enter(id, hinting, soon);
  } else if (const auto* const repair = std::get_if<fact::RepairStarted>(&fact)) {
    if (repair->claims) enter(id, repairing);
    for (const NodeId source : repair->sources) enter(source, repair_source, soon);
  } else if (at < node_of(id).until[repairing] && world.node(id).repairing.empty()) {
    leave(id, repairing);
  }
}

// It depended on the node that answered, and on those that stored something while it was open.
// That may be a node too many, but it can be told of any system.
void PhaseWatch::on_acknowledged(MonotonicTime at, const Operation& operation, const World& world) {
  const auto depends_on = [&](NodeId id) {
    enter(id, acknowledged, at + watching::kJust);
    rely(Reliance::write, at, id);
  };
  const auto look_at = [&](NodeId id) {
    if (id != operation.served_by && node_of(id).stored > operation.invoked) depends_on(id);
  };
  if (!operation.served_by.is_none()) depends_on(operation.served_by);
  constexpr std::size_t kFewNodes = 16;  // beyond these, a look at each would slow the run down
  if (nodes_.size() <= kFewNodes || !is_builtin_) {
    for (std::uint32_t n = 1; n < nodes_.size(); ++n) look_at(NodeId(n));
  } else if (changes_key(operation.kind)) {
    for (const NodeId id : world.live_owners(world.partition_of_key(operation.key))) look_at(id);
  }
}

void PhaseWatch::on_send(MonotonicTime at, std::uint64_t /*event*/, Address from, Address /*to*/,
                         ByteView frame, const Tag& tag) {
  if (tag.kind != kOwnMessage || is_client(from)) return;
  const std::optional<Frame> decoded = decode_frame(frame);
  const auto head = decoded ? decode<watching::MessageHead>(decoded->body) : std::nullopt;
  if (!head) return;
  Node& node = node_of(head->from);
  // The packets of a real program have few names; their sizes tell a heartbeat from a snapshot.
  const std::uint64_t kind = mix(hash64(head->name), watching::magnitude(frame.size()));
  const unsigned role =
      (at < node.until[leading] ? 1U : 0U) | (at < node.until[restarted] ? 2U : 0U);
  see(mix(mix(watching::sequence, role), mix(node.last_message, kind)), at);
  node.last_message = kind;
}

void PhaseWatch::before_strike(const action::Inject& inject, const Moment& moment) {
  const std::vector<Address> victims = watching::victims_of(inject, moment);
  struck_ = 0;
  struck_message_ = 0;
  for (std::uint32_t n = 1; n < nodes_.size(); ++n) {
    const Address address = moment.kernel.address_of(NodeId(n));
    // A fault that names nobody is one of the whole cluster.
    if (!victims.empty() && !std::binary_search(victims.begin(), victims.end(), address)) continue;
    struck_ |= phases_of(NodeId(n), moment.kernel.now(), moment.world);
    struck_message_ = nodes_[n].last_message;
  }
}

void PhaseWatch::after_strike(const action::Inject& inject, MonotonicTime at) {
  out_.strikes.by_fault[inject.fault].push_back(struck_);
  out_.strikes.entered |= struck_;
  if (!guides_) return;
  const std::uint64_t fault = hash64(inject.fault);
  for (unsigned phase = 0; phase < kPhases; ++phase) {
    if ((struck_ >> phase & 1U) != 0) see(mix(mix(watching::strike, fault), phase), at);
  }
  see(mix(mix(watching::interrupted, fault), struck_message_), at);
  for (const auto& [other, until] : in_force_) {
    if (at < until) see(mix(mix(watching::overlap, fault), other), at);
  }
  MonotonicTime& until = in_force_[fault];
  until = std::max(until, at + inject.lasts.value_or(watching::kStartup));
}

void PhaseWatch::finish(const Kernel& kernel) {
  if (facts_[fact_index<fact::OperationInvoked>()] != 0) {
    out_.strikes.entered |= 1U << operation_open;
  }
  if (!guides_) return;
  // Counts in powers of two, so that ten elections differ from two but not from eleven.
  for (std::size_t kind = 0; kind < facts_.size(); ++kind) {
    if (facts_[kind] == 0) continue;
    see(mix(mix(watching::count, kind), watching::magnitude(facts_[kind])), kernel.now());
  }
  const auto& sent = kernel.traffic().kinds;
  for (const MessageSpec& spec : message_specs()) {
    if (!sent[spec.kind.value % sent.size()]) continue;
    see(mix(watching::message, spec.kind.value), kernel.now());
  }
}

void PhaseWatch::rely(Reliance::Kind kind, MonotonicTime at, NodeId id) {
  if (!guides_ || out_.reliances[kind].size() == watching::kReliancesMax) return;
  out_.reliances[kind].push_back({.at = at, .node = id});
}

void PhaseWatch::see(std::uint64_t feature, MonotonicTime at) {
  const auto slot = static_cast<std::uint32_t>(mix(feature, 0) % kFeatureCount);
  if (seen_[slot]) return;
  seen_[slot] = true;
  out_.features.push_back(slot);
  out_.first_seen.push_back(at);
}

}  // namespace rejoin::sim
