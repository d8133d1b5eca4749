#include "sim/explore/compare/compare.hpp"

#include <algorithm>
#include <chrono>
#include <range/v3/view/cartesian_product.hpp>
#include <range/v3/view/indices.hpp>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "model/wire.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/builtin/settings/promises.hpp"
#include "sim/explore/compare/caveats/caveats.hpp"
#include "sim/explore/compare/caveats/hazards.hpp"
#include "sim/explore/compare/pass_price.hpp"
#include "sim/explore/compare/reasons/measured_run.hpp"
#include "sim/explore/compare/worst_phase.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/explore/trial.hpp"
#include "sim/rerun/checked_run.hpp"
#include "sim/rerun/run_causes.hpp"
#include "sim/run/verdict/accounting.hpp"
#include "sim/run/verdict/effects.hpp"
#include "sim/run/verdict/expectations.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

namespace {

struct TimedRun {
  ComparedRun run;
  Duration time{};
  REJOIN_FIELDS(run, time)
};

ComparedRun without_end(std::string why) {
  ComparedRun out;
  out.says = std::move(why);
  return out;
}

Duration late_period(const Schedule& schedule, const RunOptions& options) {
  TreeSet<Duration> periods;
  for (const SyncOptions::Mechanism& each : schedule.node.sync.mechanisms)
    periods.insert(pass_period(each));
  periods.erase(0ns);
  const bool has_passes = !periods.empty() && pass_cycle(schedule.node) != 0ns;
  return has_passes && *periods.begin() > options.pass_deadline ? *periods.begin() : 0ns;
}

ComparedRun explained_run(Schedule schedule, const std::string& invariant,
                          const RunOptions& options) {
  if (algo::count(schedule.check, invariant) == 0) schedule.check.push_back(invariant);
  RunOptions full = options;
  full.incidents = true;
  RunRecord record = traced_run(schedule, full);
  algo::erase_if(record.violations,
                 [&](const Violation& each) { return each.invariant != invariant; });
  if (!record.violations.empty()) add_causes(schedule, options, record);
  ComparedRun out;
  out.why = record.cause_of(invariant);
  for (const CauseLink& link : record.cause_details[invariant].links)
    out.cited_settings.insert(out.cited_settings.end(), link.settings.begin(), link.settings.end());
  return out;
}

ComparedRun run_of(const Scenario& scenario, const CompareTask& task,
                   const CompareOptions& options) {
  if (!task.variant.empty()) return variant_run(scenario, task, options);
  std::vector<Override> changes;
  for (const auto& [path, value] : task.changes) changes.push_back({path, value});
  const auto changed = changes.empty() ? scenario : read_again(scenario, scenario.tree(), changes);
  if (!changed) return without_end(changed.error().front().message);
  auto schedule = draw_runnable(*changed, Variation::of_seed(task.seed));
  if (!schedule) return without_end(schedule.error());
  schedule->preload.scale = task.is_full_size ? 1 : options.scale;
  if (!task.explains.empty()) return explained_run(*schedule, task.explains, options.run);
  ComparedRun out =
      compared_run(*schedule, options.run, options.prices_passes, options.goal.tolerate);
  out.worst_phase = worst_phases(*schedule, options.run, options.goal, out);
  return out;
}

// A failure that the comparison allows takes the verdict of the run, and would hide its gaps.
void end_by_gaps(const Schedule& schedule, RunRecord& record, ComparedRun& out) {
  std::vector<std::string> gaps = apply_gaps(schedule.expect, record);
  if (!record.scope.undecided.empty()) {
    out.end = RunEnd::unknown;
    out.says = record.scope.why_undecided();
    return;
  }
  if (schedule.expect.nothing) return;
  for (std::string& each : reasons_for_vacuity(schedule, record)) gaps.push_back(std::move(each));
  if (std::string each = unexercised_requests(record.scope.requests); !each.empty())
    gaps.push_back(std::move(each));
  if (gaps.empty()) return;
  out.end = RunEnd::vacuous;
  out.says = "inconclusive: " + join(gaps);
}

// Of the tasks in `asked`, which are in the order of their rounds.
void assemble(const std::vector<CompareTask>& asked, const FinishedRuns& finished,
              std::pair<std::size_t, std::size_t> shape, Compared& out) {
  const auto [strategies, cells] = shape;
  std::vector<std::vector<const ComparedRun*>> grid(strategies * cells);
  out.confirmations.clear();
  out.seeds = 0;
  for (const CompareTask& task : asked) {
    const auto run = finished.find(task);
    if (run == finished.end() || !task.explains.empty() || !task.variant.empty() ||
        !task.changes.empty())
      continue;
    if (task.is_full_size) {
      out.confirmations.push_back({task.strategy, task.cell, run->second});
      continue;
    }
    auto& seeds = grid[task.strategy * cells + task.cell];
    if (task.seed == asked.front().seed + seeds.size()) seeds.push_back(&run->second);
    out.seeds = std::max<std::uint64_t>(out.seeds, seeds.size());
  }
  ComparedRun skipped;
  skipped.end = RunEnd::skipped;
  out.runs.clear();
  for (const auto& seeds : grid) {
    for (std::size_t i = 0; i < out.seeds; ++i)
      out.runs.push_back(i < seeds.size() ? *seeds[i] : skipped);
  }
  for (const CompareTask& task : asked) {
    if (task.explains.empty() || !finished.contains(task)) continue;
    ComparedRun& run =
        out.runs[(task.strategy * cells + task.cell) * out.seeds + task.seed - asked.front().seed];
    run.explained = task.explains;
    run.why = finished.at(task).why;
    run.cited_settings = finished.at(task).cited_settings;
  }
}

}  // namespace

ComparedRun compared_run(const Schedule& schedule, const RunOptions& options, bool prices_passes,
                         const std::vector<std::string>& tolerated) {
  ComparedRun out;
  RunRecord record = measured_run(schedule, options, out);
  if (prices_passes) price_passes(schedule, options, record);
  const bool has_failed_command =
      algo::count(record.diagnoses, unmet::kOperatorStep.code, &Diagnosis::code) != 0;
  out.end = record.verdict == Verdict::unbounded            ? RunEnd::unbounded
            : !record.unfired.empty() || has_failed_command ? RunEnd::cut_short
                                                            : RunEnd::whole;
  // A comparison measures, so it needs no invariant.
  if (record.verdict == Verdict::vacuous && record.reason.code != "nothing-checked")
    out.end = RunEnd::vacuous;
  if (record.verdict == Verdict::unknown) out.end = RunEnd::unknown;
  out.verdict = record.verdict;
  out.requests = record.scope.requests;
  out.says = out.end == RunEnd::cut_short ? record.unmet().front().says : record.reason.says;
  out.digest = to_hex(record.digest);
  TreeSet<std::string> promised(record.guarantees.begin(), record.guarantees.end());
  // An external system guarantees what its file asks for.
  const bool promises_all = schedule.limits.promises && !capabilities_of(schedule).has_levels;
  if (promises_all) {
    for (const std::string& name : invariants_to_check(schedule)) promised.insert(name);
  }
  out.length = record.virtual_end.time_since_epoch();
  out.promises = promised.size();
  for (const auto& [name, times] : record.judged) {
    if (times != 0 && promised.contains(name)) ++out.promises_checked;
  }
  TreeMap<std::string, bool> broken;
  for (const Violation& each : record.violations)
    broken[each.invariant] |= promises_all || each.is_guaranteed;
  for (const auto& [name, is_promised] : broken) {
    const bool is_listed =
        algo::count(schedule.check, name) != 0 && algo::count(schedule.expect.violates, name) == 0;
    out.broken.push_back({name, is_promised, is_listed});
  }
  const auto disqualifies = [&tolerated](const BrokenInvariant& each) {
    return each.promised || (each.is_listed && algo::count(tolerated, each.invariant) == 0);
  };
  if (out.end == RunEnd::whole && record.verdict == Verdict::fail &&
      algo::none_of(out.broken, disqualifies))
    end_by_gaps(schedule, record, out);
  for (const Diagnosis& each : record.diagnoses) {
    if (each.fields.contains("workload") && each.fields.contains("percent"))
      out.rate_percent =
          std::min(out.rate_percent, parse_integer(each.field("percent")).value_or(0));
  }
  out.late_period = late_period(schedule, options);
  if (out.end == RunEnd::whole) {
    out.metrics = record.metrics;
    out.staleness = record.staleness;
    out.details = record.cost_details;
  } else {
    out.time_splits.clear();
  }
  for (const Transition& step : record.transitions) {
    StepLag& lag = out.lags.emplace_back();
    lag.label = step.label;
    for (const NodeSnapshot& node : step.nodes) lag.copies += node.stale_keys + node.missing_keys;
    lag.copies *= std::max<std::uint32_t>(schedule.preload.scale, 1);
  }
  return out;
}

bool run_tasks(const std::vector<std::vector<Scenario>>& scenarios,
               const std::vector<CompareTask>& tasks, const CompareOptions& options,
               FinishedRuns& finished, const GoesOn& goes_on) {
  constexpr int kSlowdownMax = 50;  // as in a build with sanitizers
  WorkerOptions limits{.count = tasks.front().is_full_size ? options.full_size_jobs : options.jobs};
  limits.patience += std::chrono::ceil<std::chrono::seconds>(options.longest_run) * kSlowdownMax;
  limits.idle_patience = std::max(limits.idle_patience, 2 * limits.patience);
  // The allocator keeps the small blocks of a long run.
  if (options.longest_run > 1s) limits.tasks_per_process = 1;
  Workers workers(limits, [&](ByteView number) {
    const CompareTask& task = tasks[decode<std::size_t>(number).value()];
    const auto began = std::chrono::steady_clock::now();
    TimedRun out{.run = run_of(scenarios[task.strategy][task.cell], task, options)};
    out.time = std::chrono::steady_clock::now() - began;
    return encode(out);
  });
  std::size_t done = 0;
  const auto take = [&](const Workers::Answer& answer) {
    const CompareTask& task = tasks[done++];
    TimedRun result = answer.death ? TimedRun{.run = without_end(trial_of(0, *answer.death).says)}
                                   : decode<TimedRun>(answer.reply).value();
    if (options.on_timed) options.on_timed(task, result.run, result.time);
    finished[task] = std::move(result.run);
    return goes_on(done);
  };
  const auto make = [](std::uint64_t n) { return encode(n); };
  const auto tick = [&] { return goes_on(done); };
  (void)work_in_order(workers, {.end = tasks.size(), .make = make, .take = take, .tick = tick});
  return !workers.failed();
}

Compared compare(const std::vector<std::vector<Scenario>>& scenarios,
                 const CompareOptions& options) {
  CHECK_THAT(!scenarios.empty() && !scenarios.front().empty());
  const std::size_t strategies = scenarios.size();
  const std::size_t cells = scenarios.front().size();
  FinishedRuns own;
  FinishedRuns& finished = options.finished == nullptr ? own : *options.finished;
  const auto is_finished = [&finished](const CompareTask& task) { return finished.contains(task); };
  std::vector<CompareTask> tasks;
  using ranges::views::indices;
  for (const auto& [seed, cell, strategy] : ranges::views::cartesian_product(
           indices(options.seeds.count()), indices(cells), indices(strategies))) {
    tasks.push_back({.seed = options.seeds.first + seed, .cell = cell, .strategy = strategy});
  }
  Compared out;
  std::vector<CompareTask> asked;
  for (std::uint32_t round = 1; !tasks.empty(); ++round) {
    asked.insert(asked.end(), tasks.begin(), tasks.end());
    algo::erase_if(tasks, is_finished);
    const auto goes_on = [&, began = std::chrono::steady_clock::now()](std::uint64_t done) {
      const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
      if (options.on_progress) {
        options.on_progress({done, tasks.size(), took.count(), round, tasks.front().is_full_size,
                             !tasks.front().variant.empty(), !tasks.front().changes.empty()});
      }
      out.interrupted = out.interrupted || (options.interrupted && options.interrupted());
      return !out.interrupted;
    };
    if (!tasks.empty()) {
      out.no_more_workers =
          !(options.elsewhere ? options.elsewhere(tasks, finished, goes_on)
                              : run_tasks(scenarios, tasks, options, finished, goes_on));
    }
    if (round == 1) {
      const auto done =
          static_cast<std::size_t>(std::ranges::find_if_not(asked, is_finished) - asked.begin());
      asked.resize(done - done % (strategies * cells));
    }
    assemble(asked, finished, {strategies, cells}, out);
    if (out.interrupted || out.no_more_workers || !options.next_round) break;
    tasks = options.next_round(out);
  }
  return out;
}

}  // namespace rejoin::sim
