#include "sim/explore/compare/work_left.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/explore/compare/caveats/hazards.hpp"
#include "sim/explore/compare/reasons/bottlenecks.hpp"

namespace rejoin::sim {

namespace work_left {
namespace {

std::int64_t hazard_runs(const Scenario& scenario) {
  std::int64_t out = 0;
  for (const Hazard& each : hazards_of(scenario)) out += static_cast<std::int64_t>(each.seeds);
  return out;
}

// A hazard has the cluster's own background traffic for about this long, but hardly any data.
double hazard_cost(const ComparedRun& run) {
  constexpr double kHazardSeconds = 80;
  constexpr double kHazardMessages = 2'000;
  constexpr double kBytesPerMessage = 500;  // that take as long to simulate
  const auto metric = [&run](const char* name) {
    return static_cast<double>(reports::metric_of(run, name).value_or(0));
  };
  const double seconds = std::max(1.0, std::chrono::duration<double>(run.length).count());
  // The start of an external system may take most of its time.
  if (!run.metrics.contains("repair_bytes")) return std::clamp(kHazardSeconds / seconds, 0.5, 2.0);
  const double background = metric("consensus_messages") + metric("membership_messages");
  return (kHazardMessages + background / seconds * kHazardSeconds) /
         (kHazardMessages + metric("messages") + metric("bytes") / kBytesPerMessage);
}

}  // namespace
}  // namespace work_left

WorkLeft::WorkLeft(const ComparisonRecord& record,
                   const std::vector<std::vector<Scenario>>& scenarios, Options options)
    : record_(record), scenarios_(scenarios), options_(options) {
  // In a race, most losers run one seed or three, and winners six.
  const std::int64_t raced = record.scale > 1 ? 2 : 4;
  const std::int64_t seeds =
      record.is_raced ? raced : static_cast<std::int64_t>(record.seeds_asked);
  const bool has_losers = record.strategies.size() > 1;
  shares_.assign(record.strategies.size() * record.cells(),
                 {.runs_left = seeds + (options.has_reruns && has_losers ? 2 : 0)});
  if (options.has_hazards && (has_losers || record.goal.is_asked))
    shares_.front().hazards_left = work_left::hazard_runs(scenarios_.front().front());
}

WorkLeft::Share& WorkLeft::share_of(std::size_t strategy, std::size_t cell) {
  return shares_[strategy * record_.cells() + cell];
}

void WorkLeft::on_timed(const CompareTask& task, const ComparedRun& run, Duration time) {
  if (task.is_full_size || !task.explains.empty()) return;
  const auto add = [time](Timing& timing) { timing = {timing.runs + 1, timing.time + time}; };
  if (!task.variant.empty()) {
    add(hazards_);
    const auto next = std::ranges::max_element(shares_, {}, &Share::hazards_left);
    next->hazards_left = std::max<std::int64_t>(next->hazards_left - 1, 0);
    return;
  }
  Share& share = share_of(task.strategy, task.cell);
  add(share.timed);
  add(all_);
  share.runs_left = std::max<std::int64_t>(share.runs_left - 1, 0);
  if (task.changes.empty()) share.hazard_cost = work_left::hazard_cost(run);
}

// This follows the rules of race.hpp roughly.
void WorkLeft::expect_seeds(const Recommendation& condition) {
  const RankedCandidate* const best = condition.best();
  const std::uint64_t few = record_.scale > 1 ? 1 : 3;
  const std::uint64_t most = best == nullptr ? few : 2 * few;
  for (const RankedCandidate& each : condition.candidates) {
    std::uint64_t seeds = most;
    if (each.incidents.empty() && (best == nullptr || each.rank == CandidateRank::disqualified)) {
      seeds = 1;
    } else if (each.incidents.empty() && std::abs(each.cost.value_or(0) - best->cost.value_or(0)) >
                                             std::abs(best->cost.value_or(0)) / 4) {
      seeds = few;
    }
    for (const RankedCandidate& part : each.parts()) {
      share_of(part.strategy, part.cell).runs_left +=
          static_cast<std::int64_t>(std::max(seeds, part.seeds) - part.seeds);
    }
  }
}

void WorkLeft::expect_reruns(const FinishedRuns& finished) {
  // This is an average, as some losers have no rematch, and others a second step.
  const auto later_runs =
      static_cast<std::int64_t>(std::min<std::uint64_t>(record_.seeds_asked - 1, 3));
  const bool is_first_step = algo::all_of(
      finished, [](const FinishedRuns::value_type& each) { return each.first.changes.empty(); });
  TreeSet<const Share*> counted;
  for (const CompareTask& task :
       find_bottlenecks(record_, scenarios_, finished, options_.are_runs_long).tasks) {
    Share& share = share_of(task.strategy, task.cell);
    share.runs_left += 1 + (is_first_step && counted.insert(&share).second ? later_runs : 0);
  }
}

// If a hazard harms a winner, its rivals run some too.
void WorkLeft::expect_hazards() {
  TreeSet<std::string> counted;
  for (const Recommendation& condition : record_.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      if (each.rank == CandidateRank::disqualified || !counted.insert(each.name).second) continue;
      Share& share = share_of(each.strategy, each.cell);
      if (share.hazard_runs == 0)
        share.hazard_runs = work_left::hazard_runs(scenarios_[each.strategy][each.cell]);
      share.hazards_left = share.hazard_runs / (each.rank == CandidateRank::beaten ? 4 : 1);
    }
  }
}

void WorkLeft::on_ranked(const FinishedRuns& finished) {
  is_ranked_ = true;
  for (Share& each : shares_) each.runs_left = each.hazards_left = 0;
  if (record_.is_raced) {
    for (const Recommendation& each : record_.recommendations.conditions) expect_seeds(each);
  }
  if (options_.has_reruns) expect_reruns(finished);
  if (options_.has_hazards) expect_hazards();
}

std::int64_t WorkLeft::runs_left() const {
  std::int64_t out = 0;
  for (const Share& each : shares_) out += each.runs_left;
  return out;
}

Duration WorkLeft::time_left() const {
  Duration out{};
  for (const Share& each : shares_) {
    const Timing& like = each.timed.runs == 0 ? all_ : each.timed;
    const Duration run = like.time / like.runs;
    const Duration hazard = hazards_.runs == 0
                                ? std::chrono::duration_cast<Duration>(run * each.hazard_cost)
                                : hazards_.time / hazards_.runs;
    out += run * each.runs_left + hazard * each.hazards_left;
  }
  return out;
}

}  // namespace rejoin::sim
