#include "reports/comparison/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "reports/metric.hpp"
#include "reports/shell_word.hpp"

namespace rejoin::reports {

namespace {

constexpr const char* kEndless = "\u221e";

// Three digits that matter, and no more than three behind the point.
std::string digits_of(double value) {
  const double size = value < 0 ? -value : value;
  if (size >= 100) return grouped(static_cast<std::int64_t>(value + (value < 0 ? -0.5 : 0.5)));
  if (size < 0.0005) return value < 0 ? ">-0.001" : "<0.001";
  return fmt::format("{:.{}f}", value, size >= 10 ? 1 : size >= 1 ? 2 : 3);
}

}  // namespace

std::string value_text(const std::string& metric, std::optional<std::int64_t> value) {
  // Differences of times are small more often than times are.
  constexpr std::int64_t kMillisecond = 1'000'000;
  constexpr std::int64_t kMicrosecond = 1'000;
  if (!value) return "-";
  if (*value == kNever) return "never";
  if (metric.ends_with("_ns") && *value > 0 && *value < kMillisecond) {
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
  if (metric.ends_with("_ns")) {
    for (const Unit& unit : {Unit{1e9, "s"}, Unit{1e6, "ms"}, Unit{1e3, "us"}}) {
      if (most >= unit.size / 10) return unit;
    }
    return most == 0 ? Unit{1e9, "s"} : Unit{1, "ns"};
  }
  if (!metric.ends_with("bytes")) return {};
  constexpr double kDigits = 100'000;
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

namespace {

std::string in_runs(const std::string& what, std::uint64_t runs, std::uint64_t all) {
  return what + (runs == all && all > 1 ? " always" : " x" + grouped(runs));
}

std::string with_commas(const std::vector<std::string>& parts) {
  std::string out;
  for (const std::string& each : parts) out += (out.empty() ? "" : ", ") + each;
  return out;
}

}  // namespace

std::string broken_promises(const Outcome& outcome) {
  std::vector<std::string> out;
  for (const auto& [end, runs] : outcome.failed) {
    std::string name(to_name(end));
    std::transform(name.begin(), name.end(), name.begin(),
                   [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
    out.push_back(in_runs(name, runs, outcome.runs));
  }
  for (const BrokenSummary& each : outcome.broken) {
    if (each.promised != 0) out.push_back(in_runs(each.invariant, each.promised, outcome.runs));
  }
  return with_commas(out);
}

Cell promises_cell(const ComparisonRecord& record, const Outcome& outcome) {
  const bool systems = record.subject == "system";
  switch (outcome.promises()) {
    case Promises::none:
      return {systems ? "none" : "none made", Paint::dim};
    case Promises::unchecked:
      return {"not checked", Paint::warn};
    case Promises::kept:
      return {systems ? "held" : "kept", Paint::good};
    case Promises::broken:
    case Promises::unknown:
      break;
  }
  return {broken_promises(outcome), Paint::bad};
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
  return with_commas(out);
}

Cell judgement(const MetricSummary& summary, std::uint64_t seeds) {
  if (!summary.difference) return {"", Paint::plain};
  if (summary.same()) return {"same", Paint::dim};
  if (!summary.interval) return {"too few seeds", Paint::dim};
  if (summary.inconclusive()) {
    return {fmt::format("inconclusive at {}", counted(seeds, "seed")), Paint::warn};
  }
  return {summary.interval->low > 0 ? "more" : "less", Paint::strong};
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
      out.push_back(
          {&strategy, &strategy.in(cell), record.cells() == 1 ? "" : cell_words(record, cell)});
    }
  }
  return out;
}

std::string cell_title(const ComparisonRecord& record) {
  if (record.cells() == 1) return "";
  return record.vary.size() == 1 ? record.vary.front().path : "cell";
}

std::string endless_words(const StrategySummary& strategy) {
  const auto& metrics = strategy.all.metrics;
  const auto median = [&metrics](const char* metric) {
    const auto found = metrics.find(metric);
    return found == metrics.end() ? 0 : found->second.median.value_or(0);
  };
  const auto converged = metrics.find("converged_after_ns");
  if (converged == metrics.end() || converged->second.never == 0) return {};
  std::string out = fmt::format(
      "{} never converged in {} of {}: copies stayed stale to the end of the run, and would have "
      "in a longer one.",
      strategy.name, grouped(std::uint64_t{converged->second.never}),
      counted(converged->second.n, "run"));
  // By what hinted-handoff says of itself.
  if (median("hints_stored") != 0 && median("members_removed") != 0) {
    out +=
        " No hints are kept for a removed node: what it misses from then on takes another kind of "
        "repair.";
  }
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
  switch (change) {
    case Change::same:
      return {"same", Paint::dim};
    case Change::better:
      return {"better", Paint::good};
    case Change::worse:
      return {"WORSE", Paint::bad};
    case Change::inconclusive:
      return {"inconclusive", Paint::warn};
    case Change::slight:
      return {"by less than 1%", Paint::dim};
    case Change::different:
      return {"different", Paint::strong};
  }
  return {};
}

namespace {

// What the first run that ended so said.
std::string first_to(const ComparisonRecord& record, std::size_t strategy, RunEnd end) {
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    for (std::uint64_t i = 0; i < record.seeds; ++i) {
      const ComparedRun& run = record.run(strategy, cell, i);
      if (run.end != end) continue;
      const std::string where = record.cells() > 1 ? " with " + record.name_of(cell) : "";
      return fmt::format("seed {}{}: {}", record.first_seed + i, where, run.says);
    }
  }
  return {};
}

std::string_view what_ended(RunEnd end) {
  switch (end) {
    case RunEnd::whole:
      break;
    case RunEnd::cut_short:
      return "did not play the whole scenario";
    case RunEnd::unbounded:
      return "reached the bound on events or virtual time";
    case RunEnd::died:
      return "did not end";
    case RunEnd::vacuous:
      return "served no write or no read";
  }
  return {};
}

}  // namespace

std::vector<std::string> reasons_of(const ComparisonRecord& record, const Analysis& analysis) {
  std::vector<std::string> out;
  for (std::size_t s = 0; s < analysis.strategies.size(); ++s) {
    const StrategySummary& strategy = analysis.strategies[s];
    for (const auto& [end, runs] : strategy.all.failed) {
      out.push_back(fmt::format("{} of {} under {} {}: {}", grouped(runs),
                                counted(strategy.all.runs, "run"), strategy.name, what_ended(end),
                                first_to(record, s, end)));
    }
    for (const BrokenSummary& each : strategy.all.broken) {
      if (each.promised == 0) continue;
      const std::string runs = counted(each.promised, "run");
      const bool is_system = record.subject == "system";
      out.push_back(is_system
                        ? fmt::format("{} broke {} in {}", strategy.name, each.invariant, runs)
                        : fmt::format("{} promises {} and broke it in {}", strategy.name,
                                      each.invariant, runs));
    }
  }
  for (const ThresholdSummary& each : analysis.thresholds) {
    if (each.held) continue;
    const std::string where = record.cells() > 1 ? ", " + cell_words(record, each.cell) : "";
    out.push_back(fmt::format("{}{}: {} is {}", each.strategy, where,
                              threshold_text(*each.threshold),
                              value_text(each.threshold->metric, each.actual)));
  }
  for (const BaselineSummary& each : analysis.baseline) {
    if (each.change != Change::worse) continue;
    const bool in_most = each.difference.value_or(0) != 0;
    const std::string where =
        in_most ? "by median"
                : "in the " + counted(each.signs.less + each.signs.more, "seed") + " that changed";
    out.push_back(
        fmt::format("{} is worse than the baseline in {}: {} {}",
                    name_in_cell(record, each.strategy, each.cell), metric_words(each.metric),
                    signed_text(each.metric, in_most ? *each.difference : each.by), where));
  }
  return out;
}

std::string compare_command(const ComparisonRecord& record) {
  std::string names;
  for (const std::string& name : record.strategies) names += (names.empty() ? "" : ",") + name;
  std::string out = program_words() + " compare " + shell_word(record.file);
  if (!record.flag.empty()) out += " " + record.flag + " " + shell_word(names);
  for (const VariedPath& each : record.vary) {
    std::string values;
    for (const std::string& value : each.values) values += (values.empty() ? "" : ",") + value;
    out += " --vary " + shell_word(each.path + "=" + values);
  }
  out += record.all_flags;
  if (record.reference != 0) {
    out += " --reference " + shell_word(record.strategies[record.reference]);
  }
  return out +
         fmt::format(" --seeds {}..{}", record.first_seed, record.first_seed + record.seeds - 1);
}

}  // namespace rejoin::reports
