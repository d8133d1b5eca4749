#include "sim/builtin/scaling/accuracy.hpp"

#include <algorithm>
#include <variant>
#include <vector>

#include "model/algo.hpp"
#include "model/distribution.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/builtin/scaling/key_sample.hpp"
#include "sim/builtin/scaling/model.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim {

namespace accuracy {
namespace {

// With fewer records than this, one more or less changes a figure by over 3%.
constexpr std::uint64_t kRecordsMin = 32;

struct Span {
  Duration from{};
  Duration to = Duration::max();
  std::uint64_t writes_per_hour = 0;
};

std::uint64_t writes_per_hour(const action::Workload& workload) {
  const auto read = workload.mix.find(OperationKind::read);
  const std::uint64_t reads_ppm = read == workload.mix.end() ? 0 : read->second.ppm;
  return workload.rate_per_hour * (1'000'000 - reads_ppm) / 1'000'000;
}

struct Outline {
  std::vector<Span> loads;
  std::vector<Span> outages;
};

// As if no step had to wait for a condition.
Outline outline_of(const Schedule& schedule) {
  Outline out;
  Duration now{};
  for (const Step& step : schedule.timeline) {
    if (const auto* at = std::get_if<trigger::At>(&step.trigger)) now = at->time.time_since_epoch();
    if (const auto* after = std::get_if<trigger::After>(&step.trigger)) now += after->delay;
    if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
      out.loads.push_back({now, now + planned_length(*workload), writes_per_hour(*workload)});
      if (!workload->background) now = out.loads.back().to;
    }
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    const FaultTraits fault = inject == nullptr ? FaultTraits{} : traits_of(*inject);
    if (fault.starts || fault.heals || std::holds_alternative<action::End>(step.action)) {
      const auto open = algo::find(out.outages, Duration::max(), &Span::to);
      if (open != out.outages.end()) open->to = now;
    } else if (inject != nullptr && fault.is_outage && !fault.adds_member &&
               !fault.removes_member) {
      out.outages.push_back({now, inject->lasts ? now + *inject->lasts : Duration::max()});
    }
  }
  return out;
}

// At full size, if each outage hits one average node.
std::uint64_t missed_writes(const Schedule& schedule) {
  const Outline outline = outline_of(schedule);
  std::uint64_t writes = 0;
  for (const Span& outage : outline.outages) {
    for (const Span& load : outline.loads) {
      const Duration both = std::min(outage.to, load.to) - std::max(outage.from, load.from);
      writes += prorated(load.writes_per_hour, 1h, std::max(both, 0ns));
    }
  }
  const std::uint32_t nodes = schedule.cluster.nodes;
  return writes * std::min(schedule.node.partitioning.replication, nodes) / nodes;
}

bool is_skewed(const Step& step) {
  const auto* const workload = std::get_if<action::Workload>(&step.action);
  return workload != nullptr &&
         workload->popularity.kind != action::Workload::Popularity::Kind::uniform;
}

std::string coarse_capacity(const Schedule& schedule, std::uint32_t scale, std::uint64_t missed) {
  struct Plugin {
    std::string name;
    const std::vector<ParamSpec>* specs;
    Params params;
  };
  const NodeOptions& node = schedule.node;
  std::vector<Plugin> plugins = {
      {node.replication.name, &replication_of(node).params, replication_params(node)}};
  for (const SyncOptions::Mechanism& each : node.sync.mechanisms)
    plugins.push_back({each.name, &Mechanisms::find(each.name)->params, each.params});
  for (const Plugin& each : plugins) {
    for (const ParamSpec& spec : *each.specs) {
      if (spec.role != ParamSpec::Role::capacity) continue;
      const std::uint64_t records =
          spec.type == ParamType::size
              ? each.params.get<Size>(spec.name).bytes / record_bytes(schedule.preload)
              : static_cast<std::uint64_t>(each.params.get<std::int64_t>(spec.name));
      // The sample keeps the load of each node, but not that of each partition.
      if (spec.type == ParamType::size && records != 0 && records < missed / 2 &&
          algo::any_of(schedule.timeline, is_skewed))
        return "the popular keys may overflow the " + std::string(spec.name) +
               " of other partitions";
      if (records != 0 && records / scale < kRecordsMin)
        return "the " + std::string(spec.name) + " of " + each.name +
               " holds too few sampled records";
    }
  }
  if (replication_of(schedule.node).has_groups &&
      schedule.node.raft.snapshot_entries / scale < kRecordsMin)
    return "raft.snapshot-entries holds too few sampled records";
  return {};
}

// All the hottest keys of a group of partitions fall on one sampled key. That is right only if the
// outage is long enough to change most of them.
bool is_too_skewed(const Schedule& schedule, std::uint32_t scale, std::uint64_t missed) {
  using Kind = action::Workload::Popularity::Kind;
  if (missed == 0 || replication_of(schedule.node).has_leader) return false;
  return algo::any_of(schedule.timeline, [&](const Step& step) {
    if (!is_skewed(step)) return false;
    const auto& popularity = std::get<action::Workload>(step.action).popularity;
    const std::uint64_t merged = (std::ranges::max(owner_groups(schedule)) + 1ULL) * scale;
    if (popularity.kind == Kind::hot)
      return schedule.preload.keys.count * popularity.of.ppm / 1'000'000 < 10 * merged;
    const std::uint64_t writes =
        missed * schedule.cluster.nodes / schedule.node.partitioning.replication;
    return popularity.exponent_ppm > 1'000'000 || writes < 10 * merged;
  });
}

Duration mean_of(const LatencyOptions& latency) {
  return make_distribution(latency)->mean().value_or(latency.floor);
}

// Other messages wait behind a sampled record, where at full size they would slip in between.
bool blocks_links(const Schedule& schedule, std::uint32_t scale) {
  const NetworkOptions& network = schedule.network;
  std::vector<std::uint64_t> rates = {network.bandwidth_bytes_per_s,
                                      network.receive_bandwidth_bytes_per_s,
                                      network.link_bandwidth_bytes_per_s};
  Duration longest{};
  for (const TopologyOptions::Link& link : schedule.topology.links) {
    rates.push_back(link.bandwidth_bytes_per_s);
    longest = std::max(longest, mean_of(link.latency));
  }
  const std::uint64_t bytes = record_bytes(schedule.preload) * scale;
  const auto trips = static_cast<std::int64_t>((scale - 1) / records_per_chunk(schedule));
  return 2 * (longest + mean_of(network.latency)) * trips > 100ms ||
         algo::any_of(rates, [bytes](std::uint64_t rate) {
           return rate != 0 && bytes > prorated(rate, 1s, 20ms);
         });
}

}  // namespace
}  // namespace accuracy

std::optional<Complaint> scaling_problem(const Schedule& schedule, std::uint32_t scale) {
  if (schedule.preload.keys.count < scale) {
    return Complaint{.where = {},
                     .what = "preload.scale is " + std::to_string(scale),
                     .allowed = "at most the number of keys"};
  }
  for (const SyncOptions::Mechanism& each : schedule.node.sync.mechanisms) {
    const MechanismSpec* const spec = Mechanisms::find(each.name);
    const auto is_own = [](MessageKind kind) {
      return kind >= MessageKind(Channel::sync, kFirstOwnMessage);
    };
    if (spec == nullptr || algo::none_of(spec->messages, is_own)) continue;
    return Complaint{
        .where = {},
        .what =
            "`" + each.name +
            "` cannot be scaled down, because it is not known how its messages grow with the data",
        .allowed = "preload.scale: 1, with fewer keys if necessary"};
  }
  for (const Step& step : schedule.timeline) {
    bool scales = !std::holds_alternative<action::Operate>(step.action);
    if (const auto* const workload = std::get_if<action::Workload>(&step.action)) {
      scales = workload->keys.empty() && workload->model.empty() &&
               workload->rate_per_hour >= scale && !workload->keep;
    } else if (const auto* const inject = std::get_if<action::Inject>(&step.action)) {
      const FaultTraits fault = traits_of(*inject);
      scales = fault.is_outage || fault.adds_member || fault.removes_member;
    }
    if (scales) continue;
    return Complaint{.where = step.where,
                     .what = "this step cannot be scaled down",
                     .allowed =
                         "with preload.scale: workloads with a `rate` and without `keys`, and "
                         "faults that stop, start, add, remove or disconnect nodes"};
  }
  return std::nullopt;
}

std::optional<Complaint> sampling_problem(const Schedule& schedule, std::uint32_t scale) {
  const auto too_few = [scale](std::uint64_t count, std::uint64_t least, const std::string& what) {
    const std::uint64_t most = std::max<std::uint64_t>(count / least, 1);
    if (scale <= most) return std::optional<Complaint>();
    return std::optional(Complaint{.where = {},
                                   .what = "preload.scale " + std::to_string(scale) +
                                           " leaves about " + std::to_string(count / scale) +
                                           " of the " + std::to_string(count) + " " + what,
                                   .allowed = "a scale of at most " + std::to_string(most)});
  };
  if (const std::uint64_t missed = accuracy::missed_writes(schedule); missed != 0) {
    if (auto problem = too_few(missed, 10, "writes that a node misses")) return problem;
  }
  return too_few(schedule.preload.keys.count / schedule.node.partitioning.partitions, 4,
                 "keys of a partition");
}

std::string distortion(const Schedule& schedule, std::uint32_t scale) {
  using accuracy::kRecordsMin;
  const std::uint64_t missed = accuracy::missed_writes(schedule);
  if (missed != 0 && missed / scale < kRecordsMin)
    return "the faults affect too few sampled writes";
  if (schedule.preload.keys.count / scale / schedule.node.partitioning.partitions < kRecordsMin)
    return "a partition has too few sampled keys";
  if (schedule.host != HostOptions{} || schedule.network.queue_bytes != 0 ||
      schedule.network.loss.ppm != 0)
    return "service times, queues and losses depend on the number of messages";
  if (accuracy::blocks_links(schedule, scale))
    return "one sampled record blocks a link for too long";
  // The limit also charges for headers, which do not shrink.
  if (schedule.node.sync.throttle_bytes_per_s != 0 &&
      std::max<std::uint64_t>(records_per_chunk(schedule) / scale, 1) *
              record_bytes(schedule.preload) <
          1024)
    return "the chunks are too small for fetch.throttle";
  if (accuracy::is_too_skewed(schedule, scale, missed)) return "too few sampled keys are popular";
  return accuracy::coarse_capacity(schedule, scale, missed);
}

}  // namespace rejoin::sim
