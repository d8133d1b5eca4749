// The runs of a comparison: every strategy in every cell of what is varied with every seed.
//
// Invariants:
// 1. What comes out does not depend on the number of workers: answers are told in the order of
//    (seed, cell, strategy), whoever gave them.
// 2. A run depends on its scenario and its seed alone: leaving a strategy out changes no other.
//    Draws are keyed, so all strategies of a seed meet the same weather.
// 3. A run that takes its process along is an answer like any other.
// 4. Of its first round, one that is stopped has whole seeds only: every strategy has met each of
//    them in every cell.
//
// Not here: what the runs say (reports/comparison/comparison.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "model/comparison_record.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/fuzz/campaign.hpp"
#include "sim/rerun/workers.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

struct CompareTask {
  std::uint64_t seed = 0;
  std::size_t cell = 0;
  std::size_t strategy = 0;
  bool is_full_size = false;  // a confirmation of scaled runs
  std::string
      explains{};  // an invariant: the task repeats a run, only for the cause of its violation
  std::string variant{};  // a hazard or another change of the scenario (caveats/caveats.hpp)
  TreeMap<std::string, std::string> changes{};  // settings of a rerun (reasons/bottlenecks.hpp)
  friend auto operator<=>(const CompareTask&, const CompareTask&) = default;
  REJOIN_FIELDS(seed, cell, strategy, is_full_size, explains, variant, changes)
};
using FinishedRuns = TreeMap<CompareTask, ComparedRun>;

struct Compared {
  std::vector<ComparedRun> runs;  // in the order of ComparisonRecord::runs
  std::vector<Confirmation> confirmations;
  std::uint64_t seeds = 0;  // the most that a strategy has in a cell
  bool interrupted = false;
  bool no_more_workers = false;
};

struct CompareProgress {
  std::uint64_t done = 0;  // runs
  std::uint64_t all = 0;
  double seconds = 0;  // like the counts, of this round
  std::uint32_t round = 1;
  bool is_full_size = false;
  bool has_hazards = false;
  bool has_changes = false;
};

// Called now and then, with the number of tasks that are done. False: stop.
using GoesOn = std::function<bool(std::uint64_t done)>;

struct CompareOptions {
  SeedRange seeds;  // of the first round
  std::uint32_t jobs = 1;
  RunOptions run{};
  std::function<bool()> interrupted{};
  std::function<void(const CompareProgress&)> on_progress{};
  // Receives the real time that each run on this machine took.
  std::function<void(const CompareTask&, const ComparedRun&, Duration)> on_timed{};
  std::uint32_t scale = 1;  // of the runs that are not at full size
  std::uint32_t full_size_jobs = 1;
  Duration longest_run{};  // an estimate; a run that takes many times as long hangs
  // The tasks of the next round, or none. Each continues the seeds of its strategy and cell.
  std::function<std::vector<CompareTask>(const Compared& so_far)> next_round{};
  // These are not run again, and new ones are added. May be null.
  FinishedRuns* finished = nullptr;
  // Takes the place of run_tasks.
  std::function<bool(const std::vector<CompareTask>&, FinishedRuns&, const GoesOn&)> elsewhere{};
  bool prices_passes = false;  // with further runs, if need be (pass_price.hpp)
  Goal goal{};                 // Its times are also measured at the worst phase (worst_phase.hpp).
};

// `scenarios`: of each strategy its cells.
[[nodiscard]] Compared compare(const std::vector<std::vector<Scenario>>& scenarios,
                               const CompareOptions& options);

// Adds their runs to `finished`. False if no worker could be started.
[[nodiscard]] bool run_tasks(const std::vector<std::vector<Scenario>>& scenarios,
                             const std::vector<CompareTask>& tasks, const CompareOptions& options,
                             FinishedRuns& finished, const GoesOn& goes_on);

// What one of them came to. A violation of a `tolerated` invariant hides no other result.
[[nodiscard]] ComparedRun compared_run(const Schedule& schedule, const RunOptions& options,
                                       bool prices_passes = false,
                                       const std::vector<std::string>& tolerated = {});

}  // namespace rejoin::sim
