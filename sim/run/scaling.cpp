#include "sim/run/scaling.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "model/distribution.hpp"
#include "model/records/metrics.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/long_run.hpp"
#include "sim/run/systems/layout.hpp"

namespace rejoin::sim {

namespace scaling {
namespace {

std::vector<std::string_view> params_of(const SyncOptions::Mechanism& mechanism,
                                        ParamSpec::Role role) {
  std::vector<std::string_view> names;
  for (const ParamSpec& spec : Mechanisms::find(mechanism.name)->params) {
    if (spec.role == role) names.push_back(spec.name);
  }
  return names;
}

// Zero means unlimited, and stays so.
template <class Number>
void divide(Number& number, std::uint32_t scale) {
  if (number != 0) number = std::max<Number>(1, (number + scale / 2) / scale);
}

void divide_limits(SyncOptions::Mechanism& mechanism, std::uint32_t scale) {
  Params& params = mechanism.params;
  for (const std::string_view name : params_of(mechanism, ParamSpec::Role::node_limit)) {
    ParamValue value = params.all().at(std::string(name));
    if (auto* const size = std::get_if<Size>(&value)) divide(size->bytes, scale);
    if (auto* const number = std::get_if<std::int64_t>(&value)) divide(*number, scale);
    params.set(std::string(name), std::move(value));
  }
}

Duration mean_of(const LatencyOptions& latency) {
  return make_distribution(latency)->mean().value_or(latency.floor);
}

// Replicas are assumed to be one link apart.
void slow_down_repairs(Schedule& schedule, std::uint32_t scale) {
  NetworkOptions& network = schedule.network;
  auto& given = network.latency_by_purpose[static_cast<std::size_t>(Purpose::repair)];
  LatencyOptions latency = given.value_or(network.latency);
  Duration links{};
  for (const TopologyOptions::Link& link : schedule.topology.links) links += mean_of(link.latency);
  links /= std::max<std::int64_t>(1, std::ssize(schedule.topology.links));
  const Duration more = (mean_of(latency) + links) * (scale - 1);
  latency.floor += more;
  if (latency.cap != kNoCap) latency.cap += more;
  given = std::move(latency);
  SyncOptions& sync = schedule.node.sync;
  Duration timeout = std::min(sync.fetch_timeout, kNoCap / scale) * scale;
  // A probe for a hint must time out before the next, or its owner would seem to be back.
  for (const SyncOptions::Mechanism& each : sync.mechanisms) {
    for (const std::string_view name : params_of(each, ParamSpec::Role::pause)) {
      timeout = std::min(timeout, each.params.get<Duration>(name) / 2);
    }
  }
  sync.fetch_timeout = std::max(sync.fetch_timeout, timeout);
  sync.retry_backoff = std::min(sync.retry_backoff, kNoCap / scale) * scale;
}

std::vector<std::uint64_t> replicas_by_node(const Schedule& schedule) {
  std::vector<std::uint64_t> out(std::size_t{schedule.cluster.nodes} + 1);
  for (const std::vector<NodeId>& owners : first_map(schedule).owners) {
    for (const NodeId owner : owners) ++out[owner.value];
  }
  return out;
}

bool is_share(std::uint64_t full, std::uint64_t part, std::uint32_t scale) {
  return std::max(full, part * scale) - std::min(full, part * scale) <= full / 20;
}

bool keeps_limits(const SyncOptions::Mechanism& mechanism, std::uint32_t scale) {
  const auto limits = params_of(mechanism, ParamSpec::Role::node_limit);
  return std::ranges::all_of(limits, [&](std::string_view name) {
    const ParamValue& value = mechanism.params.all().at(std::string(name));
    std::uint64_t full = 0;
    if (const auto* const size = std::get_if<Size>(&value)) full = size->bytes;
    if (const auto* const number = std::get_if<std::int64_t>(&value))
      full = static_cast<std::uint64_t>(*number);
    std::uint64_t part = full;
    divide(part, scale);
    return is_share(full, part, scale);
  });
}

// Of the ordered pairs of nodes that share a partition, those whose first node `counts`.
template <class Counts>
std::uint64_t sharing_pairs(const Schedule& schedule, Counts counts) {
  std::set<std::pair<NodeId, NodeId>> pairs;
  for (const std::vector<NodeId>& owners : first_map(schedule).owners) {
    for (const NodeId node : owners) {
      for (const NodeId peer : owners) {
        if (peer != node && counts(node, owners.front())) pairs.emplace(node, peer);
      }
    }
  }
  return std::max<std::uint64_t>(pairs.size(), 1);
}

// The full size of traffic that flows once for each such pair.
template <class Counts>
std::uint64_t per_pair(std::uint64_t bytes, const Schedule& small, Counts counts) {
  if (bytes == 0) return 0;
  Schedule full = small;
  full.node.partitioning.partitions *= small.preload.scale;
  return bytes * sharing_pairs(full, counts) / sharing_pairs(small, counts);
}

// Followers poll their primary, and all members of a Raft group send each other heartbeats.
std::int64_t full_poll_bytes(const Schedule& small, const PollBytes& polls) {
  const auto is_polled = [&small](NodeId node, NodeId primary) {
    return node == primary || replication_of(small.node).has_groups;
  };
  return static_cast<std::int64_t>(per_pair(polls.peer, small, is_polled) +
                                   polls.partition * small.preload.scale);
}

// Each coordinator with hints probes their owner. With a cached map, only its peers coordinate.
std::int64_t excess_probe_bytes(const ScaledRun& run) {
  std::int64_t out = 0;
  for (const auto& [owner, bytes] : run.use.probe_bytes) {
    const auto is_probed = [owner = owner](NodeId node, NodeId /*primary*/) {
      return node == owner;
    };
    const std::uint64_t full =
        run.schedule.client.cached_map ? per_pair(bytes, run.schedule, is_probed) : bytes;
    out += static_cast<std::int64_t>(bytes * run.schedule.preload.scale) -
           static_cast<std::int64_t>(full);
  }
  return out;
}

}  // namespace
}  // namespace scaling

std::optional<Complaint> scaling_problem(const Schedule& schedule, std::uint32_t scale) {
  const std::uint32_t partitions = schedule.node.partitioning.partitions;
  if (partitions % scale != 0 || schedule.preload.keys.count < scale) {
    return Complaint{.where = {},
                     .what = "preload.scale is " + std::to_string(scale),
                     .allowed = "a divisor of the " + std::to_string(partitions) +
                                " partitions, and at most the number of keys"};
  }
  for (const Step& step : schedule.timeline) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    const bool scales = workload != nullptr
                            ? workload->keys.empty() && workload->model.empty() &&
                                  workload->rate_per_hour >= scale && !workload->keep
                        : inject != nullptr ? traits_of(*inject).is_outage
                                            : !std::holds_alternative<action::Operate>(step.action);
    if (scales) continue;
    return Complaint{.where = step.where,
                     .what = "this step cannot be scaled down",
                     .allowed =
                         "with preload.scale: workloads with a `rate` and without `keys`, and "
                         "faults that stop, start or disconnect nodes"};
  }
  return std::nullopt;
}

bool scales_well(const Schedule& schedule, std::uint32_t scale) {
  if (scaling_problem(schedule, scale)) return false;
  for (const SyncOptions::Mechanism& each : schedule.node.sync.mechanisms) {
    if (!scaling::keeps_limits(each, scale)) return false;
  }
  for (const Step& step : schedule.timeline) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    if (workload != nullptr &&
        workload->popularity.kind == action::Workload::Popularity::Kind::zipf)
      return false;
  }
  Schedule small = schedule;
  small.node.partitioning.partitions /= scale;
  return std::ranges::equal(scaling::replicas_by_node(schedule), scaling::replicas_by_node(small),
                            [scale](std::uint64_t full, std::uint64_t part) {
                              return scaling::is_share(full, part, scale);
                            });
}

Schedule scaled_down(Schedule schedule) {
  const std::uint32_t scale = schedule.preload.scale;
  NetworkOptions& network = schedule.network;
  schedule.node.partitioning.partitions /= scale;
  for (std::uint64_t* const number :
       {&schedule.preload.keys.count, &schedule.node.store.snapshot_log_bytes,
        &schedule.node.sync.throttle_bytes_per_s, &network.bandwidth_bytes_per_s,
        &network.receive_bandwidth_bytes_per_s, &network.link_bandwidth_bytes_per_s,
        &schedule.disk.bandwidth_bytes_per_s, &schedule.disk.capacity_bytes,
        &schedule.host.bytes_per_s}) {
    scaling::divide(*number, scale);
  }
  for (auto& link : schedule.topology.links) scaling::divide(link.bandwidth_bytes_per_s, scale);
  for (auto& each : schedule.node.sync.mechanisms) scaling::divide_limits(each, scale);
  if (!replication_of(schedule.node).has_leader) scaling::slow_down_repairs(schedule, scale);
  for (Step& step : schedule.timeline) {
    auto* const workload = std::get_if<action::Workload>(&step.action);
    if (workload == nullptr) continue;
    workload->preloaded = schedule.preload.keys;
    scaling::divide(workload->rate_per_hour, scale);
    if (workload->operations) scaling::divide(*workload->operations, scale);
  }
  return schedule;
}

void scale_up(const ScaledRun& run, RunRecord& record) {
  const std::uint32_t scale = run.schedule.preload.scale;
  for (auto& [name, value] : record.metrics) {
    const auto spec = std::ranges::find(metric_specs(), name, &MetricSpec::name);
    if (spec == metric_specs().end() || spec->scaling == Scaling::unknown) {
      value.reset();
    } else if (value && spec->scaling == Scaling::proportional) {
      *value *= scale;
    }
  }
  const auto add = [&record](const char* name, std::int64_t bytes) {
    const auto metric = record.metrics.find(name);
    if (metric == record.metrics.end()) return;
    metric->second = std::max<std::int64_t>(0, metric->second.value_or(0) + bytes);
  };
  const std::int64_t excess = scaling::excess_probe_bytes(run);
  for (const char* const name : {"repair_bytes", "outage_bytes", "outage_day_bytes"}) {
    add(name, -excess);
  }
  const auto sum_of = [](const PollBytes& polls) {
    return static_cast<std::int64_t>(polls.peer + polls.partition);
  };
  for (const char* const name : {"steady_day_bytes", "outage_day_bytes"}) {
    add(name,
        scaling::full_poll_bytes(run.schedule, run.daily_polls) - sum_of(run.daily_polls) * scale);
  }
  // Apart from polls, membership and consensus cost the same at any scale.
  const std::int64_t more_polls =
      scaling::full_poll_bytes(run.schedule, run.use.poll_bytes) - sum_of(run.use.poll_bytes);
  add("consensus_bytes", more_polls);
  for (const std::string unit : {"bytes", "messages"}) {
    if (!record.metrics.contains(unit)) continue;
    std::int64_t sum = 0;
    for (std::size_t p = 0; p < kPurposeCount; ++p) {
      sum += record.metrics[std::string(to_name(static_cast<Purpose>(p))) + "_" + unit].value_or(0);
    }
    record.metrics[unit] = sum;
  }
  // Polls cross zones as often as data does.
  const auto data_of = [](const auto& bytes) {
    return static_cast<std::int64_t>(bytes[static_cast<std::size_t>(Purpose::foreground)] +
                                     bytes[static_cast<std::size_t>(Purpose::repair)]);
  };
  const std::int64_t same = data_of(run.traffic.same_zone_bytes);
  const std::int64_t cross = data_of(run.traffic.cross_zone_bytes);
  const auto same_polls = static_cast<std::int64_t>(static_cast<__int128>(more_polls) * same /
                                                    std::max<std::int64_t>(same + cross, 1));
  // Probes cross zones as often as other repair traffic does.
  const auto excess_of = [&](const auto& bytes) {
    constexpr auto kRepair = static_cast<std::size_t>(Purpose::repair);
    return static_cast<std::int64_t>(
        static_cast<__int128>(excess) * bytes[kRepair] /
        std::max<std::uint64_t>(run.traffic.bytes_by_purpose[kRepair], 1));
  };
  const std::int64_t cross_excess = excess_of(run.traffic.cross_zone_bytes);
  add("repair_cross_zone_bytes", -cross_excess);
  add("same_zone_bytes", same * (scale - 1) + same_polls - excess_of(run.traffic.same_zone_bytes));
  add("cross_zone_bytes", cross * (scale - 1) + more_polls - same_polls - cross_excess);
  for (std::uint64_t& copies : record.staleness.copies_ns) copies *= scale;
  record.warn({"scaled-run",
               "only 1 in " + std::to_string(scale) +
                   " partitions was simulated (preload.scale): metrics are estimates for the full "
                   "size, and all other counts are those of the model",
               {{"scale", std::to_string(scale)}}});
}

}  // namespace rejoin::sim
