// A campaign record: all that a campaign leaves behind. Reports read it and nothing else.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>
#include "model/algo.hpp"
#include "model/records/feature_coverage.hpp"
#include "model/records/reported_cause.hpp"
#include "model/records/search_verdict.hpp"
#include "model/scope.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// Takes the place of an invariant's name in the signature of a run whose verdict is UNKNOWN.
inline constexpr const char* kUnknownFinding = "unknown";

// A failure that was found on a drawn `posix` file system, run again on ext4.
struct Ext4Runs {
  std::uint32_t failed = 0;
  std::uint32_t runs = 0;  // that had a result
  [[nodiscard]] std::string sentence() const;
};

// Failures, or undecided seeds, with one signature.
struct FailureGroup {
  std::string slug;  // of the signature, and of the folder
  std::string what;  // the invariant, or `crash`, `hang`, `unbounded`, ...
  std::string role;  // of the node concerned; may be empty
  std::string says;  // what broke in the first of them, as a sentence
  std::uint64_t first_seed = 0;
  std::uint64_t count = 0;  // of seeds; 0 if only the checkup showed it, and then no seed is first
  std::string saved;        // file of the smallest schedule; empty when none could be saved
  std::string shrunk_to;    // `3 nodes, 1 key, 2 faults, 4 steps (from ...)`; empty: not shrunk
  std::string reproduce;    // the command that shows it again
  bool mutant = false;      // the first seed ran a mutant, which `run --seed` does not repeat
  std::string code{};       // of the violation; may be empty
  ReportedCause cause{};    // It explains the run that `reproduce` makes.
  std::vector<std::string> incidents{};  // those of the checkup that showed it, in order
  std::optional<Ext4Runs> on_ext4{};
};

// A failure that an earlier campaign saved, run again before the first seed.
struct ReplayedFailure {
  enum class Outcome : std::uint8_t {
    fails,           // as it was saved
    differs,         // not as it was saved: in another way
    mended,          // not at all
    no_longer_fits,  // there is nothing to run, or a step of it waits for what happens no more
    unknown,         // a check reached its limit
  };
  std::string slug;
  std::string file;
  Outcome outcome{};
  std::string says;       // what it broke, or why it does not fit
  std::string shrunk_to;  // by this campaign; empty: nothing was left to do
  std::string reproduce;  // the command that shows it; empty: it no longer fails
  // It was saved under another simulation version, and passes now.
  bool is_outdated = false;
  bool was_undecided = false;  // it was saved for the verdict UNKNOWN
  ReportedCause cause{};

  // The file is outdated or has a record of reseeded runs, and it passed with its own seed.
  struct Reseeded {
    std::uint32_t runs = 0;
    std::optional<std::uint32_t> failed_before{};  // none: it is outdated
    std::uint32_t failed_now = 0;
    bool is_weak = false;  // None fails, but that does not show a fix.
  };
  std::optional<Reseeded> reseeded{};
  std::optional<Ext4Runs> on_ext4{};
};

// A saved failure that was not run, because it was found under other settings.
struct SkippedFailure {
  std::string slug;
  std::string folder;
  std::string why;  // "another `sync` (none, now rejoin-sync)"
  bool was_undecided = false;
};

// A campaign in which a failure came or went.
struct FailureTurn {
  enum class Kind : std::uint8_t { found, fixed, returned };
  Kind kind{};
  std::uint64_t campaign = 0;  // its number in the history of the folder
  std::string commit;          // of the project; may be empty
};
[[nodiscard]] std::string to_name(FailureTurn::Kind kind);

struct FailureHistory {
  std::vector<FailureTurn> turns;  // oldest first
  [[nodiscard]] bool is(FailureTurn::Kind kind) const {
    return !turns.empty() && turns.back().kind == kind;
  }
  [[nodiscard]] bool has_returned() const { return is(FailureTurn::Kind::returned); }
  // `found at 1f3a90c2b7d4, fixed at 77e0c1a9d2f3, returned in campaign 5`; empty without turns.
  [[nodiscard]] std::string text() const;
};

// What a hunt for a planted bug came to: seeds until it was found, over stretches of seeds.
struct PlantedBug {
  std::string bug;
  std::string invariant;     // that is to see it
  std::uint64_t median = 0;  // seeds at most, where half of the stretches did not find it
  std::uint64_t p90 = 0;
  std::uint64_t found = 0;  // stretches
  std::uint64_t of = 0;
  double seconds = 0;  // of processor time, the median
  bool guided = false;
  bool swarms = true;
};

// What no seed came through: the campaign has not tried it, however many seeds passed.
struct Unreached {
  std::string what;  // `read during a repair`
  std::string how;   // what makes seeds come through it
};

// An incident of the checkup, which a search runs as it is written, before the seeds.
struct CheckupResult {
  enum class Outcome : std::uint8_t {
    pass,
    fail,
    unknown,
    vacuous,
    left_out,  // The file does not tolerate it, or it does not apply.
    not_run,   // The search stopped before it had a result.
  };
  std::string name;
  std::string story;  // a clause, such as `a node returns after missing writes`
  Outcome outcome = Outcome::not_run;
  // The harm, or the reason for another outcome, in a few words. It is empty after a pass.
  std::string brief{};
  std::string says{};                // the same in full; for `left_out`, the remedy
  std::string command{};             // runs it alone; empty if it was left out
  std::vector<std::string> slugs{};  // of the failure groups that it belongs to

  [[nodiscard]] bool has_run() const {
    return outcome != Outcome::left_out && outcome != Outcome::not_run;
  }
};

struct CheckupRecord {
  std::vector<CheckupResult> incidents{};  // in order; empty if the search had no checkup
  double seconds = 0;                      // real time

  [[nodiscard]] std::uint64_t count(CheckupResult::Outcome outcome) const {
    return static_cast<std::uint64_t>(algo::count(incidents, outcome, &CheckupResult::outcome));
  }
  [[nodiscard]] std::uint64_t ran() const {
    return static_cast<std::uint64_t>(algo::count_if(incidents, &CheckupResult::has_run));
  }
};

struct CampaignRecord {
  std::string scenario;
  std::string file;
  std::string system;  // as RunRecord has it; empty: the built-in node, with `sync`
  std::string sync;
  std::string preset{};          // `sync` as the user chose it, if that names a preset
  std::string commit;            // of the program; may be empty
  std::uint64_t first_seed = 0;  // of what was asked for, inclusive
  std::uint64_t last_seed = 0;
  std::uint64_t ran = 0;  // seeds that were run, from the first on
  std::uint64_t passed = 0;
  std::uint64_t vacuous = 0;  // of those that passed: they prove nothing
  std::uint64_t failed = 0;
  // Seeds outside of the range: a campaign that was killed was running them.
  std::uint64_t left_ran = 0;
  std::uint64_t left_failed = 0;
  std::uint64_t events = 0;
  double seconds = 0;                // real time; the only figure that is not the program's
  std::string stopped;               // why before the last seed; empty: it was not
  std::vector<FailureGroup> groups;  // in order of their first seeds
  std::vector<ReplayedFailure> replayed;
  std::vector<SkippedFailure> not_replayed{};
  bool broke_off = false;      // `stopped` is trouble with its chunks, and nobody's wish
  std::uint64_t skipped = 0;   // seeds between those that were run: their chunks never came
  std::string project_commit;  // of what is searched; may be empty
  // By slug, for the failures that earlier campaigns knew.
  TreeMap<std::string, FailureHistory> history;
  TreeMap<std::string, std::uint64_t> judged;    // by invariant, over all seeds
  TreeMap<std::string, std::string> unjudged;    // what the first seed that gave it nothing lacked
  TreeMap<std::string, std::uint64_t> injected;  // by fault, over all seeds
  // By fault and by the phase of the cluster in which it struck (`steady`, `electing`, ...).
  TreeMap<std::string, TreeMap<std::string, std::uint64_t>> injected_in;
  // Strikes by fault and by the phase that a victim was in (`consensus: just voted`), never 0;
  // seeds in which a node entered a phase; seeds that ran a mutant, by mutation.
  TreeMap<std::string, TreeMap<std::string, std::uint64_t>> struck_in{};
  TreeMap<std::string, std::uint64_t> phases_entered{};
  TreeMap<std::string, std::uint64_t> mutations{};
  // Seeds that came through a phase of a protocol (`read during a repair`), and in which a message
  // of a kind was sent.
  TreeMap<std::string, std::uint64_t> reached;
  TreeMap<std::string, std::uint64_t> messages_sent;
  std::vector<Unreached> unreached;    // empty, too, when it was stopped: more seeds might have
  std::vector<std::uint64_t> failing;  // seeds of the range that failed, in order
  std::vector<PlantedBug> planted;     // of a hunt
  std::vector<PlantedBug> searches{};  // of a hunt: each bug by each way of searching
  // Those of RunRecord, over all seeds.
  TreeMap<std::string, std::uint64_t> served{};
  TreeMap<std::string, std::uint64_t> missed{};
  std::vector<std::string> warnings{};  // of runs: the first of each kind, after `seed N: `
  bool interrupted = false;             // by a signal
  std::string unfinished{};             // why the time limit has left the verdict open, if it has
  VerdictScope scope{};
  std::uint64_t unknown = 0;  // seeds that neither passed nor failed
  std::uint64_t first_unknown = 0;
  bool is_nemesis_idle = false;  // the scenario has a nemesis, and it injected no fault in any seed
  FeatureCoverage features{};
  std::vector<FailureGroup> undecided{};  // like `groups`, for the seeds that are UNKNOWN
  TreeSet<std::string> main_checks{};     // the main guarantees and workload checkers in `scope`
  std::string first_vacuous{};            // as in SearchFindings
  bool is_regression = false;  // It ran a file with its expectations, as `rejoin run` would.
  // The incidents that ran count in `scope`, `events` and the totals of checks, faults and served
  // operations, but in no number of seeds.
  CheckupRecord checkup{};
  std::optional<VerdictScope> seed_scope{};  // `scope` without the checkup, if there was one

  // The seeds and the incidents of the checkup that have a result.
  [[nodiscard]] std::uint64_t runs() const { return ran + checkup.ran(); }
};

// The failures, and then the groups of undecided seeds.
[[nodiscard]] std::vector<FailureGroup> all_groups(const CampaignRecord& record);
// Without turns if the failure is new.
[[nodiscard]] FailureHistory history_in(const CampaignRecord& record, const std::string& slug);
// Invariants that no seed of a whole campaign gave anything to judge. Empty for one that was
// stopped: more seeds might have.
[[nodiscard]] std::vector<std::string> never_judged(const CampaignRecord& record);
[[nodiscard]] SearchConclusion conclusion_of(const CampaignRecord& record);
// These are views of the conclusion: its sentence, whether it needs attention, and its name.
[[nodiscard]] std::string why_inconclusive(const CampaignRecord& record);
[[nodiscard]] bool failed(const CampaignRecord& record);
[[nodiscard]] std::string verdict_of(const CampaignRecord& record);

}  // namespace rejoin
