#include "sim/builtin/scaling/estimates.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/records/metrics.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/builtin/scaling/accuracy.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/measures/missed_rate.hpp"

namespace rejoin::sim {

namespace estimates {
namespace {

struct FullRate {
  const action::Workload* of = nullptr;
  std::uint64_t extra_poll_bytes_per_hour = 0;
  std::int64_t reached_percent = 100;
};

bool is_same_load(const action::Workload& a, const action::Workload& b) {
  return a.rate_per_hour == b.rate_per_hour && a.clients == b.clients && a.mix == b.mix &&
         a.popularity == b.popularity && a.value_size == b.value_size;
}

// Runs the workload briefly on a healthy cluster with little data.
FullRate measure_full_rate(Schedule schedule, const action::Workload& given,
                           const RunAnother& run) {
  constexpr std::int64_t kOperations = 3'000;
  const std::uint32_t scale = std::exchange(schedule.preload.scale, 1);
  const bool has_leader = replication_of(schedule.node).has_leader;
  const Duration length = std::clamp<Duration>(
      Duration(1h) * kOperations / static_cast<std::int64_t>(given.rate_per_hour),
      has_leader ? 5s : 500ms, 5min);
  const Duration start = 5s + 3 * schedule.node.raft.election.max;
  NumberedKeys& keys = schedule.preload.keys;
  keys.count = std::min<std::uint64_t>(keys.count, 32ULL * schedule.node.partitioning.partitions);
  schedule.limits.virtual_time = start + length;
  const auto metrics_at = [&](std::uint64_t rate_per_hour) {
    action::Workload workload = given;
    workload.preloaded = keys;
    workload.rate_per_hour = rate_per_hour;
    workload.operations.reset();
    workload.lasts = 2 * length;
    schedule.timeline = {{.label = "full-rate",
                          .trigger = trigger::At{MonotonicTime(start)},
                          .action = std::move(workload),
                          .where = {}}};
    return run(schedule).metrics;
  };
  auto full = metrics_at(given.rate_per_hour);
  FullRate out{.of = &given};
  const auto planned = static_cast<std::int64_t>(prorated(given.rate_per_hour, 1h, length));
  if (planned > kOperations / 2)
    out.reached_percent = full["operations"].value_or(0) * 100 / planned;
  if (!has_leader) return out;
  const std::int64_t extra = full["consensus_bytes"].value_or(0) -
                             metrics_at(given.rate_per_hour / scale)["consensus_bytes"].value_or(0);
  if (extra > 0)
    out.extra_poll_bytes_per_hour = prorated(static_cast<std::uint64_t>(extra), length, 1h);
  return out;
}

void add_polls(std::uint64_t run_bytes, std::uint64_t day_bytes, RunRecord& record) {
  const auto value_of = [&record](const char* name) {
    return record.metrics.contains(name) ? record.metrics[name].value_or(0) : 0;
  };
  const auto add = [&](const char* name, std::uint64_t bytes) {
    if (value_of(name) != 0)
      record.metrics[name] = value_of(name) + static_cast<std::int64_t>(bytes);
  };
  // They cross zones as often as the other traffic does.
  for (const char* const name : {"same_zone_bytes", "cross_zone_bytes"})
    add(name, static_cast<std::uint64_t>(static_cast<__int128>(run_bytes) * value_of(name) /
                                         std::max<std::int64_t>(value_of("bytes"), 1)));
  add("bytes", run_bytes);
  add("consensus_bytes", run_bytes);
  add("steady_day_bytes", day_bytes);
  add("outage_day_bytes", day_bytes);
}

// A scaled run has too little load to cause queues.
Duration typical_latency(const action::Workload& workload, const RunRecord& record) {
  Duration out{};
  for (const auto& [kind, share] : workload.mix) {
    const auto median = record.metrics.find(kind == OperationKind::read ? "read_latency_p50_ns"
                                                                        : "write_latency_p50_ns");
    if (median != record.metrics.end())
      out += Duration(median->second.value_or(0)) * share.ppm / 1'000'000;
  }
  return out;
}

void add_effects_of_rate(const Schedule& full, const RunAnother& run, RunRecord& record) {
  const auto step_of = [&full](const Transition& ran) {
    const auto step = algo::find(full.timeline, ran.label, &Step::label);
    return step == full.timeline.end() ? nullptr : &step->action;
  };
  MonotonicTime first_fault = record.virtual_end;
  for (const Transition& ran : record.transitions) {
    if (std::get_if<action::Inject>(step_of(ran)) != nullptr)
      first_fault = std::min(first_fault, ran.at);
  }
  FullRate rate;
  std::uint64_t run_bytes = 0;
  std::uint64_t steady_bytes = 0;
  MonotonicTime first_load = first_fault;
  for (const Transition& ran : record.transitions) {
    const auto* const workload = std::get_if<action::Workload>(step_of(ran));
    if (workload == nullptr) continue;
    if (rate.of == nullptr || !is_same_load(*rate.of, *workload))
      rate = measure_full_rate(full, *workload, run);
    first_load = std::min(first_load, ran.at);
    const Duration length = planned_length(*workload);
    run_bytes += prorated(rate.extra_poll_bytes_per_hour, 1h, length);
    steady_bytes += prorated(rate.extra_poll_bytes_per_hour, 1h,
                             std::clamp<Duration>(first_fault - ran.at, 0s, length));
    if (rate.reached_percent >= 90) continue;
    report_missed_rate(full, *algo::find(full.timeline, ran.label, &Step::label),
                       {.reached_percent = static_cast<std::uint64_t>(rate.reached_percent),
                        .unloaded_latency = typical_latency(*workload, record),
                        .obstacle = "the system could not keep up at full size"},
                       record);
  }
  add_polls(run_bytes, prorated(steady_bytes, first_fault - first_load, 24h), record);
}

// A holder of hints learns that their owner is back from its next message or, at the latest, from a
// probe. In a sample, messages between two given nodes are rare.
Duration delay_of_hints(const Schedule& full) {
  Duration gap{};
  for (const Step& step : full.timeline) {
    if (const auto* const workload = std::get_if<action::Workload>(&step.action))
      gap = std::max(gap, Duration(1h) / static_cast<std::int64_t>(workload->rate_per_hour /
                                                                   full.preload.scale));
  }
  for (const SyncOptions::Mechanism& each : full.node.sync.mechanisms) {
    if (!Mechanisms::find(each.name)->keeps_hints || !each.params.has("retry")) continue;
    const std::int64_t pairs = std::int64_t{full.cluster.nodes} * full.cluster.nodes;
    return std::min(gap, each.params.get<Duration>("retry") / pairs) * pairs;
  }
  return {};
}

}  // namespace
}  // namespace estimates

void scale_up(const Schedule& full, const RunAnother& run, RunRecord& record) {
  const std::uint32_t scale = full.preload.scale;
  const bool is_blocked = record.cost_details.has_blocked_clients;
  const bool has_timeouts = record.metrics["abandoned_operations"].value_or(0) != 0;
  for (auto& [name, value] : record.metrics) {
    const auto spec = algo::find(metric_specs(), name, &MetricSpec::name);
    if (spec == metric_specs().end() || spec->scaling == Scaling::unknown) {
      value.reset();
    } else if (value && spec->scaling == Scaling::proportional) {
      *value *= scale;
    } else if (value && spec->scaling == Scaling::rough) {
      // A client waits for one timeout at a time, so a higher rate does not give it more of them.
      if (!has_timeouts || !name.ends_with("_operations")) *value *= scale;
    }
  }
  record.cost_details.latencies_with_failures.clear();
  for (std::uint64_t& copies : record.staleness.copies_ns) copies *= scale;
  estimates::add_effects_of_rate(full, run, record);
  record.cost_details.time_error = estimates::delay_of_hints(full);
  const std::string doubt =
      is_blocked ? "timeouts would hold back its clients at full size" : distortion(full, scale);
  record.warn({"scaled-run",
               "only 1 in " + std::to_string(scale) +
                   " keys was simulated (preload.scale): metrics are estimates for the full "
                   "size, and all other counts are those of the sample" +
                   (doubt.empty() ? "" : ". The estimates may be far off, because " + doubt),
               {{"scale", std::to_string(scale)}}});
}

}  // namespace rejoin::sim
