#include "sim/builtin/measures/cluster_metrics.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "model/algo.hpp"
#include "model/math.hpp"
#include "sim/system/cluster.hpp"

namespace rejoin::sim {

namespace {

// A verdict on a node that restarted less than this ago is late rather than false.
constexpr Duration kVerdictLag = 10s;

std::int64_t millionths(double value) {
  return static_cast<std::int64_t>(std::floor(value * 1e6 + 0.5));
}

}  // namespace

void ClusterMetrics::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (source.twin || source.node.is_none()) return;
  if (is_any<fact::MapApplied, fact::BecameLeader, fact::BecamePrimary>(fact) &&
      run_.world.clusters().is_foreign(source.node)) {
    return;
  }
  if (const auto* applied = std::get_if<fact::MapApplied>(&fact)) return on_map(applied->map);
  if (const auto* next = std::get_if<fact::BecamePrimary>(&fact)) {
    auto& [epoch, primary] = primaries_[next->partition];
    if (next->epoch < epoch) return;
    if (!primary.is_none() && primary != source.node) ++failovers_;
    epoch = next->epoch;
    primary = source.node;
    return;
  }
  if (const auto* leads = std::get_if<fact::BecameLeader>(&fact)) {
    if (leads->group != kClusterGroup || leads->term <= led_) return;
    if (led_.is_none()) {
      led_ = Term(1);
      for (const auto& [node, log] : run_.schedule.cluster.initial_logs)
        led_ = std::max(led_, log.term);
    }
    if (leads->term > led_)
      split_votes_ += static_cast<std::int64_t>(leads->term.value - led_.value - 1);
    led_ = leads->term;
    return;
  }
  if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) on_crash(at, source.node);
  if (const auto change = views_.absorb(at, source.node, fact, run_.world))
    on_change(at, source.node, *change);
}

void ClusterMetrics::on_crash(MonotonicTime at, NodeId node) {
  Outage& outage = outages_[node].emplace_back(Outage{.began = at});
  const fact::MemberInfo* const member = member_named(node, run_.world);
  if (member == nullptr) return;
  for (const NodeId observer : views_.observers(run_.world)) {
    if (views_.entry_of(observer, *member).health == fact::Health::down) outage.first = 0s;
  }
}

void ClusterMetrics::on_change(MonotonicTime at, NodeId observer,
                               const HealthViews::Change& change) {
  const fact::Health health = change.after.health;
  if (health == fact::Health::alive) {
    mistakes_.erase({change.target, fact::Health::down});
    mistakes_.erase({change.target, fact::Health::suspect});
    return;
  }
  const ShadowNode& target = run_.world.node(change.target);
  const auto outages = outages_.find(change.target);
  const bool has_crashed = outages != outages_.end();
  if (!target.up || (has_crashed && at - target.started < kVerdictLag)) {
    if (target.up || !has_crashed || health != fact::Health::down) return;
    Outage& outage = outages->second.back();
    // A new leader, or a process that started after the crash, had to find it out anew.
    const bool is_new =
        !views_.is_distributed() || run_.world.node(observer).started > outage.began;
    if (outage.first && is_new) return;
    outage.last = at - outage.began;
    if (!outage.first) outage.first = outage.last;
    return;
  }
  // Gossip about a verdict can outlive its refutation. It then has a version that was seen before.
  const std::pair about(change.after.incarnation, change.after.version);
  auto& newest = newest_mistaken_[{change.target, health}];
  if (views_.is_distributed() && about <= newest) return;
  const bool is_other_life = std::exchange(newest, about).first != about.first;
  if (!mistakes_.emplace(change.target, health).second && !is_other_life) return;
  ++(health == fact::Health::down ? false_positives_ : false_suspicions_);
}

void ClusterMetrics::on_map(const std::shared_ptr<const PartitionMap>& map) {
  if (map == nullptr || (map_ != nullptr && map->epoch <= map_->epoch)) return;
  const auto copying = algo::count(map->moves, false, &Move::is_switched);
  transfers_max_ = std::max<std::int64_t>(transfers_max_, copying);
  const std::shared_ptr<const PartitionMap> old = std::exchange(map_, map);
  if (old == nullptr || old->partition_count() != map->partition_count()) return;
  std::int64_t gained = 0;
  for (std::uint32_t p = 0; p < map->partition_count(); ++p) {
    for (const NodeId owner : map->owners[p]) gained += old->owns(owner, PartitionId(p)) ? 0 : 1;
  }
  moved_ += gained;
  // Without stages, all new owners begin to copy at once.
  if (map->changed.empty()) transfers_max_ = std::max(transfers_max_, gained);
}

void ClusterMetrics::add_to(RunRecord& record) const {
  auto& metrics = record.metrics;
  Duration first{};
  Duration last{};
  std::int64_t detected = 0;
  for (const auto& [node, outages] : outages_) {
    for (const Outage& outage : outages) {
      if (!outage.first) continue;
      ++detected;
      first += *outage.first;
      last += outage.last;
    }
  }
  const auto mean = [detected](Duration sum) {
    return detected == 0 ? std::nullopt : std::optional<std::int64_t>(sum.count() / detected);
  };
  metrics["detection_first_ns"] = mean(first);
  metrics["detection_last_ns"] = mean(last);
  metrics["failovers"] = failovers_;
  metrics["false_positives"] = false_positives_;
  metrics["false_suspicions"] = false_suspicions_;
  metrics["partitions_moved"] = moved_;
  metrics["transfers_max"] = transfers_max_;
  metrics["split_votes"] = split_votes_;
  const std::vector<double> loads = relative_loads(run_.schedule, run_.world);
  metrics["load_excess_ppm"] = metrics["load_deviation_ppm"] = std::nullopt;
  if (loads.empty()) return;
  double squares = 0;
  for (const double load : loads) squares += (load - 1) * (load - 1);
  metrics["load_excess_ppm"] = millionths(std::ranges::max(loads) - 1);
  const double variance = squares / static_cast<double>(loads.size());
  metrics["load_deviation_ppm"] = static_cast<std::int64_t>(
      (integer_sqrt(static_cast<std::uint64_t>(std::min(variance * 4e12, 1e19))) + 1) / 2);
}

}  // namespace rejoin::sim
