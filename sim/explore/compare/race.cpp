#include "sim/explore/compare/race.hpp"

#include <algorithm>
#include <cstdlib>

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/explore/compare/ranking.hpp"

namespace rejoin::sim {

namespace racing {
namespace {

constexpr std::uint64_t kSeedsToDrop = 3;
constexpr std::uint64_t kSteadySeeds = 2;

bool estimates_traffic(const ComparisonRecord& record) {
  const auto spec = algo::find(metric_specs(), record.goal.minimize, &MetricSpec::name);
  return record.scale > 1 && spec != metric_specs().end() && spec->scaling == Scaling::traffic;
}

// Step 4. It also holds after one seed, until the second shows otherwise.
bool is_steady(const ComparisonRecord& record, const RankedCandidate& candidate) {
  const std::vector<std::int64_t> costs = reports::sorted_of(oriented_costs(record, candidate));
  return estimates_traffic(record) && are_close(costs.front(), costs.back());
}

bool has_clearly_lost(const ComparisonRecord& record, const RankedCandidate& other,
                      const RankedCandidate& best) {
  if (other.rank == CandidateRank::disqualified) return true;
  const std::int64_t cheapest = reports::sorted_of(oriented_costs(record, other)).front();
  const std::int64_t dearest = reports::sorted_of(oriented_costs(record, best)).back();
  if (std::min(other.seeds, best.seeds) < kSeedsToDrop && !is_steady(record, best))
    return estimates_traffic(record) && dearest > 0 && cheapest / 3 > dearest;
  return cheapest - dearest > std::abs(dearest) / 4;
}

std::uint64_t seeds_wanted(const ComparisonRecord& record, const RankedCandidate& other,
                           const RankedCandidate& best) {
  const std::uint64_t pairs = std::min(other.seeds, best.seeds);
  if (pairs < kSteadySeeds && estimates_traffic(record)) return kSteadySeeds;
  if (are_close(other.cost, best.cost) || (is_steady(record, best) && is_steady(record, other)))
    return pairs;
  if (pairs < kSeedsToDrop) return kSeedsToDrop;
  if (pairs < reports::kPairsForInterval) return reports::kPairsForInterval;
  return other.rank == CandidateRank::tied ? 2 * pairs : pairs;
}

std::uint64_t seeds_for_best(const ComparisonRecord& record, const RankedCandidate& best) {
  if (is_steady(record, best)) return kSteadySeeds;
  if (best.seeds < kSeedsToDrop) return kSeedsToDrop;
  if (record.scale == 1 || !best.interval || !best.cost) return reports::kPairsForInterval;
  const std::int64_t margin =
      std::max(best.interval->high - *best.cost, *best.cost - best.interval->low);
  return margin > std::abs(*best.cost) / 10 ? 2 * best.seeds : best.seeds;
}

bool is_far_from_limits(const ComparisonRecord& record, const RankedCandidate& candidate) {
  for (const Requirement& limit : record.goal.require) {
    for (const ComparedRun& run : reports::runs_of(record, candidate.strategy, candidate.cell)) {
      const auto value = reports::ranked_value(run, limit.metric);
      if (!value) continue;
      if ((limit.at_most && *value > *limit.at_most / 2) ||
          (limit.at_least && *value / 2 < *limit.at_least))
        return false;
    }
  }
  return true;
}

// Step 6. `wanted` has the results of all candidates that may win.
bool needs_own_run(const ComparisonRecord& record, const RankedCandidate& result,
                   const std::vector<const RankedCandidate*>& wanted) {
  if (result.rank == CandidateRank::disqualified || !is_far_from_limits(record, result))
    return true;
  const auto length = [&record](const RankedCandidate* each) {
    return std::pair(record.run(each->strategy, each->cell, 0).length, each->cell);
  };
  const RankedCandidate* shortest = &result;
  for (const RankedCandidate* const each : wanted) {
    if (each->name == result.name && length(each) < length(shortest)) shortest = each;
  }
  // One run settles a doubt only if clients are held up no longer here, as by a single failover.
  const auto held_up = [&record](const RankedCandidate& each) {
    return record.run(each.strategy, each.cell, 0).details.held_up_operations;
  };
  if (!result.doubt.empty() && (result.doubt != shortest->doubt || held_up(result) == 0 ||
                                held_up(result) > held_up(*shortest)))
    return true;
  constexpr std::int64_t kAccuratePart = 50;  // 2%
  const std::optional<std::int64_t> full = shortest->full_size_cost;
  return shortest == &result || shortest->rank == CandidateRank::disqualified ||
         (full && std::abs(*full - shortest->cost.value_or(0)) > *full / kAccuratePart);
}

// The invariant that says the same as the rule that was missed. Empty if there is none.
std::string invariant_behind(const Defeat& defeat, const ComparedRun& run) {
  if (defeat.kind == Defeat::Kind::violation) return defeat.subject;
  if (defeat.kind == Defeat::Kind::above_limit && defeat.subject == "lost_writes")
    return "acknowledged-writes-survive";
  if (!reports::leaves_keys_behind(defeat, run)) return {};
  // Replicas that have all gone back to an old value agree with each other.
  return reports::metric_of(run, "lost_writes") > 0 ? "acknowledged-writes-survive"
                                                    : "replicas-converge";
}

}  // namespace
}  // namespace racing

std::vector<CompareTask> next_seeds(const ComparisonRecord& record) {
  std::vector<CompareTask> out;
  const auto run_up_to = [&](const RankedCandidate& candidate, std::uint64_t seeds) {
    for (const RankedCandidate& part : candidate.parts()) {
      for (std::uint64_t i = part.seeds; i < std::min(seeds, record.seeds_asked); ++i)
        out.push_back(
            {.seed = record.first_seed + i, .cell = part.cell, .strategy = part.strategy});
    }
  };
  const bool is_matrix = !record.recommendations.incidents.empty();
  for (const Recommendation& condition : record.recommendations.conditions) {
    const RankedCandidate* const best = condition.best();
    const auto contends = [&](const RankedCandidate& each) {
      return best != nullptr && !racing::has_clearly_lost(record, each, *best);
    };
    std::uint64_t most =
        best == nullptr ? racing::kSeedsToDrop : racing::seeds_for_best(record, *best);
    for (const RankedCandidate& each : condition.candidates) {
      if (contends(each))
        most = std::max({most, each.seeds, racing::seeds_wanted(record, each, *best)});
    }
    for (const RankedCandidate& each : condition.candidates) {
      if (is_matrix || contends(each)) run_up_to(each, most);
    }
  }
  // Tasks are distinct: no ties.
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<CompareTask> next_confirmations(const ComparisonRecord& record) {
  std::vector<const RankedCandidate*> wanted;
  for (const Recommendation& condition : record.recommendations.conditions) {
    const RankedCandidate* const best = condition.best();
    for (const RankedCandidate& each : condition.candidates) {
      const bool may_win = each.rank <= CandidateRank::tied || !each.doubt.empty() ||
                           (each.is_near_limit &&
                            (best == nullptr || oriented(record.goal, each.cost) <
                                                    oriented(record.goal, best->ranked_cost())));
      if (!may_win) continue;
      for (const RankedCandidate& part : each.parts()) wanted.push_back(&part);
    }
  }
  std::vector<CompareTask> out;
  for (const RankedCandidate* const each : wanted) {
    if (record.at_full_size(each->strategy, each->cell) != nullptr) continue;
    // One incident says little about another.
    if (record.recommendations.incidents.empty() && !racing::needs_own_run(record, *each, wanted))
      continue;
    out.push_back({.seed = record.first_seed,
                   .cell = each->cell,
                   .strategy = each->strategy,
                   .is_full_size = true});
  }
  std::ranges::reverse(out);
  return out;
}

std::vector<CompareTask> next_explanations(const ComparisonRecord& record) {
  std::vector<CompareTask> out;
  const auto add = [&](const RankedCandidate& result) {
    if (!result.defeat || result.defeat->is_at_full_size) return;
    const ComparedRun& run = reports::witness_of(record, result);
    std::string invariant = racing::invariant_behind(*result.defeat, run);
    if (invariant.empty() || !run.explained.empty()) return;
    out.push_back({.seed = record.first_seed + result.defeat->witness,
                   .cell = result.cell,
                   .strategy = result.strategy,
                   .explains = std::move(invariant)});
  };
  for (const Recommendation& condition : record.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates)
      std::ranges::for_each(each.parts(), add);
  }
  return out;
}

}  // namespace rejoin::sim
