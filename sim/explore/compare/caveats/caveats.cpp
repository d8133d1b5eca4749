#include "sim/explore/compare/caveats/caveats.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/explore/compare/caveats/hazard_run.hpp"
#include "sim/explore/compare/caveats/hazards.hpp"
#include "sim/explore/compare/caveats/remedies.hpp"
#include "sim/explore/compare/qualification.hpp"
#include "sim/explore/trial.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace caveats {
namespace {

using Outcome = HazardResult::Outcome;

// These variants change the question's own scenario. All others are hazards.
constexpr const char* kMoreKeys = "more-keys";
constexpr const char* kNoTombstones = "no-tombstones";
constexpr std::int64_t kAddedKeys = 2'000;
constexpr std::uint64_t kSampleKeysMax = 10'000;

bool survives(const HazardResult& result) {
  return result.outcome <= Outcome::late;
}

bool is_harmed(const HazardResult& result) {
  return result.outcome == Outcome::harmed;
}

// The survived hazards among those that harm `other`, less the harms that `other` does not have.
std::ptrdiff_t gain_over(const AttackedCandidate& other, const AttackedCandidate& candidate) {
  std::ptrdiff_t gain = 0;
  for (const HazardResult& each : candidate.results) {
    const HazardResult* const theirs = find_named(other.results, each.name);
    const bool harms_other = theirs != nullptr && is_harmed(*theirs);
    if (harms_other && survives(each)) ++gain;
    if (!harms_other && is_harmed(each)) --gain;
  }
  return gain;
}

// Returns the first cell that differs from `cell` only in what a hazard replaces.
std::size_t hazard_cell(const ComparisonRecord& record, std::size_t cell) {
  std::size_t stride = record.cells();
  for (const VariedPath& varied : record.vary) {
    stride /= varied.values.size();
    const std::string section = normal_name(varied.path.substr(0, varied.path.find('.')));
    if (section == "timeline" || section == "preload" || section == "nemesis" ||
        section.starts_with(kIncidentPath))
      cell -= cell / stride % varied.values.size() * stride;
  }
  return cell;
}

// A function of this class returns no value while a run that it needs is missing.
class Search {
 public:
  Search(const ComparisonRecord& record, const std::vector<std::vector<Scenario>>& scenarios,
         const FinishedRuns& finished)
      : record_(record), scenarios_(scenarios), finished_(finished) {}

  CaveatSearch run() {
    const std::vector<Recommendation>& conditions = record_.recommendations.conditions;
    for (std::size_t i = 0; i < conditions.size(); ++i) {
      for (const RankedCandidate& each : conditions[i].candidates) {
        if (each.rank <= CandidateRank::tied) attack(i, each);
      }
    }
    if (missing_.empty()) find_shared_hazards();
    if (record_.goal.is_asked && conditions.size() == 1 && record_.scale == 1) {
      found_.break_even = break_even(conditions.front());
      for (std::size_t i = 0; i < record_.recommendations.incidents.size(); ++i)
        remove_tombstones(conditions.front(), i);
    }
    return {std::move(found_), {missing_.begin(), missing_.end()}};
  }

 private:
  const ComparedRun* run_of(std::size_t strategy, std::size_t cell, const std::string& variant,
                            std::uint64_t seed) {
    const CompareTask task{.seed = seed, .cell = cell, .strategy = strategy, .variant = variant};
    if (finished_.contains(task)) return &finished_.at(task);
    missing_.insert(task);
    return nullptr;
  }

  [[nodiscard]] const Scenario& scenario_of(const RankedCandidate& candidate) const {
    return scenarios_[candidate.strategy][candidate.cell];
  }

  [[nodiscard]] bool is_built_in(const RankedCandidate& candidate) const {
    const auto schedule = scenario_of(candidate).materialise(record_.first_seed);
    return schedule && capabilities_of(*schedule).has_node_options;
  }

  // Reading the checkup of a system takes time, so this is done once.
  const std::vector<Hazard>& hazards_for(const AttackedCandidate& candidate) {
    const auto [known, is_new] = hazards_.try_emplace({candidate.strategy, candidate.cell});
    if (is_new) known->second = hazards_of(scenarios_[candidate.strategy][candidate.cell]);
    return known->second;
  }

  [[nodiscard]] AttackedCandidate untried(const RankedCandidate& candidate) const {
    return {.name = candidate.name,
            .strategy = candidate.strategy,
            .cell = hazard_cell(record_, candidate.cell),
            .is_external = !is_built_in(candidate)};
  }

  // Returns the result of its worst seed. `fixes` is a suffix from trial_remedies.
  std::optional<HazardResult> result_in(const Hazard& hazard, const AttackedCandidate& candidate,
                                        const std::string& fixes = {}) {
    std::vector<HazardResult> all;
    for (std::uint64_t seed = 1; seed <= hazard.seeds; ++seed) {
      if (const auto* run = run_of(candidate.strategy, candidate.cell, hazard.name + fixes, seed))
        all.push_back(result_of(hazard, *run, seed));
    }
    if (all.size() < hazard.seeds) return std::nullopt;
    return *std::ranges::max_element(
        all, {}, [](const HazardResult& each) { return std::pair(each.harm, each.outcome); });
  }

  std::optional<AttackedCandidate> results_of(AttackedCandidate candidate,
                                              const std::vector<Hazard>& chosen,
                                              const std::string& fixes = {}) {
    candidate.results.clear();
    for (const Hazard& hazard : chosen) {
      if (auto result = result_in(hazard, candidate, fixes))
        candidate.results.push_back(*std::move(result));
    }
    if (candidate.results.size() < chosen.size()) return std::nullopt;
    return candidate;
  }

  std::vector<Hazard> harmful_to(const AttackedCandidate& winner) {
    std::vector<Hazard> out = hazards_for(winner);
    algo::erase_if(out, [&winner](const Hazard& each) {
      return !is_harmed(*find_named(winner.results, each.name));
    });
    return out;
  }

  void attack(std::size_t condition, const RankedCandidate& winner) {
    const auto own = results_of(untried(winner), hazards_for(untried(winner)));
    if (!own) return;
    // The harm is reported even if the comparison is interrupted before the rivals have run.
    Attack& out = found_.attacks.emplace_back(Attack{.condition = condition, .winner = *own});
    const std::vector<Hazard> harmful = harmful_to(*own);
    if (harmful.empty()) return;
    for (const RankedCandidate& rival : record_.recommendations.conditions[condition].candidates) {
      if (rival.rank == CandidateRank::disqualified) continue;
      const auto decisive = results_of(untried(rival), harmful);
      if (!decisive) return;
      if (algo::none_of(decisive->results, survives)) continue;
      // A rival of another kind has other hazards of its own.
      std::vector<Hazard> both = hazards_for(*decisive);
      for (const Hazard& each : harmful) {
        if (find_named(both, each.name) == nullptr) both.push_back(each);
      }
      const auto all = results_of(*decisive, both);
      if (!all) return;
      if (gain_over(*own, *all) <= 0) continue;
      out.alternative = all;
      out.alternative_cost = rival.ranked_cost();
      return;
    }
  }

  // It also returns none if the hazard spares a qualifying candidate, or does not fit one.
  std::optional<SharedHazard> shared_by_all(const Hazard& hazard, const HazardResult& first) {
    SharedHazard out{.name = hazard.name, .title = first.title, .detail = first.detail};
    for (const Recommendation& condition : record_.recommendations.conditions) {
      for (const RankedCandidate& each : condition.candidates) {
        if (each.rank == CandidateRank::disqualified) continue;
        const auto result = result_in(hazard, untried(each));
        if (!result || !is_harmed(*result)) return std::nullopt;
        if (result->title != first.title) out.title.clear();
        if (result->detail != first.detail) out.detail.clear();
      }
    }
    return out;
  }

  // Whether the fixes remove the harm of this hazard, and cause none in another.
  std::optional<bool> is_remedy(const Hazard& hazard, const AttackedCandidate& winner,
                                const std::string& fixes) {
    const auto result = result_in(hazard, winner, fixes);
    if (!result) return std::nullopt;
    if (!survives(*result)) return false;
    for (std::uint64_t seed = 1; seed <= hazard.seeds; ++seed) {
      if (!is_tested_as_hard(*run_of(winner.strategy, winner.cell, hazard.name + fixes, seed),
                             *run_of(winner.strategy, winner.cell, hazard.name, seed)))
        return false;
    }
    const auto all = results_of(winner, hazards_for(winner), fixes);
    if (!all) return std::nullopt;
    return algo::none_of(all->results, [&winner](const HazardResult& each) {
      return is_harmed(each) && each.harm > find_named(winner.results, each.name)->harm;
    });
  }

  void find_remedy(const Hazard& hazard, AttackedCandidate& winner) {
    const auto result = algo::find(winner.results, hazard.name, &HazardResult::name);
    if (result == winner.results.end()) return;
    const Scenario& scenario = scenarios_[winner.strategy][winner.cell];
    for (const Remedy& each : trial_remedies(scenario, *result)) {
      const std::optional<bool> works = is_remedy(hazard, winner, each.suffix);
      if (!works) return;
      if (!*works) continue;
      for (const auto& [path, value] : each.settings) result->remedy.push_back(path + "=" + value);
      return;
    }
    result->usual_remedy = usual_remedy(*result);
  }

  void find_shared_hazards() {
    if (found_.attacks.empty()) return;
    const AttackedCandidate first = found_.attacks.front().winner;
    for (const Hazard& hazard : harmful_to(first)) {
      auto shared = shared_by_all(hazard, *find_named(first.results, hazard.name));
      if (!shared) continue;
      found_.shared.push_back(*std::move(shared));
      for (Attack& each : found_.attacks) find_remedy(hazard, each.winner);
    }
  }

  // Returns what the added keys cost. It also returns none if they disqualify the candidate.
  std::optional<std::int64_t> growth_of(const RankedCandidate& candidate) {
    reports::MetricValues growth;
    for (const RankedCandidate& part : candidate.parts()) {
      const ComparedRun* const run =
          run_of(part.strategy, part.cell, kMoreKeys, record_.first_seed);
      growth.emplace_back();
      if (run == nullptr || !meets_goal(record_.goal, *run)) continue;
      const auto cost = [this](const ComparedRun& each) {
        return reports::ranked_value(each, record_.goal.minimize).value_or(0);
      };
      growth.back() = cost(*run) - cost(record_.run(part.strategy, part.cell, 0));
    }
    return reports::mean_of(growth);
  }

  // A large preload states the real size, and more preloaded keys would change a workload.
  [[nodiscard]] bool has_sample_data(const RankedCandidate& candidate) const {
    const auto is_workload = [](const Step& step) {
      return std::holds_alternative<action::Workload>(step.action);
    };
    return algo::all_of(candidate.parts(), [&](const RankedCandidate& part) {
      if (!scenario_of(part).has("preload")) return true;
      const auto schedule = scenario_of(part).materialise(record_.first_seed);
      return schedule && schedule->preload.keys.count <= kSampleKeysMax &&
             algo::none_of(schedule->timeline, is_workload);
    });
  }

  std::optional<BreakEven> break_even(const Recommendation& condition) {
    const RankedCandidate* const best = condition.best();
    if (condition.runner_up() == nullptr || record_.goal.maximizes ||
        unit_of(record_.goal.minimize) != MetricUnit::bytes || !is_built_in(*best) ||
        !has_sample_data(*best))
      return std::nullopt;
    // A smaller growth may be noise.
    const std::int64_t own = growth_of(*best).value_or(0);
    if (own < std::max(kAddedKeys, best->cost.value_or(0) / 20)) return std::nullopt;
    std::optional<BreakEven> out;
    for (const RankedCandidate& rival : condition.candidates) {
      if (rival.rank != CandidateRank::beaten || !is_built_in(rival)) continue;
      const std::int64_t gap = rival.cost.value_or(0) - best->cost.value_or(0);
      // Even if its cost did not grow at all, it would win later than the one that was found.
      if (out && gap * kAddedKeys / own >= out->added_keys) break;
      const std::size_t missing = missing_.size();
      const std::int64_t saving = own - growth_of(rival).value_or(own);
      if (missing_.size() != missing) return std::nullopt;
      if (saving < std::max(kAddedKeys, own / 20)) continue;
      const std::int64_t keys = gap * kAddedKeys / saving;
      if (!out || keys < out->added_keys) out = BreakEven{rival.name, keys, saving / kAddedKeys};
    }
    return out;
  }

  void remove_tombstones(const Recommendation& condition, std::size_t incident) {
    TombstoneNeed need{.incident = record_.recommendations.incidents[incident], .candidates = {}};
    for (const RankedCandidate& each : condition.candidates) {
      const RankedCandidate& part = each.incidents[incident];
      const ComparedRun& with = record_.run(part.strategy, part.cell, 0);
      // A user who has chosen a rule knows about the tombstones.
      if (part.defeat || scenario_of(part).has("tombstones") ||
          reports::metric_of(with, "tombstones_kept").value_or(0) == 0)
        continue;
      const ComparedRun* const without =
          run_of(part.strategy, part.cell, kNoTombstones, record_.first_seed);
      if (without != nullptr && without->details.undeleted_keys > with.details.undeleted_keys)
        need.candidates.push_back(each.name);
    }
    if (!need.candidates.empty()) found_.tombstones.push_back(std::move(need));
  }

  const ComparisonRecord& record_;
  const std::vector<std::vector<Scenario>>& scenarios_;
  const FinishedRuns& finished_;
  Caveats found_;
  TreeSet<CompareTask> missing_;
  TreeMap<std::pair<std::size_t, std::size_t>, std::vector<Hazard>> hazards_;
};

// Without a preload, the added values are as long as those of the first step that writes.
std::vector<Override> more_keys(const Schedule& schedule) {
  if (!schedule.preload.empty()) {
    NumberedKeys keys = schedule.preload.keys;
    keys.count += kAddedKeys;
    return {{"preload.keys", keys.text()}};
  }
  std::uint64_t bytes = 0;
  for (const Step& step : schedule.timeline) {
    if (const auto* const load = std::get_if<action::Workload>(&step.action)) {
      bytes = (load->value_size.min + load->value_size.max) / 2;
      break;
    }
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate == nullptr || operate->kind != OperationKind::write) continue;
    bytes = operate->value_bytes;
    break;
  }
  return {{"preload.keys", "more-1..more-" + std::to_string(kAddedKeys)},
          {"preload.value-size", std::to_string(bytes) + "B"}};
}

tl::expected<Scenario, Diagnostics> variant_of(const Scenario& scenario, const CompareTask& task) {
  if (task.variant == kNoTombstones)
    return read_again(scenario, scenario.tree(), {{"tombstones.rule", "none"}});
  return scenario.materialise(task.seed).and_then([&scenario](const Schedule& schedule) {
    return read_again(scenario, scenario.tree(), more_keys(schedule));
  });
}

}  // namespace
}  // namespace caveats

CaveatSearch find_caveats(const ComparisonRecord& record,
                          const std::vector<std::vector<Scenario>>& scenarios,
                          const FinishedRuns& finished) {
  return caveats::Search(record, scenarios, finished).run();
}

ComparedRun variant_run(const Scenario& scenario, const CompareTask& task,
                        const CompareOptions& options) {
  if (task.variant != caveats::kNoTombstones && task.variant != caveats::kMoreKeys)
    return hazard_run(scenario, task.variant, task.seed, options.run.dispatch);
  const auto variant = caveats::variant_of(scenario, task);
  if (!variant) return skipped_run(variant.error().front().message);
  const auto schedule = draw_runnable(*variant, Variation::of_seed(task.seed));
  if (!schedule) return skipped_run(schedule.error());
  return compared_run(*schedule, options.run,
                      task.variant == caveats::kMoreKeys && options.prices_passes);
}

}  // namespace rejoin::sim
