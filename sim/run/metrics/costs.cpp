#include "sim/run/metrics/costs.hpp"

#include <algorithm>
#include <variant>

#include "protocols/replication/replication.hpp"
#include "sim/run/metrics/figures.hpp"
#include "sim/run/metrics/metrics.hpp"

namespace rejoin::sim {

namespace {

std::uint64_t repair_bytes_of(const Kernel& kernel) {
  return kernel.traffic().bytes_by_purpose[static_cast<std::size_t>(Purpose::repair)];
}

// What `bytes` in the time `measured` come to in the time `wanted`.
std::uint64_t prorated(std::uint64_t bytes, Duration measured, Duration wanted) {
  using Wide = unsigned __int128;
  if (measured <= 0ns) return 0;
  return static_cast<std::uint64_t>(Wide{bytes} * static_cast<Wide>(wanted.count()) /
                                    static_cast<Wide>(measured.count()));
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
                  fact::MapApplied>();
}

void Costs::on_injected(const Step& step, const std::string& /*says*/, const Injection& injection) {
  if (injection.touched == 0) return;
  const MonotonicTime now = run_.kernel.now();
  if (!first_fault_) {
    first_fault_ = now;
    steady_bytes_ = repair_bytes_of(run_.kernel);
  }
  if (std::get<action::Inject>(step.action).fault != "heal") return;
  outage_ended_ = now;
  look_at_all(now);
}

void Costs::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const World& world = run_.world;
  if (!first_fault_ || source.twin) return;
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
      outage_ended_ = at;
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

void Costs::add_to(RunRecord& record, const StorageUse& storage) const {
  const auto set = [&record](const char* name, std::uint64_t value) {
    record.metrics[name] = static_cast<std::int64_t>(value);
  };
  const Kernel& kernel = run_.kernel;
  const Traffic& traffic = kernel.traffic();
  set("cross_zone_bytes", traffic.cross_zone_bytes);
  set("same_zone_bytes", traffic.same_zone_bytes);
  set("repair_cross_zone_bytes", traffic.repair_cross_zone_bytes);
  set("disk_read_bytes", kernel.disk_bytes_read() + storage.read_bytes);
  if (run_.schedule.node.replication.name != "raft") {
    set("retained_peak_bytes", storage.retained_bytes_max);
  }

  const Duration steady = first_fault_.value_or(kernel.now()).time_since_epoch();
  const std::uint64_t all = repair_bytes_of(kernel);
  const std::uint64_t before = first_fault_ ? steady_bytes_ : all;
  const std::uint64_t upkeep = prorated(before, steady, kernel.now().time_since_epoch());
  const std::uint64_t outage = all - std::min(all, upkeep);
  // Without a single pass in the steady state, its upkeep would seem to be free.
  const auto has_passed = [steady](const SyncOptions::Mechanism& each) {
    if (!each.params.has("period") || !each.params.has("jitter")) return true;
    return each.params.get<Duration>("period") + each.params.get<Duration>("jitter") < steady;
  };
  if (replication_of(run_.schedule.node).has_leader ||
      std::ranges::all_of(run_.schedule.node.sync.mechanisms, has_passed)) {
    set("steady_day_bytes", prorated(before, steady, 24h));
    set("outage_bytes", outage);
    set("outage_day_bytes", prorated(before, steady, 24h) + outage);
  }

  record.metrics["redundant_after_ns"] =
      is_fully_redundant() ? std::optional(std::max(0ns, caught_up_ - outage_ended_).count())
                           : std::nullopt;
  record.metrics["repair_latency_p99_ns"] = percentile_of(latencies_, 99).value_or(0);
}

}  // namespace rejoin::sim
