#include "sim/run/metrics/costs.hpp"

#include <algorithm>
#include <numeric>
#include <variant>

#include "sim/faults/fault.hpp"
#include "sim/run/metrics/figures.hpp"
#include "sim/run/metrics/metrics.hpp"

namespace rejoin::sim {

namespace {

std::uint64_t repair_bytes_of(const Kernel& kernel) {
  return kernel.traffic().bytes_by_purpose[static_cast<std::size_t>(Purpose::repair)];
}

}  // namespace

bool Costs::are_needed_by(const Schedule& schedule) {
  return !schedule.preload.empty() ||
         std::ranges::any_of(schedule.expect.metrics, [](const auto& bound) {
           const auto spec = std::ranges::find(metric_specs(), bound.first, &MetricSpec::name);
           return spec != metric_specs().end() && spec->of == MetricOf::cost;
         });
}

FactSet Costs::interests() const {
  return fact_set<fact::RecordWritten, fact::RecordRemoved, fact::OperationReturned,
                  fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::FaultEnded,
                  fact::StoreRecovered, fact::PartitionDropped, fact::MembersApplied,
                  fact::MapApplied, fact::RepairStarted, fact::RepairCompleted,
                  fact::RepairFailed>();
}

void Costs::on_injected(const Step& step, const std::string& /*says*/, const Injection& injection) {
  if (injection.touched == 0) return;
  const MonotonicTime now = run_.kernel.now();
  if (is_steady_) end_steady_state();
  const FaultTraits fault = traits_of(step);
  has_only_crashes_ = has_only_crashes_ && (fault.ended_by_start || fault.starts);
  // Any fault may lead to a removal, and so to a repair.
  begin_repair(now, fault.heals);
  if (fault.heals) look_at_all(now);
}

void Costs::in_steady_state(MonotonicTime at, const Fact& fact) {
  upkeep_.sample(at.time_since_epoch(), repair_bytes_of(run_.kernel));
  if (std::holds_alternative<fact::RepairStarted>(fact)) upkeep_.on_pass_started();
  if (is_any<fact::RepairCompleted, fact::RepairFailed>(fact)) upkeep_.on_pass_ended();
}

void Costs::end_steady_state() {
  is_steady_ = false;
  const Duration steady = run_.kernel.now().time_since_epoch();
  upkeep_.sample(steady, repair_bytes_of(run_.kernel));
  const PollBytes& polls = system_.storage_use()->poll_bytes;
  daily_polls_ = {.peer = prorated(polls.peer, steady, 24h),
                  .partition = prorated(polls.partition, steady, 24h)};
}

// A repair that is under way goes on, unless the fault that has ended may have blocked it.
void Costs::begin_repair(MonotonicTime at, bool ends_fault) {
  if (!behind_.empty() && (has_only_crashes_ || !ends_fault)) return;
  if (behind_.empty()) longest_repair_ = std::max(longest_repair_, caught_up_ - outage_ended_);
  outage_ended_ = at;
  has_traffic_ = false;
}

void Costs::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const World& world = run_.world;
  if (source.twin) return;
  if (is_steady_) return in_steady_state(at, fact);
  if (is_any<fact::RepairStarted, fact::RepairCompleted, fact::RepairFailed>(fact)) return;
  const auto changed = [&](const Key& key) {
    const KeyHistory* const history = behind_.empty() ? nullptr : world.history_of(key);
    if (history == nullptr) return;
    for (const NodeId owner : world.map().owners_of(history->partition)) {
      look_at(at, owner, *history, false);
    }
  };
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->stored) changed(written->key);
  } else if (const auto* removed = std::get_if<fact::RecordRemoved>(&fact)) {
    changed(removed->key);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    const Operation& operation = returned->operation;
    has_traffic_ = true;
    if (behind_.empty() || operation.result == ResultKind::unavailable) return;
    latencies_.push_back(at - operation.invoked);
    // A delete that is acknowledged makes a missing copy current.
    if (operation.kind == OperationKind::remove) changed(operation.key);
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

void Costs::look_at(MonotonicTime at, NodeId node, const KeyHistory& history, bool may_add) {
  if (run_.world.copy_of(node, history) == Copy::current) {
    if (behind_.erase({history.number, node}) != 0) caught_up_ = at;
  } else if (may_add) {
    behind_.emplace(history.number, node);
  }
}

void Costs::look_at_all(MonotonicTime at) {
  view_ = run_.world.view();
  if (!behind_.empty()) caught_up_ = at;
  behind_.clear();
  for (const KeyHistory* const history : run_.world.histories()) {
    for (const NodeId owner : run_.world.map().owners_of(history->partition)) {
      look_at(at, owner, *history, true);
    }
  }
}

bool Costs::is_fully_redundant() const {
  const World& world = run_.world;
  for (std::uint32_t p = 0; p < world.partition_count(); ++p) {
    const std::size_t wanted = std::min(world.copies_wanted(), run_.schedule.cluster.nodes);
    if (world.live_owners(PartitionId(p)).size() < wanted) return false;
  }
  return behind_.empty();
}

void Costs::add_to(RunRecord& record) {
  const StorageUse& storage = *system_.storage_use();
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
  set("disk_read_bytes", kernel.disk_bytes_read() + storage.read_bytes);
  set("retained_peak_bytes", storage.retained_bytes_max);

  const Duration end = kernel.now().time_since_epoch();
  if (is_steady_) end_steady_state();
  if (const auto price = upkeep_.price(end, repair_bytes_of(kernel))) {
    const std::uint64_t day = price->day_bytes + daily_polls_.peer + daily_polls_.partition;
    set("steady_day_bytes", day);
    set("outage_bytes", price->outage_bytes);
    set("outage_day_bytes", day + price->outage_bytes);
  }

  const Duration longest = std::max(longest_repair_, caught_up_ - outage_ended_);
  record.metrics["redundant_after_ns"] =
      is_fully_redundant() ? std::optional(longest.count()) : std::nullopt;
  // A repair may be too short to meet an operation. Without any traffic, nothing is known.
  if (has_traffic_ || !latencies_.empty())
    record.metrics["repair_latency_p99_ns"] = percentile_of(latencies_, 99).value_or(0);
}

}  // namespace rejoin::sim
