#include "sim/builtin/store_machines.hpp"

#include <algorithm>
#include <functional>

#include "model/algo.hpp"
#include "model/sized_value.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/sync/mechanism.hpp"
#include "sim/builtin/leadership.hpp"
#include "sim/invariants/routed_key.hpp"

namespace rejoin::sim {

namespace {

bool has_blocking_read_repair(const SyncOptions& sync) {
  return algo::any_of(sync.mechanisms, [](const auto& each) {
    const Params& params = each.params;
    return each.name == "read-repair" &&
           (!params.has("mode") || params.get<std::string>("mode") == "blocking");
  });
}

std::uint64_t preloaded_bytes(const Schedule& schedule) {
  constexpr std::uint64_t kRecordOverheadBytes = 128;
  return schedule.preload.keys.count * (schedule.preload.value_bytes + kRecordOverheadBytes);
}

// Jitter can shrink the window of a Raft snapshot to one chunk for each round trip, and the store
// shows no progress until the last chunk has arrived.
Duration time_for_chunks(const Schedule& schedule, std::uint64_t bytes, Duration round_trip) {
  const Duration trip = std::max<Duration>(round_trip, 1ns);
  const auto most = static_cast<std::uint64_t>(kNoCap / 4 / trip);
  const std::uint64_t chunks = std::min(bytes / schedule.node.raft.snapshot_chunk_bytes, most);
  return std::chrono::floor<std::chrono::seconds>(trip * static_cast<std::int64_t>(chunks));
}

// The level of the read that the operation is, or begins with. None if it does not read.
std::optional<Consistency> read_level_of(const Operation& operation, const ClientOptions& client) {
  if (operation.kind == OperationKind::read) return operation.level;
  return client.read_first ? std::optional(client.read) : std::nullopt;
}

}  // namespace

StoreMachines::StoreMachines(const RunView& run, Kernel& kernel)
    : MachineView(run, kernel),
      repair_round_trip_(usual_round_trip(schedule_, Purpose::repair).value_or(0s)) {
  if (const auto needs = replication_of(schedule_.node).needs)
    needs_ = needs(schedule_.node, replication_params(schedule_.node));
}

FactSet StoreMachines::interests() const {
  return kFacts | fact_set<fact::RecordWritten, fact::RepairCompleted, fact::GateOpened,
                           fact::GateClosed, fact::RepairStarted, fact::RepairFailed>();
}

void StoreMachines::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const NodeId node = source.node;
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->cause == fact::WriteCause::repair &&
        world_.node(node).repairing.contains(written->partition))
      copied_ = at;
    return;
  }
  if (const auto* closed = std::get_if<fact::GateClosed>(&fact)) {
    fenced_[node].insert(closed->partition);
  } else if (const auto* opened = std::get_if<fact::GateOpened>(&fact)) {
    fenced_[node].erase(opened->partition);
  } else if (const auto* repaired = std::get_if<fact::RepairCompleted>(&fact)) {
    if (repaired->claims) copied_ = at;
  } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    written_bytes_ += value_size(invoked->operation.value);
  } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
    fenced_.erase(node);
  }
  if (!stopped_.note(node, fact) && kFacts.contains(fact.index()))
    MachineView::after_fact(at, source, fact);
}

Duration StoreMachines::repair_round_trip() const {
  return repair_round_trip_ + added_round_trip();
}

bool StoreMachines::is_in_core(NodeId node) const {
  return std::ranges::binary_search(core().nodes, node);
}

std::size_t StoreMachines::healthy_owners(PartitionId partition) const {
  if (partition.value >= world_.map().partition_count()) return 0;
  return static_cast<std::size_t>(algo::count_if(
      world_.map().owners_of(partition), std::bind_front(&StoreMachines::is_in_core, this)));
}

// A replica that is needed may first have to fetch all data, from each other one. A copy that is
// slower than that counts for as long as it has made progress.
Duration StoreMachines::time_to_copy() const {
  const NetworkOptions& network = schedule_.network;
  std::uint64_t rate = UINT64_MAX;
  for (const std::uint64_t limit :
       {schedule_.node.sync.throttle_bytes_per_s, network.bandwidth_bytes_per_s,
        network.receive_bandwidth_bytes_per_s, network.link_bandwidth_bytes_per_s,
        schedule_.disk.bandwidth_bytes_per_s}) {
    if (limit != 0) rate = std::min(rate, limit);
  }
  const std::uint64_t bytes = written_bytes_ + preloaded_bytes(schedule_);
  const auto seconds = static_cast<std::int64_t>(
      std::min<std::uint64_t>(2 * world_.copies_wanted() * bytes / rate, kNoCap / 4s));
  return std::max<Duration>(seconds * 1s,
                            std::chrono::ceil<std::chrono::seconds>(copied_ - core().since));
}

TimeBound StoreMachines::time_to_detect() const {
  const MembershipOptions& options = schedule_.node.membership;
  const DetectorSpec& detector = *Detectors::find(options.detector);
  const Duration detection =
      detector.detection_time == nullptr
          ? kNoCap
          : detector.detection_time(options,
                                    with_defaults(options.detector_params, detector.params),
                                    schedule_.cluster.nodes);
  // A detector may also lack a limit only with some parameters, as phi-accrual does.
  if (detection >= kNoCap) return MachineView::time_to_detect();
  TimeBound bound = time_to_elect();
  // A detector that only listens, or takes rumors, rightly believes a node that it still hears.
  if (core().hears_outsider && detector.make == nullptr) add_excuse(bound, &excuse::kOneWayCut);
  bound.time += detection;
  return bound;
}

TimeBound StoreMachines::time_to_lead(std::optional<PartitionId> partition) const {
  if (!partition) return time_to_elect();
  const RaftOptions& raft = schedule_.node.raft;
  TimeBound bound = needs_.detector ? time_to_detect() : time_to_elect();
  if (bound &&
      !can_lead(schedule_, world_, *partition, std::bind_front(&StoreMachines::is_in_core, this)))
    bound.excuse = &excuse::kNoCandidate;
  // A leader takes office by an entry, which may wait for a stream that an earlier fault stalled.
  const Duration handover =
      needs_.delay + schedule_.network.stream.rto_max +
      (raft.append_backoff == Duration::zero() ? Duration() : raft.append_backoff_max);
  bound.time += handover + time_to_copy();
  if (!needs_.detector)
    bound.time += time_for_chunks(schedule_, written_bytes_ + preloaded_bytes(schedule_),
                                  repair_round_trip());
  return bound;
}

TimeBound StoreMachines::time_with_leader(PartitionId partition) const {
  const bool is_mapped = partition.value < world_.map().partition_count();
  TimeBound bound = is_mapped ? time_to_lead(partition) : time_to_elect();
  if (healthy_owners(partition) < needs_.owners) add_excuse(bound, &excuse::kTooFewOwners);
  const auto has_stopped = [&](NodeId node) { return stopped_.contains(node, partition); };
  if (needs_.may_need_operator && algo::any_of(core().nodes, has_stopped))
    add_excuse(bound, &excuse::kFollowerStopped);
  return bound;
}

const Excuse* StoreMachines::why_no_quorum(const Operation& operation) const {
  const PartitionId partition = world_.partition_of_key(operation.key);
  const std::size_t healthy = healthy_owners(partition);
  const std::uint32_t copies = world_.copies_wanted();
  const auto needed = [copies](Consistency level) -> std::size_t {
    return level == Consistency::local_quorum ? copies : replicas_needed(level, copies);
  };
  const std::optional<Consistency> read = read_level_of(operation, schedule_.client);
  if (healthy == 0 || healthy < needed(operation.level) || (read && healthy < needed(*read)))
    return &excuse::kTooFewOwners;
  // During a move, an operation needs its level among both the old and the new owners.
  const Move* const move = world_.map().move_of(partition);
  if (move != nullptr) {
    for (const NodeId end : {move->from, move->to}) {
      if (!end.is_none() && !is_in_core(end)) return &excuse::kPartitionMoving;
    }
  }
  // A fenced replica may wait for a source that is outside the core.
  if (!read || schedule_.node.sync.gate == GateMode::open || !core().has_outsider) return nullptr;
  const auto is_fenced = [&](NodeId node) {
    const auto closed = fenced_.find(node);
    return is_in_core(node) && closed != fenced_.end() && closed->second.contains(partition);
  };
  const auto fenced =
      static_cast<std::size_t>(algo::count_if(world_.map().owners_of(partition), is_fenced));
  const bool is_move_fenced = move != nullptr && (is_fenced(move->from) || is_fenced(move->to));
  return healthy - fenced < needed(*read) || is_move_fenced ? &excuse::kReadFenced : nullptr;
}

TimeBound StoreMachines::time_without_leader(const Operation& operation) const {
  TimeBound bound = time_to_elect();
  add_excuse(bound, why_no_quorum(operation));
  const std::optional<Consistency> read = read_level_of(operation, schedule_.client);
  if (!read) return bound;
  const SyncOptions& sync = schedule_.node.sync;
  const Duration trip = repair_round_trip();
  // Each try starts the read again, so it must outlast the repair that the read waits for.
  if (replicas_needed(*read, world_.copies_wanted()) > 1 && has_blocking_read_repair(sync) &&
      schedule_.client.try_timeout < trip + schedule_.disk.sync.max)
    add_excuse(bound, &excuse::kSlowReadRepair);
  if (sync.gate == GateMode::open) return bound;
  // Each mechanism queues a repair of each partition, whose first try may find no repaired source.
  const auto turns = static_cast<std::int64_t>(world_.map().partition_count() *
                                               sync.mechanisms.size() / sync.fetches_in_flight);
  const Duration queue =
      std::chrono::ceil<std::chrono::milliseconds>(turns * (sync.retry_backoff + 4 * trip));
  bound.time += queue + time_to_copy() + sync.fetch_attempts * sync.fetch_timeout;
  return bound;
}

TimeBound StoreMachines::time_to_serve(const Operation& operation) const {
  TimeBound bound;
  if (operation.kind == OperationKind::configure) {
    bound = time_to_elect();
  } else if (replication_of(schedule_.node).has_leader) {
    bound = time_with_leader(world_.partition_of_key(routed_key(operation)));
  } else {
    bound = time_without_leader(operation);
  }
  // A coordinator drops a request that its own clock shows as expired.
  if (!world_.clocks().are_true()) {
    const ClockLedger::Errors clocks = world_.clocks().errors(
        {schedule_.cluster.nodes, schedule_.cluster.clients}, {operation.invoked, kernel_.now()});
    if (clocks.most - clocks.least >= schedule_.client.try_timeout / 2)
      add_excuse(bound, &excuse::kClockSkew);
  }
  const Duration retry = schedule_.network.stream.rto_max + schedule_.node.sync.retry_backoff;
  bound.time += std::max(retry, schedule_.node.sync.fetch_timeout);
  return bound;
}

std::uint32_t StoreMachines::failure_limit() const {
  const MembershipOptions& options = schedule_.node.membership;
  return Detectors::find(options.detector)->counts_failures ? options.failures : 0;
}

const Params* StoreMachines::hint_params() const {
  constexpr const char* kLimits[] = {"cap", "compact_after", "retry", "throttle"};
  for (const SyncOptions::Mechanism& each : schedule_.node.sync.mechanisms) {
    if (Mechanisms::find(each.name)->keeps_hints &&
        algo::all_of(kLimits, [&each](const char* name) { return each.params.has(name); }))
      return &each.params;
  }
  return nullptr;
}

}  // namespace rejoin::sim
