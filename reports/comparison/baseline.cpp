// What has changed since a comparison that was kept.
#include <cstdlib>
#include <string>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

// Pairs the runs of the same seed that both have the metric. `before` starts at the baseline's
// first seed.
BaselineSummary against(const ComparisonRecord& record, std::size_t strategy,
                        const ComparedRun* before, const std::string& metric, std::size_t cell) {
  const ComparisonBaseline& baseline = *record.baseline;
  MetricValues now;
  MetricValues then;
  for (std::uint64_t i = 0; i < record.seeds; ++i) {
    const std::uint64_t seed = record.first_seed + i;
    if (seed < baseline.first_seed || seed - baseline.first_seed >= baseline.seeds) continue;
    const ComparedRun& run = record.run(strategy, cell, i);
    const ComparedRun& other = before[seed - baseline.first_seed];
    if (!metric_of(run, metric) || !metric_of(other, metric)) continue;

    now.push_back(metric_of(run, metric));
    then.push_back(metric_of(other, metric));
  }
  BaselineSummary out{.strategy = record.strategies[strategy], .metric = metric, .cell = cell};
  if (now.empty()) return out;
  const std::size_t seeds = now.size();
  const MetricSummary found = summarise(now, then, seeds);
  out.before = summarise(then, {}, seeds).median;
  out.after = found.median;
  out.pairs = found.pairs;
  out.difference = found.difference;
  out.interval = found.interval;
  const std::vector<Paired> differences = differences_of(now, then, seeds);
  out.signs = signs_of(differences);
  std::vector<std::int64_t> changed = sorted_of(differences);
  std::erase(changed, 0);
  if (!changed.empty()) out.by = nearest_rank(changed, 50);
  out.change = found.all_equal ? Change::same : Change::different;
  return out;
}

// Less than 1% of what it was, where it has changed.
bool is_slight(const BaselineSummary& each) {
  constexpr std::int64_t kPart = 100;
  if (!each.before || *each.before == kNever || std::abs(each.by) == kNever) return false;
  return std::abs(each.by) < (*each.before + kPart - 1) / kPart;
}

Change change_of(const BaselineSummary& each) {
  if (is_slight(each)) return Change::slight;
  const bool more = each.signs.more > each.signs.less;
  const Better better = better_of(each.metric);
  if (better == Better::neither) return Change::different;
  return more == (better == Better::more) ? Change::better : Change::worse;
}

// Holm 1979: the least likely first, each against 5% shared among those that are left; from the
// first that chance may have made, nothing more is told. What is the same to the last bit is no
// question.
void judge(Analysis& analysis) {
  constexpr double kDoubt = 0.05;
  std::vector<BaselineSummary*> judged;
  for (BaselineSummary& each : analysis.baseline) {
    if (analysis.shows(each.metric) && each.change != Change::same) judged.push_back(&each);
  }
  algo::stable_sort(judged, {}, [](const auto* each) { return chance_of(each->signs); });
  std::size_t left = judged.size();
  bool told = true;
  for (BaselineSummary* const each : judged) {
    told = told && chance_of(each->signs) * static_cast<double>(left--) <= kDoubt;
    each->change = told ? change_of(*each) : Change::inconclusive;
  }
}

void note_gaps(const ComparisonRecord& record, const TreeSet<std::string>& metrics,
               Analysis& analysis) {
  const ComparisonBaseline& baseline = *record.baseline;
  std::vector<std::string>& notes = analysis.baseline_notes;
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    const std::string name = record.name_of(cell);
    if (algo::find(baseline.cells, name) != baseline.cells.end()) continue;
    notes.push_back("The baseline has no runs with " + name + ".");
  }
  for (const std::string& metric : metrics) {
    const auto has = [&metric](const ComparedRun& run) { return run.metrics.contains(metric); };
    if (algo::any_of(baseline.runs, has)) continue;
    notes.push_back("The baseline does not have the metric " + metric + ".");
  }
  const std::vector<std::string>& corrected = baseline.outdated_metrics;
  if (baseline.simulation_version == kSimulationVersion && corrected.empty()) return;
  notes.push_back(
      "The baseline is of simulation version " + std::to_string(baseline.simulation_version) +
      ", and this is version " + std::to_string(kSimulationVersion) +
      ", so a difference may come from rejoin itself. " +
      (corrected.empty()
           ? ""
           : "It measured " + join_words(corrected) + " differently, so that is not compared. ") +
      "Save the baseline again.");
}

}  // namespace

void compare_with_baseline(const ComparisonRecord& record, const TreeSet<std::string>& metrics,
                           Analysis& analysis) {
  if (!record.baseline) return;
  const ComparisonBaseline& baseline = *record.baseline;
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    const auto at = algo::find(baseline.strategies, normal_name(record.strategies[s]), normal_name);
    if (at == baseline.strategies.end()) {
      analysis.baseline_lacks.push_back(record.strategies[s]);
      continue;
    }
    for (const std::string& metric : metrics) {
      if (algo::count(baseline.outdated_metrics, metric) != 0) continue;
      for (std::size_t cell = 0; cell < record.cells(); ++cell) {
        const auto same = algo::find(baseline.cells, record.name_of(cell));
        if (same == baseline.cells.end()) continue;
        const auto row = (at - baseline.strategies.begin()) * std::ssize(baseline.cells) +
                         (same - baseline.cells.begin());
        const ComparedRun* before =
            baseline.runs.data() + row * static_cast<std::int64_t>(baseline.seeds);
        const BaselineSummary figure = against(record, s, before, metric, cell);
        if (figure.pairs != 0) analysis.baseline.push_back(figure);
      }
    }
  }
  note_gaps(record, metrics, analysis);
  judge(analysis);
}

}  // namespace rejoin::reports
