#include "reports/comparison/comparison.hpp"

#include <algorithm>
#include <span>
#include <string_view>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/shell_word.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

// Shown when any run has something else than 0 of them.
constexpr std::string_view kTold[] = {"stale_reads",       "missing_reads",    "phantom_reads",
                                      "unavailable_reads", "lost_writes",      "resurrections",
                                      "conflicts_lost",    "failed_operations"};
// Shown for a file that asks a question.
constexpr std::string_view kOperatorCosts[] = {
    "steady_day_bytes", "outage_bytes",       "repair_cross_zone_bytes", "disk_read_bytes",
    "disk_bytes",       "redundant_after_ns", "repair_latency_p99_ns",   "retained_peak_bytes"};

std::vector<std::string> worth_showing(const ComparisonRecord& record) {
  if (!record.metrics.empty()) return record.metrics;
  const TreeSet<std::string> known = metric_names(record);
  std::vector<std::string> out = main_metrics(record);
  algo::erase_if(out, [&known](const std::string& name) { return !known.contains(name); });
  for (const std::string_view name : kOperatorCosts) {
    const bool is_wanted = record.goal.is_asked && known.contains(std::string(name));
    if (is_wanted && !is_any_of(name, out)) out.emplace_back(name);
  }
  for (const std::string_view told : kTold) {
    const std::string name(told);
    const bool any = algo::any_of(record.runs, [&name](const ComparedRun& run) {
      return metric_of(run, name).value_or(0) != 0;
    });
    if (any && !is_any_of(name, out)) out.push_back(name);
  }
  return out;
}

// ---- Of one strategy ---------------------------------------------------------------------------

void count_broken(const ComparedRun& run, std::uint64_t seed, std::size_t cell,
                  TreeMap<std::string, BrokenSummary>& broken) {
  for (const BrokenInvariant& each : run.broken) {
    BrokenSummary& entry = broken[each.invariant];
    // The first to look at is one in which it was promised.
    const bool first = entry.runs == 0 || (each.promised && entry.promised == 0);
    ++entry.runs;
    entry.promised += each.promised ? 1U : 0U;
    if (!first) continue;
    entry.invariant = each.invariant;
    entry.first_seed = seed;
    entry.first_cell = cell;
  }
}

void take_lags(const ComparisonRecord& record, std::size_t strategy,
               std::optional<std::size_t> only, Outcome& out) {
  std::vector<std::string> order;
  TreeMap<std::string, std::vector<std::int64_t>> copies;
  std::size_t runs = 0;
  for (const ComparedRun& run : runs_of(record, strategy, only)) {
    if (run.end != RunEnd::whole) continue;
    ++runs;
    for (const StepLag& lag : run.lags) {
      std::vector<std::int64_t>& of = copies[lag.label];
      if (of.empty()) order.push_back(lag.label);
      of.push_back(static_cast<std::int64_t>(lag.copies));
    }
  }
  for (const std::string& label : order) {
    std::vector<std::int64_t>& of = copies[label];
    if (of.size() < runs) continue;  // nemeses and picks may leave steps out
    std::sort(of.begin(), of.end());
    out.lags.push_back({label, static_cast<std::uint64_t>(nearest_rank(of, 50))});
  }
}

Outcome outcome_of(const ComparisonRecord& record, std::size_t strategy,
                   std::optional<std::size_t> only, const TreeSet<std::string>& metrics) {
  Outcome out;
  TreeMap<std::string, BrokenSummary> broken;
  for (std::uint64_t i = 0; i < record.seeds; ++i) {
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      if (only && cell != *only) continue;
      const ComparedRun& run = record.run(strategy, cell, i);
      if (run.end == RunEnd::skipped) continue;
      ++out.runs;
      if (run.end != RunEnd::whole) ++out.failed[run.end];
      out.promising += run.promises != 0 ? 1U : 0U;
      out.checked += run.promises_checked != 0 ? 1U : 0U;
      const std::int64_t peak = metric_of(run, "stale_copies_max").value_or(0);
      out.peak = std::max(out.peak, static_cast<std::uint64_t>(peak));
      count_broken(run, record.first_seed + i, cell, broken);
    }
  }
  for (auto& [name, entry] : broken) out.broken.push_back(std::move(entry));
  for (const std::string& metric : metrics) {
    const bool is_reference = strategy == record.reference;
    out.metrics[metric] =
        summarise(values_of(record, strategy, metric, only),
                  is_reference ? MetricValues{} : values_of(record, record.reference, metric, only),
                  record.seeds);
  }
  take_lags(record, strategy, only, out);
  return out;
}

// ---- Thresholds --------------------------------------------------------------------------------

std::size_t percent_of(Threshold::Of of) {
  switch (of) {
    case Threshold::Of::min:
      return 0;
    case Threshold::Of::p10:
      return 10;
    case Threshold::Of::median:
      return 50;
    case Threshold::Of::p90:
      return 90;
    case Threshold::Of::p99:
      return 99;
    case Threshold::Of::max:
      return 100;
  }
  return 50;
}

void judge_threshold(const ComparisonRecord& record, const Threshold& threshold,
                     std::size_t strategy, Analysis& analysis) {
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    const std::vector<std::int64_t> values =
        sorted_of(values_of(record, strategy, threshold.metric, cell));
    ThresholdSummary& out = analysis.thresholds.emplace_back();
    out.threshold = &threshold;
    out.strategy = record.strategies[strategy];
    out.cell = cell;
    if (values.empty()) continue;
    out.actual = nearest_rank(values, percent_of(threshold.of));
    const auto whole =
        algo::count(runs_of(record, strategy, cell), RunEnd::whole, &ComparedRun::end);
    // A seed that did not measure the metric has not met the limit.
    if (std::ssize(values) < whole) out.actual.reset();
    out.held = out.actual && *out.actual != kNever &&
               (!threshold.at_least || *out.actual >= *threshold.at_least) &&
               (!threshold.at_most || *out.actual <= *threshold.at_most);
  }
}

void judge_thresholds(const ComparisonRecord& record, Analysis& analysis) {
  for (const Threshold& threshold : record.thresholds) {
    const std::vector<std::string>& only = threshold.strategies;
    bool any = false;
    for (std::size_t s = 0; s < record.strategies.size(); ++s) {
      const std::string name = normal_name(record.strategies[s]);
      if (!only.empty() && algo::count(only, name, normal_name) == 0) continue;
      any = true;
      judge_threshold(record, threshold, s, analysis);
    }
    if (any) continue;
    analysis.idle_thresholds.push_back(threshold.metric + " of " + join(only));
  }
}

// A flag may leave out the strategy of a threshold on purpose, or add one that the baseline lacks.
void note_unchecked(const ComparisonRecord& record, Analysis& analysis) {
  if (record.flag.empty()) {
    for (const std::string& idle : analysis.idle_thresholds)
      analysis.unchecked.push_back("the threshold on " + idle + " names nothing that was compared");
  }
  if (record.baseline && analysis.baseline.empty()) {
    analysis.unchecked.push_back("the baseline " + record.baseline->name +
                                 " has no measurement in common with this comparison");
  }
}

}  // namespace

std::optional<std::int64_t> metric_of(const ComparedRun& run, const std::string& name) {
  const auto found = run.metrics.find(name);
  if (found == run.metrics.end()) return std::nullopt;
  return !found->second && may_be_never(name) ? kNever : found->second;
}

TreeSet<std::string> metric_names(const ComparisonRecord& record) {
  TreeSet<std::string> out;
  for (const ComparedRun& run : record.runs) {
    for (const auto& [name, value] : run.metrics) out.insert(name);
  }
  return out;
}

std::vector<std::string> main_metrics(const ComparisonRecord& record) {
  if (record.goal.is_asked) {
    std::vector<std::string> out = {record.goal.minimize};
    const auto add = [&out](const std::string& name) {
      if (!is_any_of(name, out)) out.push_back(name);
    };
    if (record.goal.minimize == "recovery_bytes") add("idle_bytes_per_s");
    for (const Requirement& each : record.goal.require) add(each.metric);
    if (compares_systems(record)) {
      std::ranges::for_each(kServiceMetrics, add);
    } else {
      std::ranges::for_each(kFrontMetrics, add);
    }
    return out;
  }
  if (compares_systems(record)) {
    std::vector<std::string> out(std::begin(kServiceMetrics), std::end(kServiceMetrics));
    // They are measured if the scenario checks that the replicas converge.
    const auto has_recovery = [](const ComparedRun& run) {
      return run.metrics.contains("recovery_bytes");
    };
    if (algo::any_of(record.runs, has_recovery))
      out.insert(out.begin() + 1, {"recovery_bytes", "idle_bytes_per_s", "converged_after_ns"});
    return out;
  }
  const auto varies = [&record](std::string_view prefix) {
    return algo::any_of(record.vary, [prefix](const VariedPath& each) {
      return normal_name(each.path).starts_with(prefix);
    });
  };
  // With one strategy, the question is about what is varied.
  if (record.strategies.size() == 1 && varies("membership.detector")) {
    return {"detection_first_ns", "detection_last_ns", "false_positives", "membership_bytes"};
  }
  if (record.strategies.size() == 1 && varies("cluster.placement")) {
    return {"load_deviation_ppm", "load_excess_ppm", "partitions_moved", "repair_bytes"};
  }
  return {std::begin(kFrontMetrics), std::end(kFrontMetrics)};
}

std::span<const ComparedRun> runs_of(const ComparisonRecord& record, std::size_t strategy,
                                     std::optional<std::size_t> only) {
  return {&record.run(strategy, only.value_or(0), 0), record.seeds * (only ? 1 : record.cells())};
}

std::vector<RunPosition> positions_of(const ComparisonRecord& record, std::size_t strategy) {
  std::vector<RunPosition> out;
  std::size_t n = 0;
  for (const ComparedRun& run : runs_of(record, strategy, {})) {
    if (run.end != RunEnd::skipped)
      out.push_back({n / record.seeds, record.first_seed + n % record.seeds, run});
    ++n;
  }
  return out;
}

MetricValues values_of(const ComparisonRecord& record, std::size_t strategy,
                       const std::string& metric, std::optional<std::size_t> only) {
  MetricValues out;
  for (const auto& run : runs_of(record, strategy, only)) out.push_back(metric_of(run, metric));
  return out;
}

std::vector<std::int64_t> sorted_of(const MetricValues& values) {
  std::vector<std::int64_t> out;
  for (const auto& value : values) {
    if (value) out.push_back(*value);
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<std::int64_t> sorted_of(const std::vector<Paired>& differences) {
  MetricValues values;
  for (const Paired& each : differences) values.emplace_back(each.value);
  return sorted_of(values);
}

std::vector<Paired> differences_of(const MetricValues& values, const MetricValues& reference,
                                   std::size_t seeds) {
  CHECK_THAT(reference.size() == values.size());
  std::vector<Paired> out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!values[i] || !reference[i]) continue;
    out.push_back({difference(*values[i], *reference[i]), i % seeds});
  }
  return out;
}

std::string failure_of(const ComparedRun& run) {
  if (run.end != RunEnd::whole) return "has an invalid run (" + run.says + ")";
  const auto broken = algo::find(run.broken, true, &BrokenInvariant::promised);
  return broken == run.broken.end() ? "" : "violates " + broken->invariant;
}

bool Outcome::kept_its_word() const {
  return failed.empty() && promises() != Promises::broken;
}

Promises Outcome::promises() const {
  if (algo::any_of(broken, [](const auto& each) { return each.promised != 0; })) {
    return Promises::broken;
  }
  if (!failed.empty()) return Promises::unknown;
  if (promising == 0) return Promises::none;
  return checked == 0 ? Promises::unchecked : Promises::kept;
}

const MetricSummary& Outcome::of(const std::string& metric) const {
  static const MetricSummary kNone;
  const auto found = metrics.find(metric);
  return found == metrics.end() ? kNone : found->second;
}

bool Analysis::shows(const std::string& metric) const {
  return is_any_of(metric, metrics);
}

MetricSummary summarise(const MetricValues& values, const MetricValues& reference,
                        std::size_t seeds) {
  MetricSummary out;
  const std::vector<std::int64_t> sorted = sorted_of(values);
  out.n = sorted.size();
  out.never = static_cast<std::size_t>(algo::count(sorted, kNever));
  if (sorted.empty()) return out;
  out.median = nearest_rank(sorted, 50);
  out.p10 = nearest_rank(sorted, 10);
  out.p90 = nearest_rank(sorted, 90);
  out.p99 = nearest_rank(sorted, 99);
  if (reference.empty()) return out;
  std::vector<Paired> pairs = differences_of(values, reference, seeds);
  out.pairs = pairs.size();
  if (pairs.empty()) return out;
  const std::vector<std::int64_t> differences = sorted_of(pairs);
  out.all_equal = differences.front() == 0 && differences.back() == 0;
  out.difference = middle(differences);
  out.interval = median_interval(std::move(pairs));
  return out;
}

Analysis analyse(const ComparisonRecord& record) {
  CHECK_THAT(record.seeds != 0 && record.reference < record.strategies.size());
  CHECK_THAT(record.runs.size() == record.strategies.size() * record.cells() * record.seeds);
  Analysis out;
  const TreeSet<std::string> metrics = metric_names(record);
  out.metrics = worth_showing(record);
  TreeSet<std::string> shown(out.metrics.begin(), out.metrics.end());
  shown.insert(std::begin(kFrontMetrics), std::end(kFrontMetrics));
  for (const std::string& metric : main_metrics(record)) shown.insert(metric);
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    StrategySummary& strategy = out.strategies.emplace_back();
    strategy.name = record.strategies[s];
    strategy.all = outcome_of(record, s, {}, metrics);
    if (record.cells() == 1) continue;
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      strategy.cells.push_back(outcome_of(record, s, cell, shown));
    }
  }
  out.recommendations = record.recommendations;
  mark_fronts(record, out);
  add_curves(record, out);
  add_fits(record, out);
  judge_thresholds(record, out);
  compare_with_baseline(record, metrics, out);
  note_unchecked(record, out);
  const auto is_sound = [](const StrategySummary& each) { return each.all.kept_its_word(); };
  out.failed = !algo::all_of(out.strategies, is_sound) || !out.unchecked.empty() ||
               algo::any_of(record.confirmations,
                            [](auto& each) { return !failure_of(each.run).empty(); }) ||
               !algo::all_of(out.thresholds, &ThresholdSummary::held) ||
               algo::count(out.baseline, Change::worse, &BaselineSummary::change) != 0;
  return out;
}

std::string command_of(const ComparisonRecord& record, std::size_t strategy, std::size_t cell,
                       std::uint64_t seed) {
  std::string out = program_words() + " run " + shell_word(record.file);
  if (!record.flag.empty())
    out += " " + record.flag + " " + shell_word(record.strategies[strategy]);
  if (!record.flags.empty()) out += record.flags[strategy];
  const std::vector<std::string> values = record.values_of(cell);
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!record.vary[i].is_had_by(strategy)) continue;
    out += " --set " + shell_word(record.vary[i].path + "=" + values[i]);
  }
  return out + " --no-expect --seed " + std::to_string(seed);
}

}  // namespace rejoin::reports
