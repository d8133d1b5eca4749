#include "sim/explore/compare/worst_phase.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/explore/compare/compare.hpp"
#include "sim/explore/compare/qualification.hpp"

namespace rejoin::sim {

namespace worst_phase {
namespace {

constexpr Duration kRoundTrips = 250ms;  // A pass needs this long apart from its timeouts.

// Returns the goal's times that a late repair prolongs. The one that it minimizes has no bound.
std::vector<Requirement> times_of(const Goal& goal) {
  const auto is_prolonged = [](const std::string& metric) {
    return reports::is_repair_time(metric) || metric == "stale_ns" || metric == "stale_key_ns" ||
           metric == "staleness_max_ns";
  };
  std::vector<Requirement> out;
  for (const Requirement& each : goal.require) {
    if (each.at_most && is_prolonged(each.metric)) out.push_back(each);
  }
  if (!goal.maximizes && is_prolonged(goal.minimize)) out.push_back({.metric = goal.minimize});
  return out;
}

// No phase can save such a candidate, or change the reason that the report gives.
bool has_lost_anyway(const Goal& goal, const std::vector<Requirement>& times,
                     const ComparedRun& run) {
  const auto first_time = algo::find_if(goal.require, [&times](const Requirement& each) {
    return algo::count(times, each.metric, &Requirement::metric) != 0;
  });
  return is_defeated_before(goal, run, static_cast<std::size_t>(first_time - goal.require.begin()));
}

bool misses_a_limit(const ComparedRun& run, const std::vector<Requirement>& times) {
  return algo::any_of(times, [&run](const Requirement& each) {
    return reports::ranked_value(run, each.metric) > each.at_most.value_or(reports::kNever - 1);
  });
}

// A pass that waits for a peer can hold up the repair on return for one timeout.
bool could_a_timeout_matter(const ComparedRun& run, const std::vector<Requirement>& times,
                            Duration timeout) {
  return algo::any_of(times, [&](const Requirement& each) {
    return !each.at_most || reports::metric_of(run, each.metric) > *each.at_most - timeout.count();
  });
}

// Returns how long before the edge the pass should begin, in each attempt.
TreeSet<Duration> leads_of(const Schedule& schedule, const std::vector<FaultEdge>& edges,
                           std::size_t edge) {
  const Duration timeout = schedule.node.sync.fetch_timeout;
  TreeSet<Duration> out = {1ms};
  if (!edges[edge].pass_repair) return out;
  // A pass gives up on each silent peer in turn, perhaps after several attempts.
  const SyncOptions& sync = schedule.node.sync;
  const Duration patience =
      (timeout + sync.retry_backoff) * sync.fetch_attempts * schedule.cluster.nodes;
  for (std::int64_t count = 1; timeout * count <= patience; count *= 2)
    out.insert(timeout * count + kRoundTrips);
  // If it never gives up during the fault, it has to come before the fault.
  out.insert(edges[edge].at - edges[edge == 0 ? 0 : edge - 1].at + kRoundTrips);
  return out;
}

Duration shortest_period(const NodeOptions& node) {
  Duration out = Duration::max();
  for (const SyncOptions::Mechanism& each : node.sync.mechanisms) {
    if (pass_period(each) != 0ns) out = std::min(out, each.params.get<Duration>("period"));
  }
  return out;
}

// Whether a pass that began before the edge repaired something after it.
bool was_pass_useful(const Schedule& schedule, const ComparedRun& run, MonotonicTime edge) {
  const Duration period = shortest_period(schedule.node);
  const Duration until_next = period - (edge - MonotonicTime(schedule.node.sync.pass_at)) % period;
  return algo::any_of(run.details.fault_edges, [&](const FaultEdge& each) {
    return each.pass_repair && *each.pass_repair >= edge && *each.pass_repair - edge < until_next;
  });
}

bool allows_whole_cycle(const NodeOptions& node, const std::vector<Requirement>& times) {
  return algo::all_of(times, [&node](const Requirement& each) {
    return reports::is_repair_time(each.metric) && each.at_most >= pass_cycle(node).count();
  });
}

// The next pass need not meet the stale copy: that depends on whose turn it is.
TreeSet<std::uint32_t> other_turns(const NodeOptions& node, const std::vector<Requirement>& times) {
  TreeSet<std::uint32_t> out;
  if (allows_whole_cycle(node, times)) return out;
  const bool visits_some =
      algo::any_of(node.sync.mechanisms, [](const SyncOptions::Mechanism& each) {
        return each.params.has("visits") && each.params.get<std::int64_t>("visits") != 0;
      });
  constexpr std::uint32_t kStartsMax = 12;
  for (std::uint32_t start = 0; start < (visits_some ? kStartsMax : 1); ++start) {
    for (std::uint32_t peer = 0; peer + 1 < node.partitioning.replication; ++peer)
      out.insert(node.partitioning.partitions * start / kStartsMax + peer);
  }
  out.erase(0);
  return out;
}

class Search {
 public:
  Search(Schedule schedule, const RunOptions& options, std::vector<Requirement> times,
         const ComparedRun& first)
      : schedule_(std::move(schedule)), options_(options), times_(std::move(times)), worst_(first) {
    // A pass that misses the limit is still awaited if that is cheap, to show by how much.
    options_.pass_deadline = std::max(options.pass_deadline, 2 * first.length);
  }

  TreeMap<std::string, WorstPhase> run() {
    const std::vector<FaultEdge>& edges = worst_.details.fault_edges;
    const bool is_close = could_a_timeout_matter(worst_, times_, schedule_.node.sync.fetch_timeout);
    for (std::size_t edge = edges.size(); edge-- > 0;) {
      if (!edges[edge].pass_repair && !(is_close && edge + 1 == edges.size())) continue;
      aim_at(edge, 0);
      if (!edges[edge].pass_repair) continue;
      for (const std::uint32_t turn : other_turns(schedule_.node, times_)) aim_at(edge, turn);
    }
    return worst_.worst_phase;
  }

 private:
  void aim_at(std::size_t edge, std::uint32_t turn) {
    const std::vector<FaultEdge>& edges = worst_.details.fault_edges;
    turn_ = turn;
    const Duration period = shortest_period(schedule_.node);
    Duration useful{};
    Duration futile{};
    for (const Duration lead : leads_of(schedule_, edges, edge)) {
      if (lead > period) break;  // The phases repeat from here on.
      (try_pass(edges[edge].at, lead) ? useful : futile) = lead;
      if (futile != 0ns) break;
    }
    while (futile - useful > schedule_.node.sync.fetch_timeout + kRoundTrips) {
      const Duration lead = std::chrono::floor<std::chrono::milliseconds>((useful + futile) / 2);
      (try_pass(edges[edge].at, lead) ? useful : futile) = lead;
    }
    // If passes wait for much of a period, they can overlap, and the worst phase may be anywhere.
    constexpr int kPhases = 12;
    const bool was_easy = futile != 0ns && useful < period / 4;
    if (was_easy || allows_whole_cycle(schedule_.node, times_)) return;
    for (int i = 1; i < kPhases; ++i)
      try_pass(edges[edge].at, std::chrono::floor<std::chrono::milliseconds>(period / kPhases * i));
  }

  // Returns whether an even earlier pass could be worse.
  bool try_pass(MonotonicTime edge, Duration lead) {
    if (misses_a_limit(worst_, times_)) return false;
    SyncOptions& sync = schedule_.node.sync;
    sync.pass_at = std::max<Duration>(edge.time_since_epoch() - lead, 1ms);
    // An earlier pass may have fewer predecessors, but it must still meet the same peers.
    const Duration period = shortest_period(schedule_.node);
    const std::int64_t lost = (std::max(edge.time_since_epoch(), sync.pass_at) - 1ns) / period -
                              (sync.pass_at - 1ns) / period;
    sync.pass_turn = turn_ + static_cast<std::uint32_t>(lost);
    const ComparedRun other = compared_run(schedule_, options_);
    for (const Requirement& each : times_) {
      const auto value = reports::metric_of(other, each.metric);
      if (!value || value <= reports::ranked_value(worst_, each.metric)) continue;
      const TimeSplit* const split = reports::time_split_of(other, each.metric);
      worst_.worst_phase[each.metric] = {*value, sync.pass_at, sync.pass_turn,
                                         split == nullptr ? std::nullopt : std::optional(*split)};
    }
    return sync.pass_at > 1ms && was_pass_useful(schedule_, other, edge);
  }

  Schedule schedule_;
  RunOptions options_;
  std::vector<Requirement> times_;
  std::uint32_t turn_ = 0;
  ComparedRun worst_;  // This is the first run, with the longest times so far.
};

}  // namespace
}  // namespace worst_phase

TreeMap<std::string, WorstPhase> worst_phases(const Schedule& schedule, const RunOptions& options,
                                              const Goal& goal, const ComparedRun& first) {
  std::vector<Requirement> times = worst_phase::times_of(goal);
  const bool is_pinned = schedule.node.sync.pass_at != 0ns || schedule.node.sync.pass_turn != 0;
  if (times.empty() || pass_cycle(schedule.node) == 0ns || is_pinned) return {};
  if (worst_phase::has_lost_anyway(goal, times, first)) return {};
  return worst_phase::Search(schedule, options, std::move(times), first).run();
}

}  // namespace rejoin::sim
