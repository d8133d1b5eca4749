#include "reports/comparison/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/shell_word.hpp"

namespace rejoin::reports {

namespace {

constexpr const char* kEndless = "\u221e";

// Three digits that matter, and no more than three behind the point.
std::string digits_of(double value) {
  const double size = std::abs(value);
  if (size >= 100) return grouped(static_cast<std::int64_t>(value + (value < 0 ? -0.5 : 0.5)));
  if (size < 0.0005) return value < 0 ? ">-0.001" : "<0.001";
  return fmt::format("{:.{}f}", value, size >= 10 ? 1 : size >= 1 ? 2 : 3);
}

std::string in_runs(const std::string& what, std::uint64_t runs, std::uint64_t all) {
  return fmt::format("{} ({})", what, runs == all && all > 1 ? "all runs" : counted(runs, "run"));
}

}  // namespace

std::string value_text(const std::string& metric, std::optional<std::int64_t> value) {
  // Differences of times are small more often than times are.
  constexpr std::int64_t kMillisecond = 1'000'000;
  constexpr std::int64_t kMicrosecond = 1'000;
  if (!value) return "-";
  if (*value == kNever) return "never";
  if (is_duration(metric) && *value > 0 && *value < kMillisecond) {
    return *value < kMicrosecond ? fmt::format("{}ns", *value)
                                 : fmt::format("{}us", *value / kMicrosecond);
  }
  return metric_text(metric, value);
}

std::string signed_text(const std::string& metric, std::int64_t value) {
  if (value == 0) return metric_text(metric, 0);
  const std::string sign = value < 0 ? "-" : "+";
  if (is_never(value)) return sign + kEndless;
  return sign + value_text(metric, value < 0 ? -value : value);
}

std::string interval_text(const std::string& metric, const Interval& interval) {
  return signed_text(metric, interval.low) + ".." + signed_text(metric, interval.high);
}

Unit unit_for(const std::string& metric, const std::vector<std::int64_t>& values) {
  double most = 0;
  for (const std::int64_t value : values) {
    if (!is_never(value)) most = std::max(most, std::abs(static_cast<double>(value)));
  }
  if (is_duration(metric)) {
    for (const Unit& unit : {Unit{3600e9, "h"}, Unit{60e9, "min"}}) {
      if (most >= unit.size * 10) return unit;
    }
    for (const Unit& unit : {Unit{1e9, "s"}, Unit{1e6, "ms"}, Unit{1e3, "us"}}) {
      if (most >= unit.size / 10) return unit;
    }
    return most == 0 ? Unit{1e9, "s"} : Unit{1, "ns"};
  }
  if (unit_of(metric) != MetricUnit::bytes) return {};
  constexpr double kDigits = 10'000;
  Unit unit{1, "B"};
  for (const char* const name : {"KiB", "MiB", "GiB", "TiB"}) {
    if (most < unit.size * kDigits) break;
    unit = {unit.size * 1024, name};
  }
  return unit;
}

std::string figure_text(const Unit& unit, std::optional<std::int64_t> value) {
  if (!value) return "-";
  if (*value == kNever) return "never";
  if (unit.size == 1) return grouped(*value);
  return *value == 0 ? "0" : digits_of(static_cast<double>(*value) / unit.size);
}

std::string signed_figure(const Unit& unit, std::int64_t value) {
  if (value == 0) return "0";
  if (is_never(value)) return (value < 0 ? "-" : "+") + std::string(kEndless);
  return (value > 0 ? "+" : "") + figure_text(unit, value);
}

std::string broken_promises(const Outcome& outcome) {
  std::vector<std::string> out;
  for (const auto& [end, runs] : outcome.failed) {
    out.push_back(in_runs(upper_case(to_name(end)), runs, outcome.runs));
  }
  for (const BrokenSummary& each : outcome.broken) {
    if (each.promised != 0) out.push_back(in_runs(each.invariant, each.promised, outcome.runs));
  }
  return join(out);
}

std::string_view to_name(Promises promises) {
  switch (promises) {
    case Promises::none:
      return "none";
    case Promises::unchecked:
      return "unchecked";
    case Promises::kept:
      return "kept";
    case Promises::broken:
      return "broken";
    case Promises::unknown:
      return "unknown";
  }
  return {};
}

std::string broken_besides(const Outcome& outcome) {
  std::vector<std::string> out;
  for (const BrokenSummary& each : outcome.broken) {
    const std::uint64_t runs = each.runs - each.promised;
    if (runs != 0) out.push_back(in_runs(each.invariant, runs, outcome.runs));
  }
  return join(out);
}

std::string cell_words(const ComparisonRecord& record, std::size_t cell) {
  if (record.vary.size() != 1) return record.name_of(cell);
  return record.vary.front().values[cell];
}

std::string name_in_cell(const ComparisonRecord& record, const std::string& strategy,
                         std::size_t cell) {
  return record.cells() == 1 ? strategy : strategy + " (" + cell_words(record, cell) + ")";
}

std::vector<OutcomeRow> rows_of(const ComparisonRecord& record, const Analysis& analysis) {
  std::vector<OutcomeRow> out;
  for (const StrategySummary& strategy : analysis.strategies) {
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      out.push_back({&strategy, &strategy.in(cell), cell, cell_words(record, cell)});
    }
  }
  return out;
}

std::vector<std::string> convergence_warnings(const Analysis& analysis) {
  std::vector<std::string> out;
  for (const StrategySummary& strategy : analysis.strategies) {
    const MetricSummary& converged = strategy.all.of("converged_after_ns");
    if (converged.never == 0) continue;
    out.push_back(fmt::format(
        "{} never converged in {} of {}: copies were still stale at the end, so its staleness "
        "depends on the length of the run.",
        strategy.name, grouped(std::uint64_t{converged.never}), counted(converged.n, "run")));
    if (strategy.all.of("hints_stored").median > 0 &&
        strategy.all.of("members_removed").median > 0) {
      out.back() += " Hints repair neither a removed node nor a lost disk.";
    }
  }
  return out;
}

std::vector<std::string> skipped_thresholds(const Analysis& analysis) {
  return texts_of(analysis.idle_thresholds, [](const std::string& idle) {
    return "Threshold not checked: " + idle + " was not compared.";
  });
}

std::vector<std::string> baseline_gaps(const Analysis& analysis) {
  std::vector<std::string> out;
  for (const std::string& name : analysis.baseline_lacks) {
    out.push_back("The baseline has no runs of " + name + ".");
  }
  out.insert(out.end(), analysis.baseline_notes.begin(), analysis.baseline_notes.end());
  return out;
}

std::string baseline_tally(const Analysis& analysis) {
  TreeMap<Change, std::uint64_t> counts;
  std::uint64_t hidden = 0;
  for (const BaselineSummary& each : analysis.baseline) {
    ++(each.change == Change::same || analysis.shows(each.metric) ? counts[each.change] : hidden);
  }
  std::string out = fmt::format("{} of {} unchanged", grouped(counts[Change::same]),
                                counted(analysis.baseline.size(), "measurement"));
  for (const auto& [change, count] : counts) {
    if (change != Change::same) out += fmt::format(", {} {}", count, change_cell(change).text);
  }
  if (hidden == 0) return out + ".";
  return out + fmt::format(", {} changed but not checked (select them with --metrics).", hidden);
}

std::string fit_caveats(const Fit& fit) {
  constexpr double kPoorFit = 1.3;
  std::string out = fit.left_out == 0 ? "" : counted(fit.left_out, "zero") + " ignored";
  if (fit.off >= kPoorFit)
    append_item(out, fmt::format("not a power law: off by {:.1f}x", fit.off), "; ");
  return out;
}

std::string threshold_text(const Threshold& threshold) {
  std::string out = fmt::format("{} of {}", to_name(threshold.of), metric_words(threshold.metric));
  if (threshold.at_least) out += " at least " + value_text(threshold.metric, threshold.at_least);
  if (threshold.at_least && threshold.at_most) out += " and";
  if (threshold.at_most) out += " at most " + value_text(threshold.metric, threshold.at_most);
  return out;
}

std::string_view to_name(Change change) {
  switch (change) {
    case Change::same:
      return "same";
    case Change::better:
      return "better";
    case Change::worse:
      return "worse";
    case Change::inconclusive:
      return "inconclusive";
    case Change::slight:
      return "slight";
    case Change::different:
      return "different";
  }
  return {};
}

Cell change_cell(Change change) {
  if (change == Change::worse) return {"WORSE", Paint::bad};
  if (change == Change::slight) return {"within 1%", Paint::dim};
  if (change == Change::inconclusive) return {"inconclusive", Paint::warn};
  return {std::string(to_name(change)), change == Change::better ? Paint::good : Paint::strong};
}

namespace {

std::string_view what_ended(RunEnd end) {
  switch (end) {
    case RunEnd::whole:
    case RunEnd::skipped:
      break;
    case RunEnd::cut_short:
      return "did not play the whole scenario";
    case RunEnd::unbounded:
      return "reached the bound on events or virtual time";
    case RunEnd::unknown:
      return "left a check undecided";
    case RunEnd::died:
      return "did not end";
    case RunEnd::vacuous:
      return "proved nothing";
  }
  return {};
}

}  // namespace

std::vector<FailureReason> reasons_of(const ComparisonRecord& record, const Analysis& analysis) {
  using enum FailureReason::Kind;
  std::vector<FailureReason> out;
  for (std::size_t s = 0; s < analysis.strategies.size(); ++s) {
    const std::string& name = record.strategies[s];
    const Outcome& all = analysis.strategies[s].all;
    for (const auto& [end, runs] : all.failed) {
      const RunPosition first = first_ending(record, s, end);
      const std::string with = record.cells() > 1 ? " with " + record.name_of(first.cell) : "";
      out.push_back({invalid_runs, fmt::format("{} of {} under {} {}: seed {}{}: {}", grouped(runs),
                                               counted(all.runs, "run"), name, what_ended(end),
                                               first.seed, with, first.run.says)});
    }
    for (const BrokenSummary& each : all.broken) {
      if (each.promised == 0) continue;
      const std::string runs = counted(each.promised, "run");
      const std::string& what = each.invariant;
      out.push_back({violation, fmt::format("{} violated {} in {}", name, what, runs),
                     fmt::format("{} broke {} in {}", name, what, runs)});
      if (compares_systems(record)) continue;
      out.back().text += ", although it guarantees it";
      out.back().in_json = fmt::format("{} promises {} and broke it in {}", name, what, runs);
    }
  }
  for (const Confirmation& each : record.confirmations) {
    const std::string failure = failure_of(each.run);
    if (failure.empty()) continue;
    out.push_back({each.run.end == RunEnd::whole ? violation : invalid_runs,
                   fmt::format("{} {} at full size, seed {}",
                               name_in_cell(record, record.strategies[each.strategy], each.cell),
                               failure, record.first_seed)});
  }
  for (const std::string& each : analysis.unchecked) out.push_back({invalid_runs, each});
  for (const ThresholdSummary& each : analysis.thresholds) {
    if (each.held) continue;
    const std::string who =
        each.strategy + (record.cells() > 1 ? ", " + cell_words(record, each.cell) : "");
    const std::string limit = threshold_text(*each.threshold);
    const std::string actual = value_text(each.threshold->metric, each.actual);
    out.push_back({threshold,
                   fmt::format("{} missed a threshold: {} (actual: {})",
                               name_in_cell(record, each.strategy, each.cell), limit, actual),
                   fmt::format("{}: {} is {}", who, limit, actual)});
  }
  for (const BaselineSummary& each : analysis.baseline) {
    if (each.change != Change::worse) continue;
    const bool in_most = each.difference.value_or(0) != 0;
    const std::string where =
        in_most ? "by median"
                : "in the " + counted(each.signs.less + each.signs.more, "seed") + " that changed";
    out.push_back(
        {regression,
         fmt::format("{} is worse than the baseline in {}: {} {}",
                     name_in_cell(record, each.strategy, each.cell), metric_words(each.metric),
                     signed_text(each.metric, in_most ? *each.difference : each.by), where)});
  }
  return out;
}

RunPosition first_ending(const ComparisonRecord& record, std::size_t strategy, RunEnd end) {
  const std::vector<RunPosition> runs = positions_of(record, strategy);
  return *algo::find(runs, end, [](const RunPosition& each) { return each.run.end; });
}

std::string verdict_of(const ComparisonRecord& record, const Analysis& analysis) {
  if (!analysis.failed) return record.stopped.empty() ? "pass" : "interrupted";
  const auto reasons_like = [&](RunEnd end) {
    std::size_t out = 0;
    for (const auto& each : analysis.strategies) out += each.all.failed.count(end);
    for (const Confirmation& each : record.confirmations) out += each.run.end == end ? 1U : 0U;
    return out;
  };
  const std::size_t undecided = reasons_like(RunEnd::unknown);
  const std::size_t gaps = undecided + reasons_like(RunEnd::vacuous) + analysis.unchecked.size();
  if (gaps == 0 || gaps != reasons_of(record, analysis).size()) return "fail";
  return undecided != 0 ? "unknown" : "vacuous";
}

std::string stopped_text(const ComparisonRecord& record) {
  return fmt::format("Stopped after {} of {}: {}.", grouped(record.seeds),
                     counted(record.seeds_asked, "seed"), record.stopped);
}

std::string headline_of(const ComparisonRecord& record, const Analysis& analysis) {
  const std::size_t count = record.strategies.size();
  std::string out =
      fmt::format("{} {}: ", upper_case(verdict_of(record, analysis)), record.scenario);
  out += count == 1 || compares_systems(record) ? counted(count, record.subject)
                                                : fmt::format("{} strategies", count);
  const bool has_only_incidents = record.cells() == record.recommendations.incidents.size();
  if (record.cells() > 1)
    out += " in " + counted(record.cells(), has_only_incidents ? "incident" : "configuration");
  if (record.scale > 1) out += fmt::format(", estimated at 1/{} scale", record.scale);
  if (record.is_raced && record.seeds > 1) return out + ", up to " + counted(record.seeds, "seed");
  if (record.seeds == 1) return out + fmt::format(", seed {}", record.first_seed);
  return out + fmt::format(", {} seeds ({}..{})", grouped(record.seeds), record.first_seed,
                           record.first_seed + record.seeds - 1);
}

std::string compare_command(const ComparisonRecord& record) {
  std::string out = program_words() + " compare " + shell_word(record.file);
  if (!record.flag.empty())
    out += " " + record.flag + " " + shell_word(join(record.strategies, ","));
  for (const VariedPath& each : record.vary) {
    if (each.is_from_file) continue;
    out += " --vary " + shell_word(each.path + "=" + join(each.values, ","));
  }
  out += record.all_flags;
  if (!record.metrics.empty()) out += " --metrics " + join(record.metrics, ",");
  if (record.reference != 0) {
    out += " --reference " + shell_word(record.strategies[record.reference]);
  }
  if (record.is_raced) return out;
  return out +
         fmt::format(" --seeds {}..{}", record.first_seed, record.first_seed + record.seeds - 1);
}

}  // namespace rejoin::reports
