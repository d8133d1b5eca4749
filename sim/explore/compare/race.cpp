#include "sim/explore/compare/race.hpp"

#include <algorithm>
#include <cstdlib>

#include "model/records/metrics.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/explore/compare/ranking.hpp"

namespace rejoin::sim {

namespace racing {
namespace {

constexpr std::uint64_t kSeedsToDrop = 3;

bool has_clearly_lost(const ComparisonRecord& record, const RankedCandidate& other,
                      const RankedCandidate& best) {
  if (other.rank == CandidateRank::disqualified) return true;
  const std::int64_t cheapest = reports::sorted_of(oriented_costs(record, other)).front();
  const std::int64_t dearest = reports::sorted_of(oriented_costs(record, best)).back();
  if (other.seeds < kSeedsToDrop || best.seeds < kSeedsToDrop) {
    // Scaled runs are expensive, and their traffic varies little between seeds.
    const auto spec = std::ranges::find(metric_specs(), record.goal.minimize, &MetricSpec::name);
    return record.scale > 1 && spec != metric_specs().end() && spec->scaling == Scaling::traffic &&
           dearest > 0 && cheapest / 3 > dearest;
  }
  return cheapest - dearest > std::abs(dearest) / 4;
}

std::uint64_t seeds_wanted(const ComparisonRecord& record, const RankedCandidate& other,
                           const RankedCandidate& best) {
  if (other.seeds < kSeedsToDrop || best.seeds < kSeedsToDrop) return kSeedsToDrop;
  const std::uint64_t pairs = std::min(other.seeds, best.seeds);
  if (pairs < reports::kPairsForInterval) return reports::kPairsForInterval;
  const auto is_large = [&best](const reports::Paired& difference) {
    return std::abs(difference.value) > std::abs(best.cost.value_or(0)) / 100;
  };
  const bool is_open =
      other.rank == CandidateRank::tied &&
      std::ranges::any_of(reports::differences_of(oriented_costs(record, other),
                                                  oriented_costs(record, best), record.seeds),
                          is_large);
  return is_open ? 2 * pairs : pairs;
}

std::uint64_t seeds_for_best(const ComparisonRecord& record, const RankedCandidate& best) {
  if (best.seeds < kSeedsToDrop) return kSeedsToDrop;
  if (record.scale == 1 || !best.interval || !best.cost) return reports::kPairsForInterval;
  const std::int64_t margin =
      std::max(best.interval->high - *best.cost, *best.cost - best.interval->low);
  return margin > std::abs(*best.cost) / 10 ? 2 * best.seeds : best.seeds;
}

}  // namespace
}  // namespace racing

std::vector<CompareTask> next_seeds(const ComparisonRecord& record) {
  std::vector<CompareTask> out;
  const auto run_up_to = [&](const RankedCandidate& candidate, std::uint64_t seeds) {
    for (std::uint64_t i = candidate.seeds; i < std::min(seeds, record.seeds_asked); ++i) {
      out.push_back(
          {.seed = record.first_seed + i, .cell = candidate.cell, .strategy = candidate.strategy});
    }
  };
  for (const Recommendation& condition : record.recommendations.conditions) {
    const RankedCandidate* const best = condition.best();
    if (best == nullptr) continue;
    std::uint64_t most = racing::seeds_for_best(record, *best);
    std::vector<const RankedCandidate*> contenders = {best};
    for (const RankedCandidate& other : condition.candidates) {
      if (&other == best || racing::has_clearly_lost(record, other, *best)) continue;
      contenders.push_back(&other);
      most = std::max({most, best->seeds, other.seeds, racing::seeds_wanted(record, other, *best)});
    }
    for (const RankedCandidate* const each : contenders) run_up_to(*each, most);
  }
  // Tasks are distinct: no ties.
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<CompareTask> next_confirmations(const ComparisonRecord& record) {
  std::vector<CompareTask> out;
  for (const Recommendation& condition : record.recommendations.conditions) {
    const RankedCandidate* const best = condition.best();
    for (const RankedCandidate& each : condition.candidates) {
      const bool may_win = each.rank <= CandidateRank::tied || !each.doubt.empty() ||
                           (each.is_near_limit &&
                            (best == nullptr || oriented(record.goal, each.cost) <
                                                    oriented(record.goal, best->ranked_cost())));
      if (!may_win || record.at_full_size(each.strategy, each.cell) != nullptr) continue;
      out.push_back({.seed = record.first_seed,
                     .cell = each.cell,
                     .strategy = each.strategy,
                     .is_full_size = true});
    }
  }
  std::ranges::reverse(out);
  return out;
}

}  // namespace rejoin::sim
