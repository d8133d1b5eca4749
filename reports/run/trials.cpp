// The text report of several seeds of one scenario.
#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/metric.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/run/report.hpp"
#include "reports/run/sections.hpp"
#include "reports/scope.hpp"

namespace rejoin::reports {

namespace {

using Seeds = std::vector<std::string>;

void put_verdicts(Page& page, const std::vector<const RunRecord*>& trials) {
  TreeMap<Verdict, Seeds> seeds;
  for (const RunRecord* trial : trials)
    seeds[trial->verdict].push_back(std::to_string(trial->seed));
  Table table{{{"verdict"}, {"trials", Align::right}, {"seeds"}}};
  for (const auto& [verdict, which] : seeds) {
    Cell name = verdict_cell(verdict);
    name.text = to_name(verdict);
    table.rows.push_back({name, {grouped(which.size())}, {name_ranges(which)}});
  }
  page.section("Verdicts");
  page.table(table);
}

void put_violations(Page& page, const std::vector<const RunRecord*>& trials) {
  struct Found {
    std::uint64_t count = 0;
    Seeds seeds;
  };
  TreeMap<std::pair<bool, std::string>, Found> found;
  for (const RunRecord* trial : trials) {
    for (const Violation& violation : trial->violations) {
      Found& entry = found[{violation.expected, violation.invariant}];
      entry.count += violation_count(violation);
      const std::string seed = std::to_string(trial->seed);
      if (entry.seeds.empty() || entry.seeds.back() != seed) entry.seeds.push_back(seed);
    }
  }
  if (found.empty()) return;
  Table table{{{"invariant"},
               {"violations", Align::right},
               {"expected"},
               {"trials", Align::right},
               {"seeds"}}};
  for (const auto& [which, entry] : found) {
    table.rows.push_back({{which.second, which.first ? Paint::warn : Paint::bad},
                          {grouped(entry.count)},
                          {which.first ? "yes" : "no"},
                          {grouped(entry.seeds.size())},
                          {name_ranges(entry.seeds)}});
  }
  page.section("Violations");
  page.table(table);
}

// Lines that trials have in common are shown once, with their seeds.
void put_lines(Page& page, std::string_view title, const std::vector<const RunRecord*>& trials,
               std::vector<Diagnosis> (RunRecord::*diagnoses)() const, Paint paint) {
  TreeMap<std::string, Seeds> seeds;
  for (const RunRecord* trial : trials) {
    for (const Diagnosis& each : (trial->*diagnoses)())
      seeds[each.says].push_back(std::to_string(trial->seed));
  }
  if (seeds.empty()) return;
  page.section(title);
  for (const auto& [line, which] : seeds) {
    page.paragraph(fmt::format("- {} (in {} of {})", line, grouped(which.size()),
                               counted(trials.size(), "trial")),
                   2, 4, paint);
    page.paragraph("seeds " + name_ranges(which), 4, 4, Paint::dim);
  }
}

std::string rounded(const std::string& name, double mean) {
  if (unit_of(name) == MetricUnit::number) return fmt::format("{:.2f}", mean);
  return metric_text(name, static_cast<std::int64_t>(mean));
}

void put_metrics(Page& page, const std::vector<RunRecord>& trials) {
  const TreeMap<std::string, Spread> all = spreads(trials);
  if (all.empty()) return;
  Table table{{{"metric"},
               {"trials", Align::right},
               {"mean", Align::right},
               {"p50", Align::right},
               {"p99", Align::right},
               {"max", Align::right}}};
  for (const auto& [name, spread] : all) {
    std::vector<Cell> cells = {{name}, {grouped(spread.count)}};
    if (spread.count == 0) {
      cells.resize(table.columns.size(), Cell{metric_text(name, std::nullopt), Paint::dim});
    } else {
      cells.push_back({rounded(name, spread.mean)});
      for (const std::int64_t value : {spread.p50, spread.p99, spread.max}) {
        cells.push_back({metric_text(name, value)});
      }
    }
    table.rows.push_back(std::move(cells));
  }
  page.section("Metrics");
  page.table(table);
  page.paragraph("The column `trials` counts the trials in which the metric has a value.", 2, 2,
                 Paint::dim);
}

}  // namespace

Cell verdict_line(const std::vector<RunRecord>& trials, std::string_view remark) {
  CHECK_THAT(!trials.empty());
  if (trials.size() == 1) return verdict_line(trials.front(), remark);
  const std::vector<const RunRecord*> ordered = in_seed_order(trials);
  const std::int64_t passed = algo::count(trials, Verdict::pass, &RunRecord::verdict);
  Cell out = verdict_cell(worst_verdict(trials));
  if (const auto misses = measured_misses(trials);
      !misses.empty() && passed == std::ssize(trials)) {
    out.text +=
        fmt::format(" {}, seeds {}..{}{}: {}{}", trials.front().scenario, ordered.front()->seed,
                    ordered.back()->seed, remark, misses.front(),
                    misses.size() == 1 ? "" : fmt::format(" (and {} more)", misses.size() - 1));
    return out;
  }
  out.text += fmt::format(" {}, seeds {}..{}{}: {} of {} as expected", trials.front().scenario,
                          ordered.front()->seed, ordered.back()->seed, remark, grouped(passed),
                          counted(trials.size(), "trial"));
  return out;
}

std::string digest_line(const std::vector<RunRecord>& trials) {
  return (trials.size() == 1 ? "digest " : "digest of the digests ") + to_hex(digest_of(trials));
}

std::string trial_command(const RunRecord& trial, const TextOptions& options) {
  return command_of(trial, options, options.sync_flag) +
         fmt::format(" --seed {} --set trials=1", trial.seed);
}

std::string text_verdict(const std::vector<RunRecord>& trials, const TextOptions& options) {
  Page page(options.width, options.colour);
  const Cell verdict = verdict_line(trials);
  page.paragraph(verdict.text, 0, 2, verdict.paint);
  return page.take();
}

std::string text_report(const std::vector<RunRecord>& trials, const TextOptions& options) {
  CHECK_THAT(!trials.empty());
  if (trials.size() == 1) return text_report(trials.front(), options);
  const std::vector<const RunRecord*> ordered = in_seed_order(trials);
  const Cell verdict = verdict_line(trials);
  Page page(options.width, options.colour);
  page.paragraph(verdict.text, 0, 2, verdict.paint);
  if (!trials.front().about.empty()) page.paragraph(trials.front().about);
  if (const MeasuredTable* const table = measured_of(trials)) {
    page.section("Measurements");
    put_measured(page, {table});
  }
  put_verdicts(page, ordered);
  put_violations(page, ordered);
  put_lines(page, "Missed expectations", ordered, &RunRecord::unmet, Paint::bad);
  const TrialSums all = sums_of(trials);
  const std::vector<std::string> gaps =
      ScopeReport{all.judged, all.scope, trials.size()}.all_limits();
  if (!gaps.empty()) page.section("Limits of this verdict");
  for (const std::string& gap : gaps) page.paragraph("- " + gap, 2, 4, Paint::warn);
  put_lines(page, "Warnings", ordered, &RunRecord::warnings, Paint::warn);
  put_metrics(page, trials);
  const TrialSums sums = sums_of(trials);
  page.section("Run");
  page.paragraph(digest_line(trials), 2);
  page.paragraph(fmt::format("{} in {:.1f} ms", counted(sums.events, "event"),
                             static_cast<double>(sums.wall_ns) / 1e6),
                 2);
  for (const RunRecord* trial : ordered) {
    if (trial->verdict == Verdict::pass || trial->file.empty()) continue;
    page.section("First trial that did not pass");
    page.paragraph(fmt::format("seed {}: {}", trial->seed, trial->reason.says), 2, 4, Paint::bad);
    for (const RunFailure& each : explained_failures(*trial)) {
      if (each.name != trial->reason.says) page.paragraph(each.symptom(), 2, 4);
      page.paragraph("Why: " + each.cause + ".", 2, 4);
    }
    page.verbatim(trial_command(*trial, options), 2, Paint::strong);
    break;
  }
  page.blank();
  page.paragraph(verdict.text, 0, 2, verdict.paint);
  return page.take();
}

}  // namespace rejoin::reports
