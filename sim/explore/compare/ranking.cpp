#include "sim/explore/compare/ranking.hpp"

#include <algorithm>
#include <cstdlib>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/explore/compare/qualification.hpp"

namespace rejoin::sim {

namespace ranking {
namespace {

using reports::kNever;
using Kind = Defeat::Kind;

// Whether the operator chooses it together with the strategy.
bool is_parameter(const VariedPath& varied) {
  const std::string section = normal_name(varied.path.substr(0, varied.path.find('.')));
  return varied.is_choice || section == "sync" || section == "replicate" || section == "fetch";
}

std::string candidate_name(const ComparisonRecord& record, std::size_t strategy, std::size_t cell) {
  const std::vector<std::string> values = record.values_of(cell);
  std::string parameters;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const VariedPath& varied = record.vary[i];
    if (!is_parameter(varied) || !varied.is_had_by(strategy)) continue;
    const std::string last = varied.path.substr(varied.path.rfind('.') + 1);
    const bool is_ambiguous = algo::count_if(record.vary, [&](const VariedPath& other) {
                                return other.path.ends_with("." + last);
                              }) > 1;
    append_item(parameters, (is_ambiguous ? varied.path : last) + "=" + values[i]);
  }
  const std::string& name = record.strategies[strategy];
  return parameters.empty() ? name : name + " (" + parameters + ")";
}

// The incidents in which it fails, and those of them in which it does worse than miss a time limit.
std::pair<int, int> distance_from_goal(const ComparisonRecord& record,
                                       const RankedCandidate& candidate) {
  std::pair<int, int> out;
  for (const RankedCandidate& each : candidate.incidents) {
    if (!each.defeat) continue;
    const bool is_only_slow =
        (each.defeat->kind == Kind::above_limit && is_duration(each.defeat->subject)) ||
        reports::waits_for_pass(*each.defeat, reports::witness_of(record, each));
    ++out.first;
    out.second += is_only_slow ? 0 : 1;
  }
  return out;
}

// Invariant 3. The candidates are in the order of their costs.
void order_close_ones(const ComparisonRecord& record, std::vector<RankedCandidate>& candidates) {
  const auto end =
      std::find_if(candidates.begin() + 1, candidates.end(), [&](const RankedCandidate& each) {
        return each.defeat || !are_close(each.ranked_cost(), candidates.front().ranked_cost());
      });
  const std::span close(candidates.begin(), end);
  if (close.size() == 1) return;
  for (RankedCandidate& each : close) {
    each.rank = CandidateRank::tied;
    each.tie_cost = reports::typical_value(record, each, "outage_day_bytes");
  }
  algo::stable_sort(close, {},
                    [](const RankedCandidate& each) { return each.tie_cost.value_or(kNever); });
}

void rank(const ComparisonRecord& record, std::vector<RankedCandidate>& candidates) {
  const auto merit = [&record](const RankedCandidate& each) {
    return std::pair(each.rank, oriented(record.goal, each.ranked_cost()).value_or(kNever));
  };
  algo::stable_sort(candidates, {}, merit);
  algo::stable_sort(candidates, {}, [&record](const RankedCandidate& each) {
    return distance_from_goal(record, each);
  });
  order_close_ones(record, candidates);
  RankedCandidate& best = candidates.front();
  if (best.rank == CandidateRank::disqualified) return;
  best.rank = CandidateRank::best;
  for (RankedCandidate& other : candidates) {
    if (other.rank != CandidateRank::beaten) continue;
    const auto more = reports::differences_of(oriented_costs(record, other),
                                              oriented_costs(record, best), record.seeds);
    const bool is_tied = best.is_refuted() || other.is_refuted()
                             ? other.ranked_cost() == best.ranked_cost()
                             : reports::sign_of(more) != '>';
    if (is_tied) {
      other.rank = CandidateRank::tied;
      continue;
    }
    other.defeat = Defeat{.kind = Kind::cost,
                          .subject = record.goal.minimize,
                          .value = other.ranked_cost().value_or(0),
                          .best = best.ranked_cost().value_or(0),
                          .is_at_full_size = other.is_refuted()};
  }
  algo::stable_sort(candidates, {}, &RankedCandidate::rank);
}

// Invariant 6.
void sum_up(RankedCandidate& whole) {
  const auto mean = [&whole](auto cost_of) -> std::optional<std::int64_t> {
    reports::MetricValues costs;
    for (const RankedCandidate& each : whole.incidents) costs.push_back(cost_of(each));
    return reports::mean_of(costs);
  };
  whole.cost = mean([](const RankedCandidate& each) { return each.cost; });
  whole.full_size_cost = mean([](const RankedCandidate& each) { return each.full_size_cost; });
  whole.interval.reset();
  whole.is_near_limit = true;
  for (const RankedCandidate& each : whole.incidents) {
    whole.seeds = std::min(whole.seeds, each.seeds);
    whole.common_seeds = std::min(whole.common_seeds, each.common_seeds);
    whole.is_near_limit &= !each.defeat || each.is_near_limit;
    if (whole.doubt.empty()) whole.doubt = each.doubt;
    if (whole.defeat || !each.defeat) continue;
    std::tie(whole.rank, whole.defeat, whole.cell) = std::tie(each.rank, each.defeat, each.cell);
  }
  whole.is_near_limit &= whole.defeat.has_value();
}

// Joins the conditions that differ only in the value at `place`, which is their incident.
std::vector<Recommendation> across_incidents(std::vector<Recommendation> all,
                                             std::ptrdiff_t place) {
  std::vector<Recommendation> out;
  for (Recommendation& each : all) {
    each.values.erase(each.values.begin() + place);
    auto whole = algo::find(out, each.values, &Recommendation::values);
    if (whole == out.end()) whole = out.insert(whole, each);
    for (std::size_t i = 0; i < each.candidates.size(); ++i)
      whole->candidates[i].incidents.push_back(each.candidates[i]);
  }
  for (Recommendation& whole : out) std::ranges::for_each(whole.candidates, sum_up);
  return out;
}

// The candidates of each condition, not yet assessed.
std::vector<Recommendation> conditions_of(const ComparisonRecord& record) {
  std::vector<Recommendation> out;
  TreeMap<std::vector<std::string>, std::size_t> places;
  for (std::size_t strategy = 0; strategy < record.strategies.size(); ++strategy) {
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      const std::vector<std::string> all = record.values_of(cell);
      std::vector<std::string> values;
      bool is_repeat = false;  // the cell varies a parameter that the strategy does not have
      for (std::size_t i = 0; i < all.size(); ++i) {
        const VariedPath& varied = record.vary[i];
        if (!is_parameter(varied)) values.push_back(all[i]);
        is_repeat = is_repeat || (!varied.is_had_by(strategy) && all[i] != varied.values.front());
      }
      if (is_repeat) continue;
      const auto [place, is_new] = places.emplace(values, out.size());
      if (is_new) out.emplace_back().values = values;
      out[place->second].candidates.push_back(
          {.name = candidate_name(record, strategy, cell), .strategy = strategy, .cell = cell});
    }
  }
  return out;
}

}  // namespace
}  // namespace ranking

bool are_close(std::optional<std::int64_t> cost, std::optional<std::int64_t> other) {
  return cost && other && (cost == other || std::abs(*cost - *other) < std::abs(*other) / 100);
}

std::optional<std::int64_t> oriented(const Goal& goal, std::optional<std::int64_t> cost) {
  return cost && goal.maximizes ? -*cost : cost;
}

std::vector<std::optional<std::int64_t>> oriented_costs(const ComparisonRecord& record,
                                                        const RankedCandidate& candidate) {
  reports::MetricValues out;
  for (std::uint64_t seed = 0; seed < record.seeds; ++seed) {
    reports::MetricValues costs;
    for (const RankedCandidate& part : candidate.parts())
      costs.push_back(
          reports::ranked_value(record.run(part.strategy, part.cell, seed), record.goal.minimize));
    out.push_back(oriented(record.goal, reports::mean_of(costs)));
  }
  return out;
}

Recommendations recommend(const ComparisonRecord& record) {
  if (record.seeds == 0) return {};
  std::vector<Recommendation> conditions = ranking::conditions_of(record);
  // The default goal is about sync strategies, and needs a choice.
  const auto has_cost = [](const ComparedRun& run) {
    return reports::metric_of(run, "recovery_bytes").has_value();
  };
  const bool has_choice =
      (!reports::compares_systems(record) || algo::any_of(record.runs, has_cost)) &&
      conditions.front().candidates.size() > 1;
  if (!record.goal.is_asked && !has_choice) return {};
  for (Recommendation& condition : conditions) qualify(record, condition.candidates);
  Recommendations out;
  out.scale = record.scale;
  TreeMap<std::string, double> sizes;  // of the values that are quantities
  for (const VariedPath& varied : record.vary) {
    if (ranking::is_parameter(varied)) continue;
    if (same_name(varied.path, kIncidentPath)) {
      out.incidents = varied.values;
      conditions = ranking::across_incidents(std::move(conditions), std::ssize(out.paths));
      continue;
    }
    out.paths.push_back(varied.path);
    for (std::size_t i = 0; i < varied.sizes.size(); ++i) {
      if (const std::optional<double>& size = varied.sizes[i]) sizes[varied.values[i]] = *size;
    }
  }
  for (Recommendation& condition : conditions) ranking::rank(record, condition.candidates);
  out.is_ordered = out.paths.size() == 1 && sizes.size() == conditions.size();
  if (out.is_ordered) {
    algo::stable_sort(conditions, {},
                      [&](const Recommendation& each) { return sizes.at(each.values[0]); });
  }
  out.conditions = std::move(conditions);
  return out;
}

}  // namespace rejoin::sim
