// `rejoin fuzz`: a campaign over seeds of one scenario, whose failures are grouped, saved and
// shrunk. So are its UNKNOWN seeds, which the record keeps apart.
//
// Order: what earlier campaigns saved; the checkup; seeds that an earlier campaign was running when
// it was killed; the range. Each new way of failing is saved when it shows, and shrunk when the
// seeds are done; so is what was saved before, still fails and is not minimal yet.
//
// Invariant: whatever a seed's faults, its run or a look at it do to their process, the campaign
// goes on: all of it happens in workers.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "model/campaign_record.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/campaign/chunk.hpp"
#include "sim/explore/fuzz/campaign.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/explore/shrink/shrink.hpp"
#include "sim/explore/time_limit.hpp"

namespace rejoin::sim {

struct FuzzProgress {
  std::string doing;  // `checkup`, `seeds`, `shrinking no-stale-read`
  std::uint64_t done = 0;
  std::uint64_t all = 0;                              // 0: unknown
  double seconds = 0;                                 // since that began
  double seconds_max = 0;                             // then it ends; 0: no bound
  std::uint64_t behind = 0;                           // ways of failing that wait for their turn
  TreeMap<std::string, std::uint64_t> failures = {};  // by what broke
  std::uint64_t failed = 0;                           // seeds
  std::string unit = "run";                           // that `done` counts
  std::optional<std::uint64_t> awaited_seed{};        // beyond the time limit, because it may hang
};

struct FuzzOptions {
  SeedRange seeds;
  std::uint32_t jobs = 1;
  Guide guide = Guide::random;
  std::uint64_t failures_max = 0;  // of failed and UNKNOWN runs; 0: no bound
  // Real, for saved failures, the checkup and the seeds; and as much again for the follow-up.
  std::optional<std::chrono::milliseconds> time_max{};
  std::chrono::milliseconds patience{60'000};  // real, for one run
  bool shrinks = true;
  std::uint64_t shrink_runs_max = 5'000;
  std::string file{};    // the scenario's, as it was given
  std::string system{};  // what is run, as RunRecord has it
  std::string sync{};
  std::string preset{};
  std::string flags{};  // that change what is run: `--sync none`; may be empty
  std::string version{};
  std::string commit{};
  RunOptions run{.expectations = false};
  Work work = {};  // instead of trial_work(scenario, run): for tests, which plant a crash there
  // Schedules as the program runs them without the bug that is planted in it: what is shrunk passes
  // there. Empty: none is planted.
  Work sound = {};
  std::function<bool()> interrupted = [] { return false; };
  // Why there is no use in going on: what is reported cannot be written.
  std::function<std::optional<std::string>()> trouble = [] { return std::nullopt; };
  std::function<void(const Trial&)> on_trial = {};  // in the order of the seeds
  std::function<void(const FuzzProgress&)> on_progress = {};
  Portray portray = {};                                                 // called in a worker
  std::function<std::string(const std::string& saved)> reproduce = {};  // the command
  // The same where there is no file that could be run.
  std::function<std::string(std::uint64_t seed)> reproduce_seed = {};
  // Runs the range on other machines; false: it failed, and says why itself. Empty: it runs here.
  std::function<bool(ChunkListener&)> elsewhere = {};
  std::function<void(const SeedChunk&)> on_chunk = {};  // instead of on_trial for its seeds
  bool explains = false;                   // Each saved failure is run again to find its cause.
  std::optional<std::uint32_t> reseeds{};  // of a saved failure of an external system (reseeds.hpp)
  std::string shared_folder{};             // Its saved failures are replayed too. It may be empty.
  bool runs_checkup = false;               // if the scenario has one
  bool runs_seeds = true;
  // Receives the results of the checkup in order. The trial is null unless the incident has run.
  std::function<void(const CheckupResult&, const Trial*)> on_incident = {};
  std::function<void(const CheckupRecord&)> on_checkup = {};  // when it has ended
  std::function<std::string(const std::string& incident)> reproduce_incident = {};  // the command

  // The longest real time that a search waits beyond `time_max` for a seed that may hang. A hang
  // shows after two attempts, and the rest allows for a busy machine.
  std::chrono::milliseconds hang_wait = 5 * patience / 2;
};

// What a campaign needs on disk, found out before the first seed.
struct FuzzPlace {
  Findings findings;
  Journal journal;
  // The error is a sentence.
  [[nodiscard]] static tl::expected<FuzzPlace, std::string> open(const std::string& folder);
};

// The error is a sentence about a failure of our own: no process can be made, the disk is full.
// What was found until then is in the record all the same.
struct FuzzResult {
  CampaignRecord record;
  std::optional<std::string> failure;
  bool interrupted = false;
  TimeLimit follow_up{};  // Further runs for the reports have to end within it, too.

  void interrupt() {
    interrupted = record.interrupted = true;
    record.stopped = "interrupted";
  }
};
[[nodiscard]] FuzzResult fuzz(const Scenario& scenario, const Vocabulary& vocabulary,
                              FuzzPlace& place, const FuzzOptions& options);

// ---- Shared with `rejoin enumerate` ----

[[nodiscard]] FailureOrigin provenance_of(const FuzzOptions& options, const Signature& signature,
                                          std::uint64_t seed, const std::string& says);
// `how` needs only `stop` and `progress`. The error says why there is no result, for reports.
[[nodiscard]] tl::expected<Shrunk, std::string> shrink_failure(
    const Schedule& schedule, const Signature& signature, const Vocabulary& vocabulary,
    Workers& workers, const FuzzOptions& options, ShrinkOptions how);
// Saves it with its trace; `origin` ends the opening comment. The error is a sentence.
[[nodiscard]] std::optional<std::string> save_with_trace(const Shrunk& shrunk, FailureOrigin from,
                                                         const std::string& origin,
                                                         const Vocabulary& vocabulary,
                                                         Workers& workers, Findings& findings);

// Runs the range and nothing else: nothing is replayed, saved or shrunk. None: it was interrupted,
// or no process can be made.
[[nodiscard]] std::optional<SeedTally> tally_seeds(const Scenario& scenario,
                                                   const FuzzOptions& options);

}  // namespace rejoin::sim
