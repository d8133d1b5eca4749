// Shrinking: from a schedule that fails to a small one that fails in the same way, by delta
// debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", TSE 2002)
// over everything that a schedule says.
//
// Invariants:
// 1. The same way: a run of the result shows the signature, and did so twice, with equal digests.
//    Where chance has a part in it (a crash that depends on addresses, a hang near its bound), the
//    result is the last that did. Runs of external programs need not repeat exactly: then only
//    signatures are compared, a run that misses it is retried, and 2 and 3 hold only probably.
//    It rests on no less, so that a sound program passes: what mechanisms promised they promise
//    still; where the invariant is judged after the last fault, no more faults go on to the end,
//    and nothing takes longer than it did; no other setting makes it fail without any fault.
//    If the time runs out first, a result whose runs are exact may have shown it only once.
//    An UNKNOWN run is shrunk in the same way, and no limit that it has reached is lowered.
// 2. 1-minimal, unless the bound on runs was reached: without any one element of it (removals()),
//    the failure is gone, or rests on less, or the schedule can not be run. With real
//    programs, that holds for steps. Their other elements were necessary when they were tried.
// 3. The result does not depend on how many workers there are, unless the time runs out.
// 4. What it gives can be written as a scenario file and reads back as itself.
// 5. Faults get margins if that makes the result fail under more seeds, except with real programs.
// 6. The cause of a violation keeps its defining_kinds, from the first schedule that is short
//    enough to analyze. This takes precedence over 2. It is not checked for real programs.
// 7. If runs are exact, no schedule is run again except to confirm a result (candidate_runs.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "model/schedule.hpp"
#include "sim/explore/shrink/reductions.hpp"
#include "sim/explore/trial.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/rerun/workers.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

// Runs of one schedule, if they do not repeat exactly, before it counts as passing.
inline constexpr int kInexactAttempts = 3;

struct ShrinkOptions {
  std::uint64_t runs_max = 5'000;
  // Asked several times a second. If it is true, shrinking ends as at `time_max`.
  std::function<bool()> stop = {};
  // Told of each success.
  std::function<void(const Schedule& smaller, std::uint64_t runs)> progress = {};
  // Called after each run of a candidate, and several times a second during one.
  std::function<void(const Schedule& smallest, std::uint64_t runs)> on_wait = {};
  // Of the program without the bug that is planted in it: what passes there goes on to pass. May be
  // null; not owned.
  Workers* sound = nullptr;
  // The settings that this has drawn also go back to their defaults. May be null; not owned.
  const FeatureSpace* features = nullptr;
  // Real time. A candidate that is running then is abandoned, and the runs that confirm the result
  // get two more seconds. Without it, an external system gets this part of its default_budget.
  std::optional<Duration> time_max{};
  std::size_t budget_shares = 1;
  // Of a run of the schedule that the caller has made. May be null; not owned.
  const Trial* first_run = nullptr;
};

struct Shrunk {
  Schedule schedule;
  Trial trial;  // of the schedule
  ScheduleSize from;
  std::uint64_t runs = 0;  // of candidates; the same for any number of workers
  bool minimal = false;    // nothing more can be left out; false: a bound was reached
  bool unstable = false;   // what is smaller did not show it twice
  bool inexact = false;    // runs do not repeat exactly, so it was shrunk by signature
};

// `3 nodes, 1 key, 2 faults, 4 steps (from 5 nodes, 50 keys, 17 faults, 31 steps), 212 runs`.
[[nodiscard]] std::string to_text(const Shrunk& shrunk);

// The workers take schedules (trial_work) and have nothing open. The result is no larger than the
// schedule. None: the schedule does not show the signature, or not every time, or the time ran out
// in its first run. This leaves the workers without a Workers::give_up_when.
[[nodiscard]] std::optional<Shrunk> shrink(const Schedule& schedule, const Signature& signature,
                                           const Vocabulary& vocabulary, Workers& workers,
                                           const ShrinkOptions& options = {});

// Whether it can be run, and written and read back as itself.
[[nodiscard]] bool is_runnable(const Schedule& schedule, const Vocabulary& vocabulary);

}  // namespace rejoin::sim
