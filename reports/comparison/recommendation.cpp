#include "reports/comparison/recommendation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "model/params.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace ranking {
namespace {

// Whether the operator chooses it together with the strategy.
bool is_parameter(const VariedPath& varied) {
  const std::string section = normal_name(varied.path.substr(0, varied.path.find('.')));
  return section == "sync" || section == "replicate" || section == "fetch";
}

std::string candidate_name(const ComparisonRecord& record, std::size_t strategy, std::size_t cell) {
  const std::vector<std::string> values = record.values_of(cell);
  std::string parameters;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const VariedPath& varied = record.vary[i];
    if (!is_parameter(varied) || !varied.is_had_by(strategy)) continue;
    const std::string last = varied.path.substr(varied.path.rfind('.') + 1);
    const bool is_ambiguous = std::ranges::count_if(record.vary, [&](const VariedPath& other) {
                                return other.path.ends_with("." + last);
                              }) > 1;
    append_item(parameters, (is_ambiguous ? varied.path : last) + "=" + values[i]);
  }
  const std::string& name = record.strategies[strategy];
  return parameters.empty() ? name : name + " (" + parameters + ")";
}

// Empty if every seed meets it. `sorted` has a value for each seed, or none.
std::string why_unmet(const Requirement& wanted, const std::vector<std::int64_t>& sorted) {
  const std::string words = metric_words(wanted.metric);
  const bool needs_upkeep =
      wanted.metric.starts_with("outage_") || wanted.metric == "steady_day_bytes";
  if (sorted.empty() && needs_upkeep)
    return "cannot be priced, because the first fault comes before its first pass ends";
  if (sorted.empty()) return wanted.is_default ? "" : "does not measure " + words;
  const auto seeds_where = [&sorted](const auto& is_bad) {
    const auto bad = static_cast<std::size_t>(std::ranges::count_if(sorted, is_bad));
    return bad == sorted.size() ? "" : fmt::format(" in {} of {} seeds", bad, sorted.size());
  };
  if (sorted.back() == kNever) {
    return (wanted.metric == "converged_after_ns"   ? "does not converge"
            : wanted.metric == "redundant_after_ns" ? "does not restore all copies"
                                                    : "has no " + words) +
           seeds_where([](std::int64_t value) { return value == kNever; });
  }
  if (wanted.at_most && sorted.back() > *wanted.at_most) {
    return fmt::format("misses the limit on {}{} (up to {})", words,
                       seeds_where([&](std::int64_t value) { return value > *wanted.at_most; }),
                       cost_text(wanted.metric, sorted.back()));
  }
  if (wanted.at_least && sorted.front() < *wanted.at_least) {
    return fmt::format("misses the limit on {}{} (down to {})", words,
                       seeds_where([&](std::int64_t value) { return value < *wanted.at_least; }),
                       cost_text(wanted.metric, sorted.front()));
  }
  return {};
}

// The limits, moved outwards by `percent`.
Requirement widened(Requirement wanted, std::int64_t percent) {
  const auto margin = [percent](std::int64_t limit) {
    return static_cast<std::int64_t>(std::abs(static_cast<double>(limit)) / 100 *
                                     static_cast<double>(percent));
  };
  if (wanted.at_most)
    *wanted.at_most += std::min(margin(*wanted.at_most), kNever - *wanted.at_most);
  if (wanted.at_least) *wanted.at_least -= margin(*wanted.at_least);
  return wanted;
}

// The runs of the sweep may miss the limits by `percent`.
std::string why_disqualified(const ComparisonRecord& record, const Outcome& outcome,
                             const RankedCandidate& candidate, std::int64_t percent) {
  if (!outcome.failed.empty()) return "has invalid runs";
  if (!outcome.kept_its_word()) return "violates " + broken_promises(outcome);
  std::vector<Requirement> all = record.goal.require;
  all.push_back({.metric = record.goal.minimize});
  for (const Requirement& wanted : all) {
    std::string why =
        why_unmet(widened(wanted, percent),
                  sorted_of(values_of(record, candidate.strategy, wanted.metric, candidate.cell)));
    if (!why.empty()) return why;
  }
  const ComparedRun* const full = record.at_full_size(candidate.strategy, candidate.cell);
  if (full == nullptr) return {};
  std::string why = failure_of(*full);
  for (const Requirement& wanted : all) {
    if (why.empty())
      why = why_unmet(wanted, sorted_of(MetricValues{metric_of(*full, wanted.metric)}));
  }
  return why.empty() ? why : why + " at full size";
}

MetricValues costs_of(const ComparisonRecord& record, const RankedCandidate& candidate) {
  return values_of(record, candidate.strategy, record.goal.minimize, candidate.cell);
}

RankedCandidate assess(const ComparisonRecord& record, const Analysis& analysis,
                       RankedCandidate candidate) {
  const Outcome& outcome = analysis.strategies[candidate.strategy].in(candidate.cell);
  const ComparedRun* const full = record.at_full_size(candidate.strategy, candidate.cell);
  candidate.why =
      why_disqualified(record, outcome, candidate, full == nullptr ? 0 : kEstimateErrorPercent);
  candidate.is_near_limit =
      record.scale > 1 && !candidate.why.empty() &&
      why_disqualified(record, outcome, candidate, kEstimateErrorPercent).empty();
  candidate.rank = candidate.why.empty() ? Rank::beaten : Rank::disqualified;
  candidate.seeds = outcome.runs;
  if (full != nullptr) candidate.full_size_cost = metric_of(*full, record.goal.minimize);
  const std::vector<std::int64_t> sorted = sorted_of(costs_of(record, candidate));
  if (sorted.empty()) return candidate;
  candidate.cost = nearest_rank(sorted, 50);
  std::vector<Paired> seeds;
  seeds.reserve(sorted.size());
  for (const std::int64_t cost : sorted) seeds.push_back({.value = cost, .seed = seeds.size()});
  candidate.interval = median_interval(std::move(seeds));
  return candidate;
}

std::string why_beaten(const std::string& metric, std::int64_t cost, std::int64_t least) {
  if (cost == least) return "costs more in most seeds";
  if (least <= 0) return "costs " + cost_text(metric, cost);
  const double ratio = static_cast<double>(cost) / static_cast<double>(least);
  if (ratio < 1.01) return "costs " + cost_text(metric, cost - least) + " more";
  if (ratio < 2) return fmt::format("costs {:.0f}% more", 100 * (ratio - 1));
  return fmt::format("costs {:.{}f} times as much", ratio, ratio < 10 ? 1 : 0);
}

void rank(const ComparisonRecord& record, std::vector<RankedCandidate>& candidates) {
  const auto merit = [](const RankedCandidate& each) {
    return std::pair(each.rank, each.ranked_cost().value_or(kNever));
  };
  std::ranges::stable_sort(candidates, {}, merit);
  RankedCandidate& best = candidates.front();
  if (best.rank == Rank::disqualified) return;
  best.rank = Rank::best;
  for (RankedCandidate& other : candidates) {
    if (other.rank != Rank::beaten) continue;
    if (best.is_refuted() || other.is_refuted()) {
      const std::int64_t cost = other.ranked_cost().value_or(0);
      const std::int64_t least = best.ranked_cost().value_or(0);
      if (cost == least) {
        other.rank = Rank::tied;
      } else {
        other.why = why_beaten(record.goal.minimize, cost, least) +
                    (other.is_refuted() ? " at full size" : "");
      }
      continue;
    }
    const auto more = differences_of(costs_of(record, other), costs_of(record, best), record.seeds);
    if (sign_of(more) != '>') {
      other.rank = Rank::tied;
    } else {
      other.why = why_beaten(record.goal.minimize, other.cost.value_or(0), best.cost.value_or(0));
    }
  }
  std::ranges::stable_sort(candidates, {}, merit);
}

// The candidates of each condition, not yet assessed.
std::vector<Recommendation> conditions_of(const ComparisonRecord& record) {
  std::vector<Recommendation> out;
  std::map<std::vector<std::string>, std::size_t> places;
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

std::string_view to_name(Rank rank) {
  switch (rank) {
    case Rank::best:
      return "best";
    case Rank::tied:
      return "tied";
    case Rank::beaten:
      return "beaten";
    case Rank::disqualified:
      return "disqualified";
  }
  return {};
}

bool RankedCandidate::is_refuted() const {
  return cost && full_size_cost &&
         std::abs(*cost - *full_size_cost) >
             std::abs(*full_size_cost) / (100 / kEstimateErrorPercent);
}

const RankedCandidate* Recommendation::qualifying(std::size_t place) const {
  const bool qualifies = place < candidates.size() && candidates[place].rank != Rank::disqualified;
  return qualifies ? &candidates[place] : nullptr;
}

std::vector<std::string> Recommendation::winners() const {
  std::map<std::pair<std::size_t, std::size_t>, std::string> ordered;
  for (const RankedCandidate& each : candidates) {
    if (each.rank <= Rank::tied) ordered[{each.strategy, each.cell}] = each.name;
  }
  std::vector<std::string> out;
  out.reserve(ordered.size());
  for (const auto& [place, name] : ordered) out.push_back(name);
  return out;
}

void recommend(const ComparisonRecord& record, Analysis& analysis) {
  std::vector<Recommendation> conditions = ranking::conditions_of(record);
  // The default goal is about sync strategies, and needs a choice.
  const bool has_choice = !compares_systems(record) && conditions.front().candidates.size() > 1;
  if (!record.goal.is_asked && !has_choice) return;
  for (Recommendation& condition : conditions) {
    for (RankedCandidate& each : condition.candidates) {
      each = ranking::assess(record, analysis, each);
    }
    ranking::rank(record, condition.candidates);
  }
  Recommendations& out = analysis.recommendations;
  out.scale = record.scale;
  std::map<std::string, double> sizes;  // of the values that are quantities
  for (const VariedPath& varied : record.vary) {
    if (ranking::is_parameter(varied)) continue;
    out.paths.push_back(varied.path);
    for (std::size_t i = 0; i < varied.sizes.size(); ++i) {
      if (const std::optional<double>& size = varied.sizes[i]) sizes[varied.values[i]] = *size;
    }
  }
  out.is_ordered = out.paths.size() == 1 && sizes.size() == conditions.size();
  if (out.is_ordered) {
    std::ranges::stable_sort(conditions, {},
                             [&](const Recommendation& each) { return sizes.at(each.values[0]); });
  }
  out.conditions = std::move(conditions);
}

}  // namespace rejoin::reports
