#include "sim/builtin/measures/costs.hpp"

#include <algorithm>
#include <numeric>
#include <variant>

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/measures/figures.hpp"

namespace rejoin::sim {

namespace {

std::uint64_t repair_bytes_of(const Kernel& kernel) {
  return kernel.traffic().bytes_by_purpose[static_cast<std::size_t>(Purpose::repair)];
}

}  // namespace

bool Costs::are_needed_by(const Schedule& schedule) {
  return !schedule.preload.empty() || schedule.limits.measure_repair ||
         algo::any_of(schedule.expect.metrics, [](const auto& bound) {
           const auto spec = algo::find(metric_specs(), bound.first, &MetricSpec::name);
           return spec != metric_specs().end() &&
                  (spec->of == MetricOf::cost || spec->of == MetricOf::recovery);
         });
}

FactSet Costs::interests() const {
  return RecoveryPhases::interests() |
         fact_set<fact::RecordWritten, fact::RecordRemoved, fact::OperationReturned,
                  fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::FaultEnded,
                  fact::StoreRecovered, fact::PartitionDropped, fact::MembersApplied,
                  fact::MapApplied, fact::RepairStarted, fact::RepairCompleted, fact::RepairFailed,
                  fact::HintEnded, fact::SnapshotInstalled, fact::OperationAbandoned>();
}

void Costs::on_injected(const Step& step, const std::string& /*says*/, const Injection& injection) {
  if (injection.touched == 0) return;
  const MonotonicTime now = run_.kernel.now();
  if (is_steady_) end_steady_state();
  const FaultTraits fault = traits_of(step);
  has_only_crashes_ = has_only_crashes_ && (fault.ended_by_start || fault.starts);
  // Any fault may lead to a removal, and so to a repair.
  begin_repair(now, fault.heals);
  if (!fault.heals) return;
  phases_.on_fault_ended();
  look_at_all(now);
}

void Costs::on_repair_sent(Address from, Address to, ByteView frame, const Tag& tag,
                           std::uint64_t bytes) {
  const auto records = [this] { return ledger_.sums().needed + ledger_.sums().needless; };
  const std::int64_t before = records();
  ledger_.on_sent(from, to, frame, tag, bytes);
  const bool has_records = records() != before;
  if (!has_records && tag.attempt == 0) return;
  phases_.on_sent(run_.kernel.now(), {.from = ledger_.node_at(from),
                                      .to = ledger_.node_at(to),
                                      .has_records = has_records,
                                      .is_retry = tag.attempt != 0});
}

Costs::Period Costs::longest_repair() const {
  const Period last{outage_ended_, caught_up_ - outage_ended_};
  return last.length > longest_repair_.length ? last : longest_repair_;
}

void Costs::in_steady_state(MonotonicTime at, const Fact& fact) {
  upkeep_.sample(at.time_since_epoch(), repair_bytes_of(run_.kernel));
  if (std::holds_alternative<fact::RepairStarted>(fact)) upkeep_.on_pass_started();
  if (is_any<fact::RepairCompleted, fact::RepairFailed>(fact)) upkeep_.on_pass_ended();
}

void Costs::end_steady_state() {
  is_steady_ = false;
  day_.on_first_fault(run_.kernel, storage_);
  const Duration steady = run_.kernel.now().time_since_epoch();
  upkeep_.sample(steady, repair_bytes_of(run_.kernel));
  steady_ = ledger_.sums();
  const Duration idle = upkeep_.idle_time();
  daily_polls_ =
      prorated(storage_.poll_bytes - (idle == 0ns ? 0 : idle_polls_), steady - idle, 24h);
}

// A repair that is under way goes on, unless the fault that has ended may have blocked it.
void Costs::begin_repair(MonotonicTime at, bool ends_fault) {
  if (edges_.empty() || edges_.back().at != at) edges_.push_back({.at = at});
  if (is_repairing() && (has_only_crashes_ || !ends_fault)) return;
  if (!is_repairing()) longest_repair_ = longest_repair();
  outage_ended_ = at;
  has_traffic_ = false;
}

void Costs::on_workload(const Step& step, int change) {
  if (!std::holds_alternative<action::Workload>(step.action)) return;
  if (change > 0) stalls_.on_workload_started(step, run_.kernel.now());
  day_.on_workloads(change, run_.kernel, storage_);
  if (is_steady_ && upkeep_.begin_load(run_.kernel.now().time_since_epoch()))
    idle_polls_ = storage_.poll_bytes;
}

void Costs::on_operation(MonotonicTime at, const Operation& operation, bool has_failed) {
  has_traffic_ = true;
  stalls_.on_ended(run_.schedule, at, operation, has_failed);
  if (!is_repairing()) return;
  latencies_.add(at - operation.invoked, has_failed);
  if (!has_failed && changes_key(operation.kind)) look_at_key(at, operation.key, true);
}

bool Costs::absorb_repair(NodeId node, const Fact& fact) {
  if (const auto* started = std::get_if<fact::RepairStarted>(&fact)) {
    if (started->claims) catching_up_.emplace(node, started->partition);
    if (!started->claims) passes_.emplace(started->partition, node);
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    catching_up_.erase({node, completed->partition});
    passes_.erase({completed->partition, node});
  } else if (const auto* failed = std::get_if<fact::RepairFailed>(&fact)) {
    catching_up_.erase({node, failed->partition});
    passes_.erase({failed->partition, node});
  } else if (const auto* snapshot = std::get_if<fact::SnapshotInstalled>(&fact)) {
    snapshots_ += snapshot->group == kClusterGroup ? 0U : 1U;
  } else {
    if (is_any<fact::ProcessStarted>(fact)) {
      algo::erase_if(catching_up_, [node](const auto& each) { return each.first == node; });
      algo::erase_if(passes_, [node](const auto& each) { return each.second == node; });
      ledger_.on_started(node);
    }
    return is_any<fact::HintEnded>(fact);
  }
  return true;
}

void Costs::look_at_key(MonotonicTime at, const Key& key, bool is_acknowledged) {
  const KeyHistory* const history = behind_.empty() ? nullptr : run_.world.history_of(key);
  if (history == nullptr) return;
  for (const NodeId owner : run_.world.map().owners_of(history->partition))
    look_at(at, owner, *history,
            is_acknowledged && catching_up_.contains({owner, history->partition}));
}

void Costs::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const World& world = run_.world;
  if (source.twin) return;
  causes_.absorb(source, fact);
  phases_.on_fact(at, source.node, fact);
  if (is_any<fact::FullCopyBegun, fact::HintStored, fact::MemberAdded, fact::MemberUpdated,
             fact::MemberRemoved>(fact))
    return;
  if (is_steady_) {
    // A pass may still be under way when the first fault comes.
    const auto* const started = std::get_if<fact::RepairStarted>(&fact);
    if ((started != nullptr && !started->claims) ||
        is_any<fact::RepairCompleted, fact::RepairFailed>(fact))
      absorb_repair(source.node, fact);
    return in_steady_state(at, fact);
  }
  if (absorb_repair(source.node, fact)) return;
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (!written->stored) return;
    if (written->cause == fact::WriteCause::repair) on_repair_write(at, source.node, written->key);
    look_at_key(at, written->key, false);
  } else if (const auto* removed = std::get_if<fact::RecordRemoved>(&fact)) {
    look_at_key(at, removed->key, false);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    on_operation(at, returned->operation, returned->operation.result == ResultKind::unavailable);
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    on_operation(at, abandoned->operation, true);
  } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&fact)) {
    const auto* const places = world.node(source.node).records.find(dropped->partition.value);
    if (places == nullptr) return;
    for (const ShadowNode::Place place : *places) {
      if (place.of->history != nullptr) look_at(at, source.node, *place.of->history, true);
    }
  } else if (!is_any<fact::MembersApplied, fact::MapApplied>(fact) || view_ != world.view()) {
    if (is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::FaultEnded>(fact)) {
      begin_repair(at, std::holds_alternative<fact::FaultEnded>(fact));
    }
    look_at_all(at);
  }
}

bool Costs::is_in_pass(NodeId node, PartitionId partition) const {
  const auto pass = passes_.lower_bound({partition, NodeId{}});
  return pass != passes_.end() && pass->first == partition &&
         !catching_up_.contains({node, partition});
}

void Costs::on_repair_write(MonotonicTime at, NodeId node, const Key& key) {
  if (passes_.empty() || edges_.empty() || edges_.back().pass_repair) return;
  // Once a crash is repaired, a pass can only overtake a write that is on its way.
  if (has_only_crashes_ && !is_repairing()) return;
  if (is_in_pass(node, run_.world.partition_of_key(key))) edges_.back().pass_repair = at;
}

void Costs::look_at(MonotonicTime at, NodeId node, const KeyHistory& history, bool may_add) {
  if (run_.world.copy_of(node, history) == Copy::current) {
    if (behind_.erase({history.number, node}) != 0) caught_up_ = at;
  } else if (may_add) {
    behind_.emplace(history.number, node);
  }
}

void Costs::look_at_all(MonotonicTime at) {
  view_ = run_.world.view();
  if (is_repairing()) caught_up_ = at;
  const PartitionMap& map = run_.world.map();
  is_replacing_ = algo::any_of(map.moves, [&](const Move& move) {
    const auto is_member = [this](NodeId owner) { return run_.world.node(owner).member; };
    const auto copies = algo::count_if(map.owners_of(move.partition), is_member);
    return std::cmp_less(copies, run_.world.copies_wanted());
  });
  behind_.clear();
  for (const KeyHistory* const history : run_.world.histories()) {
    for (const NodeId owner : run_.world.map().owners_of(history->partition)) {
      look_at(at, owner, *history, true);
    }
  }
}

void Costs::count_copies(CostDetails& details) const {
  const World& world = run_.world;
  details.copies_wanted = std::min(world.copies_wanted(), run_.schedule.cluster.nodes);
  details.copies_left = details.copies_wanted;
  for (std::uint32_t p = 0; p < world.partition_count(); ++p) {
    const auto running = static_cast<std::uint32_t>(world.live_owners(PartitionId(p)).size());
    details.copies_left = std::min(details.copies_left, running);
  }
}

void Costs::count_unrepaired(CostDetails& details) const {
  const World& world = run_.world;
  for (const KeyHistory* const history : world.histories()) {
    const auto is_current = [&](NodeId owner) {
      return world.copy_of(owner, *history) == Copy::current;
    };
    if (algo::all_of(world.map().owners_of(history->partition), is_current)) continue;
    details.unrepaired_keys += run_.schedule.node.sync.scale;
    if (history->writes[history->newest.back()].kind == OperationKind::remove)
      details.undeleted_keys += run_.schedule.node.sync.scale;
  }
}

bool Costs::has_stale_copies() const {
  // A copy can also fall behind without an outage, as under packet loss.
  if (!behind_.empty()) return true;
  CostDetails now;
  count_unrepaired(now);
  return now.unrepaired_keys != 0;
}

void Costs::add_to(RunRecord& record) {
  const auto set = [&record](const char* name, std::uint64_t value) {
    record.metrics[name] = static_cast<std::int64_t>(value);
  };
  const Kernel& kernel = run_.kernel;
  const Traffic& traffic = kernel.traffic();
  if (!run_.schedule.topology.sites.empty()) {
    const auto sum = [](const auto& bytes) {
      return std::accumulate(bytes.begin(), bytes.end(), std::uint64_t{0});
    };
    set("cross_zone_bytes", sum(traffic.cross_zone_bytes));
    set("same_zone_bytes", sum(traffic.same_zone_bytes));
    set("repair_cross_zone_bytes",
        traffic.cross_zone_bytes[static_cast<std::size_t>(Purpose::repair)]);
  }
  set("disk_read_bytes", kernel.disk_bytes_read() + storage_.read_bytes);
  set("retained_peak_bytes", storage_.retained_bytes_max);
  std::uint64_t space = 0;
  std::uint64_t tombstones = 0;
  for (const auto& [id, node] : run_.world.nodes()) {
    space += kernel.disk_space(kernel.address_of(id));
    for (const KeyHistory* const history : run_.world.histories()) {
      const ShadowRecord* const held = history->stored->remembered_by(node);
      tombstones += held != nullptr && held->deleted && !held->erased ? 1U : 0U;
    }
  }
  set("disk_space_bytes", space);
  set("tombstones_kept", tombstones);

  const Duration end = kernel.now().time_since_epoch();
  if (is_steady_) end_steady_state();
  const Upkeep::Price price = upkeep_.price(end, repair_bytes_of(kernel));
  const std::uint64_t day = price.day_bytes + daily_polls_;
  lacks_passes_ = price.lacks_passes;
  set("steady_day_bytes", day);
  set("outage_bytes", price.outage_bytes);
  set("outage_day_bytes", day + price.outage_bytes);
  set("full_copies", storage_.full_copies + snapshots_);
  const auto upkeep = [this](std::uint64_t bytes) {
    return steady_.scaled_to(static_cast<std::int64_t>(bytes));
  };
  record.cost_details.ledgers.insert(
      {{"repair_bytes", ledger_.sums()},
       {"outage_bytes", ledger_.sums() - upkeep(repair_bytes_of(kernel) - price.outage_bytes)},
       {"steady_day_bytes",
        upkeep(price.day_bytes) + Ledger{.probes = static_cast<std::int64_t>(daily_polls_)}}});
  count_unrepaired(record.cost_details);
  count_copies(record.cost_details);
  record.cost_details.fault_edges = edges_;
  stalls_.add_to(record.cost_details);
  record.cost_details.halted = causes_.halted;

  const bool is_fully_redundant =
      behind_.empty() && record.cost_details.copies_left == record.cost_details.copies_wanted;
  record.metrics["redundant_after_ns"] =
      is_fully_redundant ? std::optional(longest_repair().length.count()) : std::nullopt;
  // A repair may be too short to meet an operation. Without any traffic, nothing is known.
  latencies_.report("repair_latency_p99_ns", 99, record.metrics, record.cost_details);
  if (has_traffic_ && latencies_.empty()) set("repair_latency_p99_ns", 0);
}

void Costs::add_totals(RunRecord& record) {
  day_.add_to(record, run_.kernel, storage_);
  if (!lacks_passes_) return;
  for (const char* name :
       {"steady_day_bytes", "outage_bytes", "outage_day_bytes", "upkeep_day_bytes",
        "total_day_bytes", "same_zone_day_bytes", "cross_zone_day_bytes"}) {
    if (record.metrics.contains(name))
      record.cost_details.without_passes[name] = std::exchange(record.metrics[name], std::nullopt);
  }
}

}  // namespace rejoin::sim
