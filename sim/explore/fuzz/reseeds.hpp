// Tells a fix from a changed schedule. Any change to an external system can shift the timing of a
// saved failure, which then passes although its bug lives. So the file records in how many reseeded
// runs it failed, and a replay that passes repeats those runs.
//
//   found:
//     reseeded: { failed: 7, runs: 10 }
//
// A new simulation version can shift the timing of any saved failure. Such a file is reseeded even
// if it has no record, and more often, because nothing says how rare its failure is.
//
// The reseeded runs are those of the seeds after the file's own, so `--seed` replays each of them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "model/campaign_record.hpp"
#include "model/schedule.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/explore/trial.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

struct ReseedOptions {
  std::optional<std::uint32_t> runs{};  // none: ten, or at least five if the run is long
  std::function<bool()> stop = [] { return false; };  // It is asked only while runs are wanted.
  std::function<void(std::uint32_t done, std::uint32_t all)> on_wait{};  // before each `stop`
};

// Runs a saved failure reseeded, and returns the line to append to its file. That is empty for the
// built-in node without an explicit number, for a failure whose runs would not end, and if it was
// stopped. `events` are those of the failing run, and the workers must have nothing open.
[[nodiscard]] std::string reseeded_line(Workers& workers, const Schedule& schedule,
                                        const Signature& signature, std::uint64_t events,
                                        const ReseedOptions& options);

struct SavedRun {
  const std::string& file;
  const Schedule& schedule;
  const Signature& signature;
  std::uint64_t events = 0;
};

// Appends that line to the file. Only an explicit number of runs replaces an existing one. The
// error is a sentence.
[[nodiscard]] std::optional<std::string> add_reseeded_runs(const SavedRun& saved, Workers& workers,
                                                           const Findings& findings,
                                                           const ReseedOptions& options);

// Runs a failure that was saved with the file system `posix` on ext4, with its own seed and the
// following ones, and adds the result to the file's opening comment and to `found:`. A file that
// has such a record keeps it. There is no result if `options` allow no runs, or if none checked it.
[[nodiscard]] tl::expected<std::optional<Ext4Runs>, std::string> add_ext4_runs(
    const SavedRun& saved, Workers& workers, const Findings& findings,
    const ReseedOptions& options);

struct FixCheck {
  std::uint32_t runs = 0;
  std::optional<std::uint32_t> failed_before{};  // none: these runs were not made then
  std::uint32_t failed_now = 0;
  std::uint32_t failed_otherwise = 0;
  std::uint32_t unchecked = 0;  // They did not fail, but the invariant had no result.
  std::optional<Trial> first_failure{};
  std::uint64_t other_seed = 0;       // of the first run that failed otherwise
  bool is_same_check_broken = false;  // by one of those runs
  bool is_stopped = false;

  // Whether the runs neither show the failure nor could have shown it.
  [[nodiscard]] bool is_inconclusive() const {
    return failed_now == 0 &&
           (is_stopped || is_same_check_broken || 2 * (unchecked + failed_otherwise) >= runs);
  }
  // Also true if so many runs could have passed by chance.
  [[nodiscard]] bool is_weak() const {
    return is_inconclusive() || (failed_now == 0 && failed_before && *failed_before < 3);
  }
};

// Whether the scenario is a saved failure that has such a record or another simulation version, and
// a run that passed no longer shows it. The run has `violated` the invariants that it expects.
[[nodiscard]] bool needs_fix_check(const Scenario& saved, const std::vector<std::string>& violated);

struct FixOptions {
  std::uint64_t events = 0;  // of the run that passed
  std::function<bool()> stop = [] { return false; };
};

// Makes the reseeded runs with this schedule of the file. Returns nothing if it needs none.
[[nodiscard]] std::optional<FixCheck> check_fix(Workers& workers, const Scenario& saved,
                                                const Schedule& schedule,
                                                const FixOptions& options);

// What the runs mean for the verdict of the saved run.
[[nodiscard]] DeclaredDiagnosis diagnosis_of(const FixCheck& check);

// Returns a clause with both numbers, and with what follows from them.
[[nodiscard]] std::string to_text(const FixCheck& check);

}  // namespace rejoin::sim
