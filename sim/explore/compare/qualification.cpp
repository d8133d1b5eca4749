#include "sim/explore/compare/qualification.hpp"

#include <algorithm>
#include <cstdlib>
#include <span>

#include "model/algo.hpp"
#include "model/math.hpp"
#include "model/params.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/omissions.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/requests.hpp"
#include "reports/values.hpp"

namespace rejoin::sim {

namespace qualification {
namespace {

using reports::kNever;
using reports::MetricValues;
using reports::ranked_value;
using Kind = Defeat::Kind;
using Runs = std::vector<const ComparedRun*>;

Runs runs_of(const ComparisonRecord& record, const RankedCandidate& candidate) {
  Runs out;
  for (const ComparedRun& run : reports::runs_of(record, candidate.strategy, candidate.cell)) {
    if (run.end != RunEnd::skipped) out.push_back(&run);
  }
  return out;
}

// Of the runs that measured it.
std::vector<std::int64_t> sorted_values(const Runs& runs, const std::string& metric) {
  MetricValues values;
  for (const ComparedRun* run : runs) values.push_back(ranked_value(*run, metric));
  return reports::sorted_of(values);
}

std::optional<Defeat> unmet(const Requirement& wanted, const Runs& runs) {
  const std::vector<std::int64_t> sorted = sorted_values(runs, wanted.metric);
  const auto defeat = [&](Kind kind, std::int64_t worst, std::ptrdiff_t seeds) {
    return Defeat{.kind = kind,
                  .subject = wanted.metric,
                  .value = worst,
                  .seeds = static_cast<std::uint64_t>(seeds) % runs.size()};
  };
  if (sorted.size() < runs.size() && !wanted.is_default)
    return defeat(Kind::unmeasured, 0, std::ssize(runs) - std::ssize(sorted));
  if (sorted.empty()) return std::nullopt;
  if (sorted.back() == kNever) return defeat(Kind::never, 0, algo::count(sorted, kNever));
  if (wanted.at_most && sorted.back() > *wanted.at_most)
    return defeat(Kind::above_limit, sorted.back(),
                  sorted.end() - std::ranges::upper_bound(sorted, *wanted.at_most));
  if (wanted.at_least && sorted.front() < *wanted.at_least)
    return defeat(Kind::below_limit, sorted.front(),
                  std::ranges::lower_bound(sorted, *wanted.at_least) - sorted.begin());
  return std::nullopt;
}

// Names the first violated invariant that `counts`.
template <class Counts>
std::optional<Defeat> violation(const Runs& runs, Counts counts) {
  TreeMap<std::string, std::uint64_t> seeds;
  for (const ComparedRun* run : runs) {
    for (const BrokenInvariant& each : run->broken) {
      if (counts(each)) ++seeds[each.invariant];
    }
  }
  if (seeds.empty()) return std::nullopt;
  return Defeat{.kind = Kind::violation,
                .subject = seeds.begin()->first,
                .seeds = seeds.begin()->second % runs.size()};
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

// The runs may miss the limits by `percent`.
std::optional<Defeat> disqualification(const Goal& goal, const Runs& runs, std::int64_t percent) {
  if (algo::any_of(runs, [](const ComparedRun* run) { return run->end != RunEnd::whole; }))
    return Defeat{.kind = Kind::invalid_run};
  if (auto broken = violation(runs, [](const auto& each) { return each.promised; })) return broken;
  for (const Requirement& wanted : goal.require) {
    if (auto missed = unmet(widened(wanted, percent), runs)) return missed;
  }
  if (auto missing = unmet({.metric = goal.minimize}, runs)) return missing;
  return violation(runs, [&goal](const BrokenInvariant& each) {
    return each.is_listed && algo::count(goal.tolerate, each.invariant) == 0;
  });
}

std::uint64_t witness_of(const Defeat& defeat, const Goal& goal, const Runs& runs) {
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const std::optional<Defeat> own = disqualification(goal, {runs[i]}, 0);
    if (own && own->kind == defeat.kind && own->subject == defeat.subject) return i;
  }
  return 0;
}

// Whether the outcome could change if the run's times were shorter by their possible error.
bool depends_on_exact_time(const Goal& goal, const ComparedRun& run) {
  const std::int64_t error = run.details.time_error.count();
  const auto time_of = [&run](const std::string& metric) {
    return is_duration(metric) ? ranked_value(run, metric).value_or(kNever) : kNever;
  };
  return time_of(goal.minimize) / 100 * kEstimateErrorPercent < error ||
         algo::any_of(goal.require, [&](const Requirement& each) {
           return each.at_most && time_of(each.metric) > *each.at_most &&
                  time_of(each.metric) - error <= *each.at_most;
         });
}

std::string doubt_about(const Goal& goal, const Runs& scaled) {
  for (const ComparedRun* run : scaled) {
    if (run->details.has_blocked_clients) return "timeouts would hold back its clients";
    if (!run->details.missed_rate.empty()) return "its clients would not reach their rate";
    if (depends_on_exact_time(goal, *run)) return "it would notice sooner that a node is back";
  }
  return {};
}

void assess(const ComparisonRecord& record, RankedCandidate& candidate) {
  const Goal& goal = record.goal;
  const Runs runs = qualification::runs_of(record, candidate);
  const ComparedRun* const full = record.at_full_size(candidate.strategy, candidate.cell);
  candidate.defeat = disqualification(goal, runs, full == nullptr ? 0 : kEstimateErrorPercent);
  if (candidate.defeat) candidate.defeat->witness = witness_of(*candidate.defeat, goal, runs);
  candidate.is_near_limit =
      record.scale > 1 && candidate.defeat && !disqualification(goal, runs, kEstimateErrorPercent);
  if (record.scale > 1) candidate.doubt = doubt_about(goal, runs);
  if (full != nullptr && (!candidate.defeat || !candidate.doubt.empty())) {
    candidate.defeat = disqualification(goal, {full}, 0);
    if (candidate.defeat) candidate.defeat->is_at_full_size = true;
  }
  candidate.rank = candidate.defeat ? CandidateRank::disqualified : CandidateRank::beaten;
  candidate.seeds = runs.size();
  if (full != nullptr) candidate.full_size_cost = ranked_value(*full, goal.minimize);
  const std::vector<std::int64_t> sorted = sorted_values(runs, goal.minimize);
  if (sorted.empty()) return;
  candidate.cost = reports::nearest_rank(sorted, 50);
  std::vector<reports::Paired> seeds;
  seeds.reserve(sorted.size());
  for (const std::int64_t cost : sorted) seeds.push_back({.value = cost, .seed = seeds.size()});
  if (const auto interval = reports::median_interval(std::move(seeds)))
    candidate.interval = RankedCandidate::Interval{interval->low, interval->high};
}

struct Service {
  std::int64_t offered = 0;
  std::int64_t served = 0;
  std::int64_t rate_percent = 0;
};

// The sums of its first `seeds` runs.
Service service_of(const ComparisonRecord& record, const RankedCandidate& candidate,
                   std::uint64_t seeds) {
  Service sum;
  const ComparedRun* const full =
      candidate.doubt.empty() ? nullptr : record.at_full_size(candidate.strategy, candidate.cell);
  for (const ComparedRun& each : reports::runs_of(record, candidate.strategy, candidate.cell)
                                     .first(static_cast<std::size_t>(seeds))) {
    const ComparedRun& run = full == nullptr ? each : *full;
    const std::int64_t operations = reports::metric_of(run, "operations").value_or(0);
    sum.offered += operations;
    sum.rate_percent += run.rate_percent;
    sum.served += operations - ranked_value(run, "failed_operations").value_or(0);
  }
  return sum;
}

bool is_clearly_less(const Service& own, const Service& rival) {
  constexpr std::int64_t kShortfallPercentMax = 5;
  // Candidates with other clients draw other arrivals. This is three standard deviations of that.
  const auto noise = static_cast<std::int64_t>(
      3 * integer_sqrt(static_cast<std::uint64_t>(own.offered + rival.offered)));
  const std::int64_t by_chance = std::clamp<std::int64_t>(rival.offered - own.offered, 0, noise);
  return rival.served - own.served - by_chance > rival.served * kShortfallPercentMax / 100;
}

// Invariants 5 and 7. Two candidates are compared on the seeds that both have run.
void require_same_service(const ComparisonRecord& record,
                          std::vector<RankedCandidate>& candidates) {
  constexpr std::int64_t kRatePercentMin = 90;  // A run reports no smaller shortfall.
  std::vector<RankedCandidate> rivals = candidates;
  algo::erase_if(rivals, [](const RankedCandidate& each) { return each.defeat.has_value(); });
  for (RankedCandidate& each : candidates) {
    for (const RankedCandidate& rival : rivals) {
      if (each.defeat) break;
      const std::uint64_t seeds = std::min(each.seeds, rival.seeds);
      const Service own = service_of(record, each, seeds);
      const Service most = service_of(record, rival, seeds);
      const auto runs = static_cast<std::int64_t>(seeds);
      const auto defeat = [&](Kind kind, std::int64_t value, std::int64_t best) {
        each.rank = CandidateRank::disqualified;
        each.defeat =
            Defeat{.kind = kind, .subject = rival.name, .value = value / runs, .best = best / runs};
      };
      // Operations that wait for their client arrive after the faults that they were to meet.
      if (is_clearly_less(own, most)) {
        defeat(Kind::less_service, own.served, most.served);
      } else if (100 * own.rate_percent < kRatePercentMin * most.rate_percent) {
        defeat(Kind::spared_load, own.rate_percent, most.rate_percent);
      }
    }
  }
}

// Whether the candidate's own settings change the step, or the whole timeline.
bool changes_step(const ComparisonRecord& record, std::size_t strategy, const std::string& label) {
  if (record.candidate_settings.empty()) return false;
  const std::string step = normal_name("timeline." + label + ".");
  return algo::any_of(record.candidate_settings[strategy], [&](const CandidateSetting& each) {
    return same_name(each.path, "timeline") || normal_name(each.path + ".").starts_with(step);
  });
}

// `met` is a request that another candidate exercised. A step that only that one has is a part of
// its procedure, and not of the test.
bool is_spared(const ComparisonRecord& record, const RankedCandidate& candidate,
               const RequestLedger& requests, const RequestOutcome& met) {
  const RequestOutcome* const own = requests.find(met.kind, met.name);
  if (met.kind == RequestKind::fault) return own == nullptr || own->is_ruled_out();
  return met.kind == RequestKind::step && met.is_outage && own == nullptr &&
         changes_step(record, candidate.strategy, met.name);
}

// Invariant 7. A disqualified rival counts too, because the fault may be what it failed in.
void require_same_faults(const ComparisonRecord& record, std::vector<RankedCandidate>& candidates) {
  RequestLedger all;
  for (const RankedCandidate& each : candidates) {
    for (const ComparedRun& run :
         reports::runs_of(record, each.strategy, each.cell).first(each.common_seeds))
      all.add(run.requests);
  }
  // The defeat names the first, and an outage matters most.
  std::ranges::stable_partition(all.outcomes, &RequestOutcome::is_outage);
  for (RankedCandidate& each : candidates) {
    if (each.defeat) continue;
    const RequestLedger own = reports::requests_in(record, each.strategy, each.cell);
    const auto spared = algo::find_if(all.outcomes, [&](const RequestOutcome& met) {
      return met.exercised != 0 && is_spared(record, each, own, met);
    });
    if (spared == all.outcomes.end()) continue;
    each.rank = CandidateRank::disqualified;
    each.defeat = Defeat{.kind = Kind::spared_fault, .subject = reports::request_name(*spared)};
  }
}

}  // namespace
}  // namespace qualification

std::optional<Defeat> defeat_in(const Goal& goal, const ComparedRun& run) {
  return qualification::disqualification(goal, {&run}, 0);
}

bool meets_goal(const Goal& goal, const ComparedRun& run) {
  return !defeat_in(goal, run);
}

bool is_defeated_before(const Goal& goal, const ComparedRun& run, std::size_t requirement) {
  const auto is_promised = [](const BrokenInvariant& each) { return each.promised; };
  return algo::any_of(run.broken, is_promised) ||
         algo::any_of(std::span(goal.require).first(requirement), [&](const auto& wanted) {
           return qualification::unmet(qualification::widened(wanted, kEstimateErrorPercent),
                                       {&run})
               .has_value();
         });
}

void qualify(const ComparisonRecord& record, std::vector<RankedCandidate>& candidates) {
  for (RankedCandidate& each : candidates) qualification::assess(record, each);
  const std::uint64_t fewest = std::ranges::min(candidates, {}, &RankedCandidate::seeds).seeds;
  for (RankedCandidate& each : candidates) each.common_seeds = static_cast<std::size_t>(fewest);
  qualification::require_same_faults(record, candidates);
  if (record.goal.needs_same_service) qualification::require_same_service(record, candidates);
}

}  // namespace rejoin::sim
