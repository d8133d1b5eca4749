// A comparison record: all that a comparison of strategies leaves behind. Its reports read it and
// nothing else.
//
// Invariants:
// 1. Every strategy met the same cells and the same seeds: `runs` is a full grid, a strategy after
//    the other, of each its cells, of each its seeds from `first_seed` on.
// 2. A run that came to no good end, or was skipped, is in it like any other, without metrics.
//
// Not here: what follows from it (reports/comparison/comparison.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/comparison_reasons.hpp"
#include "model/fields.hpp"
#include "model/records/caveats.hpp"
#include "model/records/recommendation.hpp"
#include "model/release.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// What a scenario asks of a comparison: `thresholds` of a file.
struct Threshold {
  enum class Of : std::uint8_t { min, p10, median, p90, p99, max };

  std::string metric;
  Of of = Of::median;  // over the seeds, of each strategy and cell
  std::optional<std::int64_t> at_least{};
  std::optional<std::int64_t> at_most{};
  std::vector<std::string> strategies{};  // as --sync names them; empty: all
  std::string where{};                    // file:line:column
};
[[nodiscard]] std::string_view to_name(Threshold::Of of);
[[nodiscard]] std::optional<Threshold::Of> threshold_of(std::string_view name);

// A bound on a metric for every seed. Without limits, the metric only has to have a value.
struct Requirement {
  std::string metric;
  std::optional<std::int64_t> at_least{};
  std::optional<std::int64_t> at_most{};
  bool is_default = false;  // then it is skipped for systems that do not measure the metric
};

// `goal` of a file: how to choose among the candidates of a comparison.
struct Goal {
  std::string minimize = "repair_bytes";  // the metric that decides, also with `maximizes`
  std::vector<Requirement> require = {{.metric = "lost_writes", .at_most = 0, .is_default = true},
                                      {.metric = "converged_after_ns", .is_default = true}};
  bool is_asked = false;  // the file has `goal` or `candidates`
  bool maximizes = false;
  bool has_metric = false;              // the file names it
  bool needs_same_service = true;       // false if the file has its own limit on failed operations
  std::vector<std::string> tolerate{};  // invariants of `check` that a candidate may violate
};

// What broke in a run. Promised: a mechanism promises it, and its conditions are met.
struct BrokenInvariant {
  std::string invariant;
  bool promised = false;
  bool is_listed = false;  // in the `check` of the file, which does not expect it
  friend bool operator==(const BrokenInvariant&, const BrokenInvariant&) = default;
  REJOIN_FIELDS(invariant, promised, is_listed)
};

// Copies that were stale or missing when a step had completed.
struct StepLag {
  std::string label;
  std::uint64_t copies = 0;
  friend bool operator==(const StepLag&, const StepLag&) = default;
  REJOIN_FIELDS(label, copies)
};

// How far a run came. Only a whole one says what a strategy costs.
enum class RunEnd : std::uint8_t {
  whole,      // every step fired
  cut_short,  // a step never fired or a command failed, so the runs are not comparable
  unbounded,  // the bound on events or virtual time was reached
  died,       // with its process; or the seed gave no schedule
  vacuous,    // it proves nothing, as when the load did not succeed or a fault was left out
  skipped,    // it was not run, because its candidate had lost or won already
  unknown,    // a check or the recovery phase reached its limit
};
[[nodiscard]] std::string_view to_name(RunEnd end);

// A time that is longer if the run is repeated with its periodic passes at another phase.
struct WorstPhase {
  std::int64_t value = 0;  // It is INT64_MAX if the pass would have come after the goal's limit.
  // These settings of `fetch` give that repetition.
  Duration pass_at{};
  std::uint32_t pass_turn = 0;
  std::optional<TimeSplit> split{};  // of `value`, if that is the time of a recovery
  friend bool operator==(const WorstPhase&, const WorstPhase&) = default;
  REJOIN_FIELDS(value, pass_at, pass_turn, split)
};

struct ComparedRun {
  RunEnd end = RunEnd::died;
  Verdict verdict = Verdict::fail;
  std::string says;                     // the verdict in a line, or why it is not whole
  std::string digest;                   // 32 hex digits; empty when it died
  std::vector<BrokenInvariant> broken;  // by name
  // Of a whole run. Without a value: there is none, as when it never converged.
  TreeMap<std::string, std::optional<std::int64_t>> metrics;
  std::vector<StepLag> lags;           // in the order in which the steps fired
  StaleCurve staleness;                // of a whole run
  Duration length{};                   // in virtual time
  std::uint64_t promises = 0;          // invariants that were promised, with their conditions met
  std::uint64_t promises_checked = 0;  // those of them that checked something
  CostDetails details{};
  Duration late_period{};  // of periodic passes that are further apart than the run may wait
  // Only of a run that disqualifies its candidate: the invariant, and the cause as `run` gives it.
  std::string explained{};
  std::string why{};
  std::vector<CitedSetting> cited_settings{};     // by that cause
  TreeMap<std::string, TimeSplit> time_splits{};  // by metric; see also `worst_phase`
  std::int64_t dropped_hints = 0;
  bool has_collected_tombstones = false;
  RequestLedger requests{};
  TreeMap<std::string, WorstPhase> worst_phase{};  // by metric; only those of the goal
  HazardRun hazard{};
  std::int64_t rate_percent = 100;  // that its slowest workload reached, if one missed its `rate`
  friend bool operator==(const ComparedRun&, const ComparedRun&) = default;
  REJOIN_FIELDS(end, verdict, says, digest, broken, metrics, lags, staleness, length, promises,
                promises_checked, details, late_period, explained, why, cited_settings, time_splits,
                dropped_hints, has_collected_tombstones, requests, worst_phase, hazard,
                rate_percent)
};

// The field that chooses one of the `incidents` of a file. A comparison varies it.
inline constexpr const char* kIncidentPath = "incident";

// A value of the scenario that was varied.
struct VariedPath {
  std::string path;
  std::vector<std::string> values;  // as they were written
  // What each measures: nanoseconds, bytes, a count, keys of a range; none: it is no quantity.
  std::vector<std::optional<double>> sizes;
  // By strategy whether it has that; empty: all have. One that does not is the same in each cell.
  std::vector<bool> had_by{};
  bool is_from_file = false;  // one of its `conditions`
  bool is_choice = false;     // Its values are variants of a system, and so candidates.

  [[nodiscard]] bool is_had_by(std::size_t strategy) const {
    return had_by.empty() || had_by[strategy];
  }
};

// A run at full size, with the first seed, of a candidate that won in scaled runs.
struct Confirmation {
  std::size_t strategy = 0;
  std::size_t cell = 0;
  ComparedRun run{};
};

// What an earlier comparison of the same scenario left, to compare with.
struct ComparisonBaseline {
  std::string name;
  std::string commit;  // of the program that made it; may be empty
  std::uint64_t first_seed = 0;
  std::uint64_t seeds = 0;
  std::vector<std::string> strategies;
  std::vector<std::string> cells;  // `path=value, path=value`; empty text where nothing was varied
  std::vector<ComparedRun> runs;   // metrics alone; in the order of a ComparisonRecord's
  int simulation_version = kSimulationVersion;
  std::vector<std::string> outdated_metrics{};  // Their definitions have changed since.
};

// A change that a candidate makes to the scenario, as `--set` takes it.
struct CandidateSetting {
  std::string path;
  std::string value;
};

struct ComparisonRecord {
  std::string rejoin;  // the version of the program
  std::string commit;  // of it; may be empty
  std::string scenario;
  std::string file;
  std::string about;
  // 32 hex digits of what the scenario says, apart from strategies and what is varied.
  std::string fingerprint;
  std::vector<std::string> strategies;  // as --sync names them, or --system
  // That names them: `--sync` or `--system`; empty: the file's own, or its `candidates`.
  std::string flag = "--sync";
  std::string subject = "strategy";  // what each of them is; or `system`
  std::size_t reference = 0;         // the strategy that others are compared with
  std::vector<VariedPath> vary;      // a cell counts through all values, the last path fastest
  std::uint64_t first_seed = 0;
  std::uint64_t seeds = 0;        // that were run, with every strategy in every cell
  std::uint64_t seeds_asked = 0;  // more, when it was stopped
  std::string stopped;            // why; empty: it was not
  std::vector<ComparedRun> runs;
  std::vector<Threshold> thresholds;
  Goal goal;
  std::string settings;  // the scenario as YAML, before strategies and varied values apply
  TreeMap<std::string, std::string> help;  // of every metric, a line
  std::vector<std::string> metrics;        // to be shown; empty: those that matter here
  std::optional<ComparisonBaseline> baseline{};
  std::vector<std::string> flags;  // of each strategy, that every run of it has: ` --set a=b`
  std::string all_flags;           // that the comparison was given: ` --set a=b`; may be empty
  bool is_raced = false;           // candidates got only as many seeds as their rank needed
  std::uint32_t scale = 1;         // above 1, the metrics of `runs` are estimates (sim/run/scaling)
  std::vector<Confirmation> confirmations;
  Recommendations recommendations{};  // see sim/explore/compare/ranking.hpp
  Reruns reruns{};                    // see sim/explore/compare/reasons/bottlenecks.hpp

  // Null if there is none.
  [[nodiscard]] const ComparedRun* at_full_size(std::size_t strategy, std::size_t cell) const;
  [[nodiscard]] std::size_t cells() const;
  [[nodiscard]] const ComparedRun& run(std::size_t strategy, std::size_t cell,
                                       std::uint64_t seed_index) const {
    return runs[(strategy * cells() + cell) * seeds + seed_index];
  }
  // By path, what a cell has.
  [[nodiscard]] std::vector<std::string> values_of(std::size_t cell) const;
  // `path=value, path=value`; empty where nothing was varied.
  [[nodiscard]] std::string name_of(std::size_t cell) const;
  std::string distortion{};  // why the estimates at this scale may be far off, if they may
  // By strategy. Empty unless the strategies are the `candidates` of the file.
  std::vector<std::vector<CandidateSetting>> candidate_settings{};
  Caveats caveats{};  // see sim/explore/compare/caveats/caveats.hpp
  // If there is a question, these describe the mechanisms of each strategy and the steps of each
  // incident.
  std::vector<std::vector<std::string>> strategy_words{};
  TreeMap<std::string, std::vector<std::string>> incident_words{};
};

}  // namespace rejoin
