#include "reports/measured/predictions.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "reports/measured/statistics.hpp"

namespace rejoin::reports {

namespace predictions {

namespace {

using Predicted = tl::expected<double, std::string>;

Predicted needs(const char* assumption) {
  return tl::unexpected(std::string("it needs ") + assumption);
}

double nanoseconds(Duration duration) {
  return static_cast<double>(duration.count());
}

// Ongaro's dissertation, section 9.2: the votes split if enough servers time out within one latency
// of the first, so that the others cannot give any of them a majority.
Predicted split_vote(const Schedule& schedule) {
  const LatencyOptions& latency = schedule.network.latency;
  const DurationRange timeout = schedule.node.raft.election;
  const auto& values = latency.params.all();
  const auto* const fixed =
      values.size() == 1 ? std::get_if<Duration>(&values.begin()->second) : nullptr;
  if (latency.distribution != "constant" || fixed == nullptr)
    return needs("a constant network.latency");
  if (timeout.min == timeout.max || schedule.node.raft.pre_vote) {
    return needs("a range for raft.election, and no pre-vote");
  }
  const std::int64_t servers = schedule.cluster.nodes;
  std::int64_t up = servers;
  for (const Step& step : schedule.timeline) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr || inject->fault != "crash") continue;
    for (const Selector& each : inject->params.get<Selectors>("target")) {
      if (each.kind != Selector::Kind::node) return needs("crashes of named nodes");
      --up;
    }
  }
  const double ratio =
      std::min(nanoseconds(*fixed + latency.floor) / nanoseconds(timeout.max - timeout.min), 1.0);
  double probability = 0;
  double ways = 1;  // up choose k
  for (std::int64_t k = 0; k <= up; ++k) {
    if (k >= up - servers / 2)
      probability += ways * std::pow(ratio, k) * std::pow(1 - ratio, up - k);
    ways = ways * static_cast<double>(up - k) / static_cast<double>(k + 1);
  }
  return probability * kSampleOne;
}

// A state is the number of periods in which nobody has probed the dead member. Each of the others
// probes one of the members that it has not yet probed in its round.
Predicted swim_first_suspicion(const Schedule& schedule) {
  const MembershipOptions& membership = schedule.node.membership;
  if (!membership.detector_params.has("stagger") ||
      membership.detector_params.get<bool>("stagger")) {
    return needs("swim with `stagger: false`");
  }
  const std::size_t others = schedule.cluster.nodes - 1;
  // Fewer than one run in 10^13 lasts longer.
  const std::size_t states = std::min<std::size_t>(others, 30);
  if (states == 0) return needs("two nodes");
  std::vector<std::vector<double>> chain(states, std::vector<double>(states));
  for (std::size_t k = 0; k + 1 < states; ++k) {
    chain[k][k + 1] = std::pow(1 - 1 / static_cast<double>(others - k), others);
  }
  return steps_to_absorption(chain) * nanoseconds(membership.interval);
}

// A state is the number of consecutive checks that have failed. A check needs two datagrams.
Predicted heartbeat_false_positive(const Schedule& schedule) {
  const MembershipOptions& membership = schedule.node.membership;
  if (membership.detector != "heartbeat" || schedule.cluster.nodes != 2 ||
      schedule.network.loss.ppm == 0 || membership.failures > 100) {
    return needs("two nodes, the heartbeat detector with up to 100 failures, and network.loss");
  }
  const double success = std::pow(1 - schedule.network.loss.ppm / 1e6, 2);
  std::vector<std::vector<double>> chain(membership.failures,
                                         std::vector<double>(membership.failures));
  for (std::size_t k = 0; k < chain.size(); ++k) {
    chain[k][0] = success;
    if (k + 1 < chain.size()) chain[k][k + 1] = 1 - success;
  }
  return steps_to_absorption(chain) * nanoseconds(membership.interval) +
         nanoseconds(membership.timeout);
}

// Demers et al. 1987, section 1.4: with m messages for each site, a share of e^-m misses the rumor.
// In SWIM each member that has heard it sends it a fixed number of times.
Predicted gossip_reach(const Schedule& schedule) {
  const Params& params = schedule.node.membership.detector_params;
  if (!params.has("retransmit_mult")) return needs("swim");
  const double sends = static_cast<double>(params.get<std::int64_t>("retransmit_mult")) *
                       static_cast<double>(std::to_string(schedule.cluster.nodes).size());
  double reach = 1;
  for (int step = 0; step < 10'000; ++step) reach = 1 - std::exp(-sends * reach);
  return reach * kSampleOne;
}

// A node's share of a ring of n nodes with k random tokens each is Beta(k, (n - 1) k).
Predicted ring_balance(const Schedule& schedule) {
  const PartitioningOptions& partitioning = schedule.node.partitioning;
  if (partitioning.placement != "ring" || partitioning.replication != 1 ||
      !schedule.cluster.capacities.empty()) {
    return needs("the ring, one replica and equal capacities");
  }
  const double nodes = schedule.cluster.nodes;
  const auto tokens =
      static_cast<double>(partitioning.placement_params.get<std::int64_t>("vnodes"));
  return std::sqrt((nodes - 1) / (nodes * tokens + 1)) * kSampleOne;
}

// The nodes that join take their fair share of the replicas, and nothing else moves.
Predicted join_moves(const Schedule& schedule) {
  const ClusterOptions& cluster = schedule.cluster;
  if (cluster.founders == 0 || !cluster.capacities.empty())
    return needs("cluster.initial-members and equal capacities");
  return static_cast<double>(cluster.nodes - cluster.founders) / cluster.nodes * kSampleOne;
}

}  // namespace

}  // namespace predictions

tl::expected<double, std::string> predict(Prediction prediction, Measurement::Unit unit,
                                          const Schedule& schedule) {
  using namespace predictions;
  const bool is_time = prediction == Prediction::swim_first_suspicion ||
                       prediction == Prediction::heartbeat_false_positive;
  if (unit != (is_time ? Measurement::Unit::nanoseconds : Measurement::Unit::share)) {
    return needs(is_time ? "a measurement of time" : "a measurement of a share");
  }
  switch (prediction) {
    case Prediction::split_vote:
      return split_vote(schedule);
    case Prediction::swim_first_suspicion:
      return swim_first_suspicion(schedule);
    case Prediction::heartbeat_false_positive:
      return heartbeat_false_positive(schedule);
    case Prediction::gossip_reach:
      return gossip_reach(schedule);
    case Prediction::ring_balance:
      return ring_balance(schedule);
    case Prediction::join_moves:
      break;
  }
  return join_moves(schedule);
}

}  // namespace rejoin::reports
