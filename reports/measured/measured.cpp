#include "reports/measured/measured.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "reports/measured/predictions.hpp"
#include "reports/measured/statistics.hpp"
#include "reports/run/measured_table.hpp"

namespace rejoin::reports {

namespace measured {

namespace {

using Target = Measurement::Target;
using Unit = Measurement::Unit;

// Without a mean among its expectations, a prediction would have no row.
std::vector<Target> targets_of(const Measurement& measurement) {
  std::vector<Target> out = measurement.targets;
  const Target mean{.statistic = measurement.unit == Unit::share ? "share" : "mean"};
  const bool has_mean = algo::any_of(out, [](const Target& each) { return !each.quantile; });
  if (out.empty() && measurement.unit != Unit::share) {
    return {
        mean, {.statistic = "p50", .quantile = 500'000}, {.statistic = "p99", .quantile = 990'000}};
  }
  if (out.empty() || (measurement.prediction && !has_mean)) out.insert(out.begin(), mean);
  return out;
}

// `sorted` is not empty.
void estimate(const std::vector<std::int64_t>& sorted, MeasuredRow& row) {
  const auto is_outcome = [](std::int64_t each) { return each == 0 || each == kSampleOne; };
  Estimate found;
  if (row.target.quantile) {
    found = quantile_estimate(sorted, *row.target.quantile);
  } else if (row.unit == Unit::share && algo::all_of(sorted, is_outcome)) {
    found = share_estimate(static_cast<std::size_t>(algo::count(sorted, kSampleOne)), sorted.size(),
                           kSampleOne);
  } else {
    found = mean_estimate(sorted);
  }
  row.value = found.value;
  row.interval = found.interval;
}

std::string miss_of(const MeasuredRow& row) {
  const Target& target = row.target;
  // The bounds come from decimal fractions, which doubles hold only approximately.
  const double slack = 1e-12 * std::abs(row.value.value_or(0));
  const bool is_low = target.at_least && row.value.value_or(0) + slack < *target.at_least;
  const bool is_high = target.at_most && row.value.value_or(0) - slack > *target.at_most;
  if (!is_low && !is_high) return {};
  return fmt::format("{} {} is {}, but {}{} was expected", row.name, target.statistic,
                     measured_text(row.value, row.unit), wanted_text(target, row.unit),
                     target.value ? " within " + target.tolerance : "");
}

void add_rows(const Measurement& measurement, std::size_t index,
              const std::vector<RunRecord>& trials, MeasuredTable& table) {
  std::vector<std::int64_t> samples;
  std::vector<std::uint64_t> without;  // seeds
  for (const RunRecord& trial : trials) {
    const std::vector<std::int64_t>& own = trial.samples.at(index);
    if (own.empty()) without.push_back(trial.seed);
    samples.insert(samples.end(), own.begin(), own.end());
  }
  std::ranges::sort(samples);
  std::string gap;
  if (!without.empty()) {
    const bool has_interval = measurement.from || measurement.to;
    gap = fmt::format(
        "{} has no value in {} of {} (first: seed {}){}", measurement.name, grouped(without.size()),
        counted(trials.size(), "trial"), without.front(),
        has_interval ? "; if the run ended too early, add a step that waits for the event" : "");
    // Otherwise the gap misses every expectation.
    const auto is_expected = [](const Target& each) { return each.at_least || each.at_most; };
    if (algo::none_of(measurement.targets, is_expected)) table.warnings.push_back(gap);
  }
  for (const Target& target : targets_of(measurement)) {
    MeasuredRow row{.name = measurement.name,
                    .unit = measurement.unit,
                    .target = target,
                    .samples = samples.size()};
    if (!samples.empty()) estimate(samples, row);
    if (target.at_least || target.at_most) row.miss = gap.empty() ? miss_of(row) : gap;
    table.rows.push_back(std::move(row));
  }
}

// A statistic of many runs has no single cause, so this names the runs to look at.
std::string extremes_of(std::size_t measurement, const std::vector<RunRecord>& trials) {
  std::vector<std::pair<std::int64_t, std::uint64_t>> all;
  for (const RunRecord& trial : trials) {
    if (measurement >= trial.samples.size()) continue;
    for (const std::int64_t value : trial.samples[measurement]) all.emplace_back(value, trial.seed);
  }
  if (all.empty()) return "the event that it measures did not occur in any trial";
  const auto [low, high] = std::ranges::minmax(all);
  return "the lowest sample is from seed " + std::to_string(low.second) +
         ", and the highest from seed " + std::to_string(high.second) +
         ". A run of one seed, with `--set trials=1`, names the faults that cause its result";
}

}  // namespace

}  // namespace measured

void add_measured(const Measurements& measurements, const Schedule& schedule, bool expectations,
                  std::vector<RunRecord>& trials) {
  if (measurements.all.empty() || trials.empty()) return;
  MeasuredTable table{.scenario = trials.front().scenario,
                      .source = measurements.source,
                      .fitted = measurements.fitted};
  for (std::size_t i = 0; i < measurements.all.size(); ++i) {
    Measurement measurement = measurements.all[i];
    if (!expectations) {
      for (Measurement::Target& target : measurement.targets) {
        target = {.statistic = target.statistic, .quantile = target.quantile};
      }
    }
    const std::size_t first = table.rows.size();
    measured::add_rows(measurement, i, trials, table);
    for (std::size_t row = first; trials.size() > 1 && row < table.rows.size(); ++row) {
      if (!table.rows[row].miss.empty()) table.rows[row].cause = measured::extremes_of(i, trials);
    }
    if (!measurement.prediction) continue;
    const auto predicted = predict(*measurement.prediction, measurement.unit, schedule);
    if (!predicted)
      table.warnings.push_back(measurement.name + " has no prediction: " + predicted.error());
    for (std::size_t row = first; predicted && row < table.rows.size(); ++row) {
      if (!table.rows[row].target.quantile) table.rows[row].predicted = *predicted;
    }
  }
  RunRecord& record = trials.front();
  record.measured = std::make_shared<const MeasuredTable>(std::move(table));
  const std::vector<std::string> misses = measured_misses(trials);
  if (trials.size() > 1 || misses.empty()) return;
  for (const std::string& miss : misses) {
    const MeasuredRow& row = *algo::find(record.measured->rows, miss, &MeasuredRow::miss);
    const Measurement& its = *algo::find(measurements.all, row.name, &Measurement::name);
    Diagnosis missed{"measurement", miss};
    missed.fields["cause"] = row.name + (row.samples == 0 ? "" : "." + row.target.statistic);
    if (its.kind == Measurement::Kind::fresh_reads && row.value < row.target.at_least)
      missed.fields["excess"] = "stale_reads";
    if (row.target.at_most && row.value > row.target.at_most) {
      if (its.kind == Measurement::Kind::metric) missed.fields["excess"] = its.subject;
      if (its.kind == Measurement::Kind::latency)
        missed.fields["excess"] = "latency of " + its.subject;
    }
    record.add_unmet(missed);
  }
  if (record.verdict == Verdict::fail || record.verdict == Verdict::unbounded) return;
  record.decide(Verdict::fail, {"measurement", misses.front()});
}

}  // namespace rejoin::reports
