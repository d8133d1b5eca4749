// What a comparison record comes to, computed once for all of its reports, and the reports.
//
// Invariants:
// 1. What is said of a strategy depends on its own runs and those of the reference alone; only the
//    front depends on all.
// 2. Only whole runs count. One that is not fails the comparison, and is told.
// 3. A metric that never came about (it never converged) is kNever: more than any other value.
// 4. Each cell of what is varied is ranked and judged on its own.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/comparison_record.hpp"
#include "model/records/metrics.hpp"
#include "model/records/recommendation.hpp"
#include "model/tree_map.hpp"
#include "reports/measured/statistics.hpp"

namespace rejoin::reports {

// Of runs that pair by position; none where a run was not whole. Of each cell `seeds` of them, in
// the same order.
using MetricValues = std::vector<std::optional<std::int64_t>>;

// Over the seeds, of one cell or of all.
struct MetricSummary {
  std::size_t n = 0;      // whole runs
  std::size_t never = 0;  // of them: without a value
  std::optional<std::int64_t> median{};
  std::optional<std::int64_t> p10{};
  std::optional<std::int64_t> p90{};
  std::optional<std::int64_t> p99{};
  // Of the pairs with the same cell and seed of the reference; absent for the reference itself.
  std::size_t pairs = 0;
  std::optional<std::int64_t> difference{};  // their median
  std::optional<Interval> interval{};
  bool all_equal = false;  // no pair differs

  // Beyond doubt the median of the differences is 0.
  [[nodiscard]] bool same() const {
    return all_equal || (interval && interval->low == 0 && interval->high == 0);
  }
  // There is an interval, and it tells nothing.
  [[nodiscard]] bool inconclusive() const { return interval && interval->holds_zero() && !same(); }
};
[[nodiscard]] MetricSummary summarise(const MetricValues& values, const MetricValues& reference,
                                      std::size_t seeds);

struct BrokenSummary {
  std::string invariant;
  std::uint64_t runs = 0;
  std::uint64_t promised = 0;  // of them, where it was promised
  std::uint64_t first_seed = 0;
  std::size_t first_cell = 0;
};

enum class Promises : std::uint8_t {
  none,       // it promises nothing, or the conditions of its promises are not met
  unchecked,  // no run gave its promises anything to check
  kept,
  broken,
  unknown,  // none broke, but some run was not whole
};

// What a strategy came to, over all cells or in one.
struct Outcome {
  std::uint64_t runs = 0;
  TreeMap<RunEnd, std::uint64_t> failed;  // runs that were not whole
  std::vector<BrokenSummary> broken;      // by invariant
  TreeMap<std::string, MetricSummary> metrics;
  std::uint64_t promising = 0;  // runs with a promise
  std::uint64_t checked = 0;    // runs in which a promise checked something
  // Nobody beats it in kFrontMetrics, of those that broke no promise. Over all cells: in each one.
  bool front = false;
  std::uint64_t peak = 0;     // the most stale or missing copies at one moment of any run
  std::vector<StepLag> lags;  // medians over its runs, of the steps that all of them had
  // How many copies were behind in each slot of time (Analysis::slot), on average, in thousandths,
  // rounded up: medians over its whole runs. A run that has ended keeps its last count.
  // Empty over several cells.
  std::vector<std::uint64_t> curve;
  std::vector<std::uint64_t>
      fine_curve;  // the same in `fine_slot`, the shortest that its cell allows
  Duration fine_slot{};

  // Every run was whole, and kept what its mechanisms promise.
  [[nodiscard]] bool kept_its_word() const;
  [[nodiscard]] Promises promises() const;
  // An empty summary if no run has the metric.
  [[nodiscard]] const MetricSummary& of(const std::string& metric) const;
};

struct StrategySummary {
  std::string name;
  Outcome all;
  std::vector<Outcome> cells;  // of each; empty when it is one

  [[nodiscard]] const Outcome& in(std::size_t cell) const {
    return cells.empty() ? all : cells[cell];
  }
  [[nodiscard]] Outcome& in(std::size_t cell) { return cells.empty() ? all : cells[cell]; }
};

struct FitSummary {
  std::string strategy;
  std::string metric;
  std::string path;
  tl::expected<Fit, std::string> fit;
};

struct ThresholdSummary {
  const Threshold* threshold = nullptr;
  std::string strategy;
  std::size_t cell = 0;
  std::optional<std::int64_t> actual{};  // none: no run was whole, or one did not measure it
  bool held = false;
};

// Against the baseline: the metric of a strategy in a cell now less then, paired by seed.
//
// Better and worse are told of the metrics that are shown alone, by 1% at least, and only where
// chance would make any one of all that changed in fewer than 5 of 100 comparisons (Holm 1979).
enum class Change : std::uint8_t { same, better, worse, inconclusive, slight, different };
struct BaselineSummary {
  std::string strategy;
  std::string metric;
  std::size_t cell = 0;
  std::optional<std::int64_t> before{};  // medians of the pairs
  std::optional<std::int64_t> after{};
  std::size_t pairs = 0;
  std::optional<std::int64_t> difference{};
  std::optional<Interval> interval{};
  Signs signs{};        // of the differences, by seed
  std::int64_t by = 0;  // the median of those that are not 0
  Change change = Change::same;
};

struct Analysis {
  std::vector<StrategySummary> strategies;  // in the order of the record
  std::vector<std::string> metrics;         // that are worth a table
  Duration slot{};                          // of the curves
  Recommendations recommendations;
  std::vector<FitSummary> fits;
  std::vector<ThresholdSummary> thresholds;
  std::vector<std::string> idle_thresholds;  // that named no strategy which was compared
  std::vector<BaselineSummary> baseline;     // all that are not the same, and not
  std::vector<std::string> baseline_lacks;   // strategies that it does not have
  std::vector<std::string> baseline_notes;   // sentences on what else could not be compared
  std::vector<std::string> unchecked;        // clauses on the requested checks that did not happen
  // A promise broke, a run was not whole, a threshold was missed, it is worse, or it is unchecked.
  bool failed = false;

  [[nodiscard]] bool shows(const std::string& metric) const;
};

// The record outlives what is made.
[[nodiscard]] Analysis analyse(const ComparisonRecord& record);

// The four in which strategies are weighed.
inline constexpr const char* kFrontMetrics[] = {"repair_bytes", "stale_key_ns",
                                                "converged_after_ns", "unavailable_ns"};

// Of systems of others: what their clients see.
inline constexpr const char* kServiceMetrics[] = {"lost_writes", "stale_reads", "unavailable_ns",
                                                  "read_latency_p50_ns", "write_latency_p50_ns"};

[[nodiscard]] inline bool compares_systems(const ComparisonRecord& record) {
  return record.subject == "system";
}
// The metrics of a goal that was asked for come first.
// kServiceMetrics for systems, those of the detector or the placement if one strategy is run with
// several of them, otherwise kFrontMetrics.
[[nodiscard]] std::vector<std::string> main_metrics(const ComparisonRecord& record);
[[nodiscard]] TreeSet<std::string> metric_names(const ComparisonRecord& record);

// How a run fails a comparison: `violates no-stale-read`. Empty if it does not.
[[nodiscard]] std::string failure_of(const ComparedRun& run);

struct RunPosition {
  std::size_t cell;
  std::uint64_t seed;
  const ComparedRun& run;
};
// The runs of a strategy that were not skipped, ordered by cell and then by seed.
[[nodiscard]] std::vector<RunPosition> positions_of(const ComparisonRecord& record,
                                                    std::size_t strategy);

struct ComparisonTextOptions {
  bool colour = false;
  std::size_t width = 100;
  // If set, the short report, which drops details to approach this height.
  std::optional<std::size_t> max_lines{};
};
[[nodiscard]] std::string comparison_text(const ComparisonRecord& record, const Analysis& analysis,
                                          const ComparisonTextOptions& options);
[[nodiscard]] std::string comparison_json(const ComparisonRecord& record, const Analysis& analysis);
// A row a run: strategy, what was varied, seed, verdict, what broke, every metric (RFC 4180).
[[nodiscard]] std::string comparison_csv(const ComparisonRecord& record);
// For a pull request (GitHub).
[[nodiscard]] std::string comparison_markdown(const ComparisonRecord& record,
                                              const Analysis& analysis);
// The charts, for a paper.
[[nodiscard]] std::string comparison_svg(const ComparisonRecord& record, const Analysis& analysis);
// The document of page/src/data.ts: ComparisonData.
[[nodiscard]] std::string comparison_page(const ComparisonRecord& record, const Analysis& analysis);

// What --save-baseline keeps, and reads again. The error says what is wrong with the text.
[[nodiscard]] std::string baseline_json(const ComparisonRecord& record,
                                        const std::string& settings_fingerprint = {});
struct SavedBaseline {
  std::string scenario;
  std::string fingerprint;
  std::string settings_fingerprint;  // ignores the description; empty in older files
  ComparisonBaseline baseline;
};
[[nodiscard]] tl::expected<SavedBaseline, std::string> read_baseline(const std::string& text);

// `rejoin run FILE --sync A --set path=value --seed 3`: repeats one of the runs.
[[nodiscard]] std::string command_of(const ComparisonRecord& record, std::size_t strategy,
                                     std::size_t cell, std::uint64_t seed);

}  // namespace rejoin::reports
