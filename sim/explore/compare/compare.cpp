#include "sim/explore/compare/compare.hpp"

#include <chrono>
#include <range/v3/view/cartesian_product.hpp>
#include <range/v3/view/indices.hpp>
#include <set>
#include <utility>

#include "model/check.hpp"
#include "model/wire.hpp"
#include "sim/explore/checked_run.hpp"
#include "sim/explore/trial.hpp"
#include "sim/run/systems/promises.hpp"
#include "sim/run/verdict.hpp"

namespace rejoin::sim {

namespace {

ComparedRun without_end(std::string why) {
  ComparedRun out;
  out.says = std::move(why);
  return out;
}

ComparedRun run_of(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
  const auto schedule = draw_runnable(scenario, Variation::of_seed(seed));
  return schedule ? compared_run(*schedule, options) : without_end(schedule.error());
}

}  // namespace

ComparedRun compared_run(const Schedule& schedule, const RunOptions& options) {
  const RunRecord record = checked_run(schedule, options);
  ComparedRun out;
  out.end = record.verdict == Verdict::unbounded ? RunEnd::unbounded
            : !record.unfired.empty()            ? RunEnd::cut_short
                                                 : RunEnd::whole;
  if (record.verdict == Verdict::vacuous && !never_served(record.served).empty()) {
    out.end = RunEnd::vacuous;
  }
  out.verdict = record.verdict;
  out.says = out.end == RunEnd::cut_short ? record.unmet.front() : record.verdict_says;
  out.digest = to_hex(record.digest);
  std::set<std::string> promised;
  if (schedule.limits.promises) {
    for (const Promise& promise : promises_of(schedule)) {
      if (promise.unmet.empty()) promised.insert(promise.invariant);
    }
    // A system of somebody's own promises what its file asks for.
    if (!schedule.cluster.system.name.empty()) {
      for (const std::string& name : invariants_to_check(schedule)) promised.insert(name);
    }
  }
  out.length = record.virtual_end.time_since_epoch();
  out.promises = promised.size();
  for (const auto& [name, times] : record.judged) {
    if (times != 0 && promised.contains(name)) ++out.promises_checked;
  }
  std::set<std::string> broken;
  for (const Violation& violation : record.violations) broken.insert(violation.invariant);
  for (const std::string& name : broken) out.broken.push_back({name, promised.contains(name)});
  if (out.end == RunEnd::whole) {
    out.metrics = record.metrics;
    out.staleness = record.staleness;
  }
  for (const Transition& step : record.transitions) {
    StepLag& lag = out.lags.emplace_back();
    lag.label = step.label;
    for (const NodeSnapshot& node : step.nodes) lag.copies += node.stale_keys + node.missing_keys;
  }
  return out;
}

Compared compare(const std::vector<std::vector<Scenario>>& scenarios,
                 const CompareOptions& options) {
  CHECK_THAT(!scenarios.empty() && !scenarios.front().empty());
  // Runs are numbered by strategy, then configuration, then seed: an interrupt leaves whole seeds.
  const std::uint64_t strategies = scenarios.size();
  const std::uint64_t cells = scenarios.front().size();
  const std::uint64_t per_seed = strategies * cells;
  const std::uint64_t all = per_seed * options.seeds.count();
  Workers workers({.count = options.jobs}, [&](ByteView task) {
    const std::uint64_t n = decode<std::uint64_t>(task).value();
    return encode(run_of(scenarios[n % strategies][n / strategies % cells],
                         options.seeds.first + n / per_seed, options.run));
  });
  Compared out;
  std::vector<ComparedRun> found;
  const auto goes_on = [&] {
    out.interrupted = options.interrupted && options.interrupted();
    return !out.interrupted;
  };
  const auto take = [&](const Workers::Answer& answer) {
    found.push_back(answer.death ? without_end(trial_of(0, *answer.death).says)
                                 : decode<ComparedRun>(answer.reply).value());
    return goes_on();
  };
  const auto tick = [&, began = std::chrono::steady_clock::now()] {
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
    if (options.on_progress) options.on_progress({found.size(), all, took.count()});
    return goes_on();
  };
  const auto make = [](std::uint64_t n) { return encode(n); };
  out.seeds =
      work_in_order(workers, {.end = all, .make = make, .take = take, .tick = tick}) / per_seed;
  out.no_more_workers = workers.failed();
  using ranges::views::indices;
  for (const auto& [strategy, cell, seed] :
       ranges::views::cartesian_product(indices(strategies), indices(cells), indices(out.seeds))) {
    out.runs.push_back(std::move(found[seed * per_seed + cell * strategies + strategy]));
  }
  return out;
}

}  // namespace rejoin::sim
