#include "sim/explore/compare/reasons/bottlenecks.hpp"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <tuple>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/params.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/comparison/reruns.hpp"
#include "sim/explore/compare/qualification.hpp"
#include "sim/explore/compare/race.hpp"
#include "sim/explore/compare/ranking.hpp"
#include "sim/explore/compare/reasons/levers.hpp"

namespace rejoin::sim {

namespace bottlenecks {
namespace {

using Changes = std::vector<SettingChange>;
using Kind = Defeat::Kind;
using reports::kNever;

Changes joined(Changes changes, const Changes& more) {
  for (const SettingChange& each : more) {
    const auto known = algo::find(changes, each.path, &SettingChange::path);
    if (known == changes.end()) {
      changes.push_back(each);
    } else {
      known->to = each.to;
    }
  }
  return changes;
}

bool is_failure(const Defeat& defeat) {
  return defeat.kind == Kind::violation || defeat.kind == Kind::never ||
         (defeat.kind == Kind::above_limit && defeat.subject == "lost_writes");
}

bool can_have_bottleneck(const Defeat& defeat) {
  return !defeat.is_at_full_size &&
         (is_failure(defeat) || defeat.kind == Kind::above_limit || defeat.kind == Kind::cost);
}

// For a violation, it is 1 or 0.
std::int64_t value_in(const ComparedRun& run, const Defeat& defeat) {
  if (defeat.kind != Kind::violation)
    return reports::ranked_value(run, defeat.subject).value_or(kNever);
  return algo::count(run.broken, defeat.subject, &BrokenInvariant::invariant);
}

std::int64_t harm_in(const ComparedRun& run) {
  return run.details.unrepaired_keys + reports::metric_of(run, "lost_writes").value_or(0);
}

std::int64_t limit_on(const Goal& goal, const std::string& metric) {
  std::int64_t out = kNever;
  for (const Requirement& each : goal.require) {
    if (each.metric == metric) out = std::min(out, each.at_most.value_or(kNever));
  }
  return out;
}

// Another timing can shorten a recovery by luck, and that shows in another part.
bool shows_in_parts(const Lever& lever, const std::string& metric, const ComparedRun& before,
                    const ComparedRun& after) {
  const TimeSplit* const old = reports::time_split_of(before, metric);
  const TimeSplit* const now = reports::time_split_of(after, metric);
  if (old == nullptr || now == nullptr) return true;
  Duration saved{};
  for (unsigned i = 0; i < std::size(kTimeParts); ++i) {
    if ((lever.parts & (1U << i)) != 0)
      saved += old->*kTimeParts[i].time - now->*kTimeParts[i].time;
  }
  return 2 * saved >= old->total() - now->total();
}

// The search for the bottlenecks of one result, in one seed.
struct Inquiry {
  const RankedCandidate* result = nullptr;
  const RankedCandidate* rival = nullptr;  // the winner's result in the same incident
  std::uint64_t seed = 0;
  const ComparedRun* run = nullptr;  // with `changes`
  Defeat defeat{};                   // of that run
  Changes changes{};
  std::vector<Bottleneck> found{};
};

// A lever with its rerun.
struct Attempt {
  const Lever* lever;
  const ComparedRun* run;
};

class Search {
 public:
  Search(const ComparisonRecord& record, const std::vector<std::vector<Scenario>>& scenarios,
         const FinishedRuns& finished)
      : record_(record), goal_(record.goal), scenarios_(scenarios), finished_(finished) {}

  BottleneckSearch run(bool are_runs_long) {
    const std::vector<Recommendation>& conditions = record_.recommendations.conditions;
    std::vector<std::pair<std::size_t, const RankedCandidate*>> losers;
    for (std::size_t condition = 0; condition < conditions.size(); ++condition) {
      for (const RankedCandidate& each : conditions[condition].candidates) {
        if (each.defeat) losers.emplace_back(condition, &each);
      }
    }
    // A failure without a cause comes first, and then those that are closest to a win.
    algo::stable_sort(losers, {}, [&](const auto& each) {
      const RankedCandidate& loser = *each.second;
      const bool lacks_cause =
          is_failure(*loser.defeat) && reports::witness_of(record_, loser).why.empty();
      return std::pair(!lacks_cause, &loser - conditions[each.first].candidates.data());
    });
    std::size_t examined = 0;
    for (const auto& [condition, candidate] : losers) {
      std::vector<Inquiry> inquiries = inquiries_of(conditions[condition], *candidate);
      algo::erase_if(inquiries, [this](const Inquiry& each) { return levers_of(each).empty(); });
      if (inquiries.empty()) continue;
      const bool is_slow = are_runs_long || !candidate_is_built_in(*candidate);
      if (examined >= (is_slow ? kSlowRerunCandidatesMax : kRerunCandidatesMax)) {
        ++found_.skipped_candidates;
      } else {
        ++examined;
        examine(condition, *candidate, inquiries);
      }
    }
    found_.runs = used_.size();
    return {std::move(found_), {missing_.begin(), missing_.end()}};
  }

 private:
  [[nodiscard]] bool candidate_is_built_in(const RankedCandidate& candidate) const {
    const auto schedule =
        scenarios_[candidate.strategy][candidate.cell].materialise(record_.first_seed);
    return schedule && capabilities_of(*schedule).has_node_options;
  }

  // Returns null while the run is missing.
  const ComparedRun* rerun(const RankedCandidate& result, std::uint64_t seed,
                           const Changes& changes) {
    CompareTask task{.seed = seed, .cell = result.cell, .strategy = result.strategy};
    for (const SettingChange& each : changes) task.changes[each.path] = each.to;
    const auto found = finished_.find(task);
    if (found == finished_.end()) {
      missing_.insert(task);
      return nullptr;
    }
    used_.insert(&found->second);
    return &found->second;
  }

  // One for each incident that disqualifies it, or for the one in which it loses the most.
  [[nodiscard]] std::vector<Inquiry> inquiries_of(const Recommendation& condition,
                                                  const RankedCandidate& candidate) const {
    std::vector<Inquiry> out;
    if (!candidate.defeat) return out;
    const RankedCandidate* const best = condition.best();
    for (std::size_t i = 0; i < candidate.parts().size(); ++i) {
      const RankedCandidate& result = candidate.parts()[i];
      Inquiry each{.result = &result, .rival = best == nullptr ? nullptr : &best->parts()[i]};
      if (candidate.defeat->kind == Kind::cost) {
        each.defeat = *candidate.defeat;
        each.run = &reports::typical_run(record_, result);
      } else if (result.defeat) {
        each.defeat = *result.defeat;
        each.run = &reports::witness_of(record_, result);
      }
      if (each.run == nullptr || !can_have_bottleneck(each.defeat)) continue;
      each.seed =
          record_.first_seed +
          static_cast<std::uint64_t>(each.run - &record_.run(result.strategy, result.cell, 0));
      out.push_back(std::move(each));
    }
    if (candidate.defeat->kind != Kind::cost || out.empty()) return out;
    return {std::ranges::max(out, {}, [this](const Inquiry& each) { return gap_of(each); })};
  }

  [[nodiscard]] std::int64_t gap_of(const Inquiry& inquiry) const {
    if (is_failure(inquiry.defeat)) return 0;
    const std::int64_t value = value_in(*inquiry.run, inquiry.defeat);
    if (inquiry.defeat.kind == Kind::above_limit)
      return value - limit_on(goal_, inquiry.defeat.subject);
    return std::max<std::int64_t>(
        1, oriented(goal_, value - inquiry.rival->cost.value_or(0)).value_or(0));
  }

  [[nodiscard]] std::vector<Lever> levers_of(const Inquiry& inquiry) const {
    const RankedCandidate& result = *inquiry.result;
    const auto schedule = scenarios_[result.strategy][result.cell].materialise(inquiry.seed);
    if (!schedule) return {};
    const bool is_cost = inquiry.defeat.kind == Kind::cost;
    const std::int64_t deadline =
        std::min(limit_on(goal_, "converged_after_ns"), limit_on(goal_, "redundant_after_ns"));
    std::vector<Lever> all;
    if (!is_cost || !goal_.maximizes) {
      all = levers_for({.schedule = *schedule,
                        .run = *inquiry.run,
                        .defeat = inquiry.defeat,
                        .gap = gap_of(inquiry),
                        .rival = is_cost ? &reports::typical_run(record_, *inquiry.rival) : nullptr,
                        .deadline = Duration(deadline == kNever ? 0 : deadline)});
    }
    if (inquiry.rival != nullptr) {
      for (Lever& each : levers_from_winner(record_, result.strategy, inquiry.rival->strategy))
        all.push_back(std::move(each));
    }
    // A setting changes only once, and a condition is not the candidate's to choose.
    TreeSet<std::string> taken;
    for (const SettingChange& each : inquiry.changes) taken.insert(normal_name(each.path));
    for (const std::string& path : record_.recommendations.paths) taken.insert(normal_name(path));
    std::vector<Lever> out;
    for (Lever& each : all) {
      if (out.size() < kLeversMax && taken.insert(normal_name(each.changes[0].path)).second)
        out.push_back(std::move(each));
    }
    return out;
  }

  [[nodiscard]] bool ends_failure(const Defeat& defeat, const ComparedRun& run) const {
    const std::int64_t value = value_in(run, defeat);
    if (defeat.kind == Kind::above_limit) return value <= limit_on(goal_, defeat.subject);
    return defeat.kind == Kind::never ? value != kNever : value == 0;
  }

  [[nodiscard]] bool is_confirmed(const Inquiry& inquiry, const Attempt& attempt) const {
    const Defeat& defeat = inquiry.defeat;
    if (is_failure(defeat)) return ends_failure(defeat, *attempt.run);
    const std::int64_t before = value_in(*inquiry.run, defeat);
    const std::int64_t after = value_in(*attempt.run, defeat);
    if (after == kNever) return false;
    // Doing less is always cheaper.
    const std::optional<Defeat> now = defeat_in(goal_, *attempt.run);
    if (now && (defeat.kind == Kind::cost || is_failure(*now))) return false;
    const std::int64_t gain =
        defeat.kind == Kind::cost && goal_.maximizes ? after - before : before - after;
    return gain > 0 && gain >= gap_of(inquiry) / 4 && gain >= std::abs(before) / 20 &&
           shows_in_parts(*attempt.lever, defeat.subject, *inquiry.run, *attempt.run);
  }

  // Less is better.
  [[nodiscard]] auto merit(const Inquiry& inquiry, const ComparedRun& run) const {
    const bool qualifies = meets_goal(goal_, run);
    const auto cost = oriented(goal_, reports::ranked_value(run, goal_.minimize));
    return std::tuple(!qualifies, harm_in(run),
                      qualifies ? cost.value_or(kNever) : value_in(run, inquiry.defeat));
  }

  // Returns none while a run is missing. Runs that are not whole are left out.
  std::optional<std::vector<Attempt>> attempts_of(const Inquiry& inquiry,
                                                  const std::vector<Lever>& levers) {
    std::vector<Attempt> out;
    bool is_complete = true;
    for (const Lever& lever : levers) {
      const ComparedRun* const run =
          rerun(*inquiry.result, inquiry.seed, joined(inquiry.changes, lever.changes));
      is_complete = is_complete && run != nullptr;
      if (run != nullptr && run->end == RunEnd::whole) out.push_back({&lever, run});
    }
    algo::stable_sort(out, {}, [&](const Attempt& each) { return merit(inquiry, *each.run); });
    return is_complete ? std::optional(out) : std::nullopt;
  }

  static Bottleneck bottleneck_of(const Inquiry& inquiry, const Attempt& attempt,
                                  std::uint32_t step) {
    const bool is_violation = inquiry.defeat.kind == Kind::violation;
    return {.strategy = inquiry.result->strategy,
            .cell = inquiry.result->cell,
            .changes = attempt.lever->changes,
            .effect = attempt.lever->effect,
            .step = step,
            .seed = inquiry.seed,
            .metric = is_violation ? "" : inquiry.defeat.subject,
            .before = value_in(*inquiry.run, inquiry.defeat),
            .after = value_in(*attempt.run, inquiry.defeat),
            .invariant = is_violation ? inquiry.defeat.subject : "",
            .is_about_passes = attempt.lever->is_about_passes};
  }

  // Steps 1 and 2. Returns false while a run is missing.
  bool pursue(Inquiry& inquiry) {
    Inquiry next = inquiry;  // It may be ahead by levers that have only reduced a failure.
    for (std::uint32_t step = 0; step < kLeverStepsMax; ++step) {
      const std::vector<Lever> levers = levers_of(next);
      const auto attempts = attempts_of(next, levers);
      if (!attempts) return false;
      std::vector<Attempt> chosen = *attempts;
      algo::erase_if(chosen, [&](const Attempt& each) { return !is_confirmed(next, each); });
      const bool is_proven = !chosen.empty();
      const std::int64_t harm = harm_in(*next.run);
      if (is_proven && step != 0) chosen = {chosen.front()};
      // Two limits can each hide the effect of raising the other, so an equal harm is enough.
      if (!is_proven && is_failure(next.defeat) && !attempts->empty() &&
          harm_in(*attempts->front().run) <= harm)
        chosen = {attempts->front()};
      if (chosen.empty()) break;
      for (const Attempt& each : chosen) next.found.push_back(bottleneck_of(next, each, step));
      next.changes = joined(next.changes, chosen.front().lever->changes);
      next.run = chosen.front().run;
      if (!is_proven) {
        Bottleneck& last = next.found.back();
        std::tie(last.metric, last.invariant) = std::pair(reports::kHarmedKeys, "");
        std::tie(last.before, last.after) = std::pair(harm, harm_in(*next.run));
        continue;
      }
      const std::optional<bool> is_needed = needs_unproven(inquiry, next);
      if (!is_needed) return false;
      if (!*is_needed) break;
      inquiry = next;
      const std::optional<Defeat> defeat = defeat_in(goal_, *next.run);
      if (!defeat || !can_have_bottleneck(*defeat)) break;
      next.defeat = *defeat;
    }
    return true;
  }

  // Returns whether the failure comes back without any one of the levers that `next` has taken
  // on trust since `proven`, or none while a run is missing.
  std::optional<bool> needs_unproven(const Inquiry& proven, const Inquiry& next) {
    bool is_needed = true;
    bool is_complete = true;
    for (const Bottleneck& each : std::span(next.found).subspan(proven.found.size())) {
      if (each.step == next.found.back().step) break;
      Changes others = next.changes;
      algo::erase_if(others, [&](const auto& other) { return other.path == each.changes[0].path; });
      const ComparedRun* const run = rerun(*next.result, next.seed, others);
      is_complete = is_complete && run != nullptr;
      if (run != nullptr && run->end == RunEnd::whole && ends_failure(next.defeat, *run))
        is_needed = false;
    }
    return is_complete ? std::optional(is_needed) : std::nullopt;
  }

  // Returns the record as if the candidate had always had the changes, and had run so many seeds.
  std::optional<ComparisonRecord> changed_record(const RankedCandidate& candidate,
                                                 const Changes& changes, std::uint64_t seeds) {
    TreeMap<std::size_t, std::vector<const ComparedRun*>> own;  // by cell
    bool is_complete = true;
    for (const RankedCandidate& part : candidate.parts()) {
      for (std::uint64_t i = 0; i < seeds; ++i) {
        own[part.cell].push_back(rerun(part, record_.first_seed + i, changes));
        is_complete = is_complete && own[part.cell].back() != nullptr;
      }
    }
    if (!is_complete) return std::nullopt;
    ComparisonRecord out = record_;
    out.seeds = std::max(record_.seeds, seeds);
    out.runs.clear();
    ComparedRun skipped;
    skipped.end = RunEnd::skipped;
    for (std::size_t strategy = 0; strategy < record_.strategies.size(); ++strategy) {
      for (std::size_t cell = 0; cell < record_.cells(); ++cell) {
        const bool is_own = strategy == candidate.strategy && own.contains(cell);
        for (std::uint64_t i = 0; i < out.seeds; ++i) {
          const bool has_run = i < (is_own ? seeds : record_.seeds);
          out.runs.push_back(!has_run ? skipped
                             : is_own ? *own[cell][i]
                                      : record_.run(strategy, cell, i));
        }
      }
    }
    algo::erase_if(out.confirmations, [&](const Confirmation& each) {
      return each.strategy == candidate.strategy && own.contains(each.cell);
    });
    out.recommendations = recommend(out);
    return out;
  }

  [[nodiscard]] bool is_hopeless(const RankedCandidate& result, const RankedCandidate* best) const {
    if (result.rank != CandidateRank::beaten) return result.rank == CandidateRank::disqualified;
    // Times vary too much between seeds to rely on one.
    return !goal_.maximizes && unit_of(goal_.minimize) == MetricUnit::bytes &&
           result.cost.value_or(0) / 2 > best->cost.value_or(0);
  }

  // Step 3.
  void rematch(std::size_t condition, const RankedCandidate& candidate, const Changes& changes,
               std::uint64_t seeds) {
    const std::uint64_t most = std::max<std::uint64_t>(
        record_.seeds, std::min<std::uint64_t>(record_.seeds_asked, reports::kPairsForInterval));
    while (const auto changed = changed_record(candidate, changes, seeds)) {
      const Recommendation& ranking = changed->recommendations.conditions[condition];
      const RankedCandidate& result =
          *algo::find(ranking.candidates, candidate.name, &RankedCandidate::name);
      std::uint64_t wanted = seeds;
      for (const CompareTask& task : next_seeds(*changed)) {
        if (task.strategy == result.strategy && task.cell == result.cell)
          wanted = std::clamp(task.seed - record_.first_seed + 1, wanted, most);
      }
      if (wanted == seeds || is_hopeless(result, ranking.best())) {
        found_.rematches.push_back({condition, changes, result, ranking.winners()});
        return;
      }
      seeds = wanted;
    }
  }

  void examine(std::size_t condition, const RankedCandidate& candidate,
               std::vector<Inquiry>& inquiries) {
    bool is_complete = true;
    for (Inquiry& each : inquiries) is_complete = pursue(each) && is_complete;
    if (!is_complete) return;
    Changes changes;
    std::uint64_t seeds = 1;
    for (const Inquiry& each : inquiries) {
      found_.bottlenecks.insert(found_.bottlenecks.end(), each.found.begin(), each.found.end());
      changes = joined(each.changes, changes);
      // The rematch must include the seed that disqualified it.
      if (candidate.rank == CandidateRank::disqualified)
        seeds = std::max(seeds, each.seed - record_.first_seed + 1);
    }
    if (!changes.empty()) rematch(condition, candidate, changes, seeds);
  }

  const ComparisonRecord& record_;
  const Goal& goal_;
  const std::vector<std::vector<Scenario>>& scenarios_;
  const FinishedRuns& finished_;
  Reruns found_;
  TreeSet<const ComparedRun*> used_;
  TreeSet<CompareTask> missing_;
};

}  // namespace
}  // namespace bottlenecks

BottleneckSearch find_bottlenecks(const ComparisonRecord& record,
                                  const std::vector<std::vector<Scenario>>& scenarios,
                                  const FinishedRuns& finished, bool are_runs_long) {
  return bottlenecks::Search(record, scenarios, finished).run(are_runs_long);
}

}  // namespace rejoin::sim
