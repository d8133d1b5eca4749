// The text of a comparison, for a terminal.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/comparison/comparison.hpp"
#include "reports/comparison/words.hpp"
#include "reports/run/sections.hpp"
#include "reports/terminal/page.hpp"
#include "reports/terminal/spark.hpp"

namespace rejoin::reports {

namespace {

struct Paper {
  const ComparisonRecord& record;
  const Analysis& analysis;
  Page& page;
};

std::string seeds_text(const ComparisonRecord& record) {
  if (record.seeds == 1) return fmt::format("seed {}", record.first_seed);
  return fmt::format("{} seeds ({}..{})", grouped(record.seeds), record.first_seed,
                     record.first_seed + record.seeds - 1);
}

void put_summary(const Paper& paper) {
  const ComparisonRecord& record = paper.record;
  std::string line =
      fmt::format("{} {}: {}", paper.analysis.failed ? "FAIL" : "PASS", record.scenario,
                  record.strategies.size() == 1
                      ? "1 " + record.subject
                      : grouped(std::uint64_t{record.strategies.size()}) +
                            (record.subject == "system" ? " systems" : " strategies"));
  if (record.cells() > 1) line += fmt::format(" in {}", counted(record.cells(), "cell"));
  line += fmt::format(", {}, against {}", seeds_text(record), record.strategies[record.reference]);
  paper.page.paragraph(line, 0, 2, paper.analysis.failed ? Paint::bad : Paint::good);
  for (const std::string& why : reasons_of(record, paper.analysis)) {
    paper.page.paragraph("- " + why, 2, 4, Paint::bad);
  }
}

// ---- What broke, and what it costs -------------------------------------------------------------

// The first columns of a table whose rows are of rows_of().
Table table_of(const Paper& paper) {
  Table out;
  out.columns = {{paper.record.subject}};
  if (paper.record.cells() > 1) out.columns.push_back({cell_title(paper.record)});
  return out;
}
std::vector<Cell> cells_of(const Paper& paper, const OutcomeRow& row) {
  std::vector<Cell> out = {{row.strategy->name, Paint::strong}};
  if (paper.record.cells() > 1) out.push_back({row.cell});
  return out;
}

// Another system promises what the file checks, and nothing of its own.
bool compares_systems(const ComparisonRecord& record) {
  return record.subject == "system";
}

void put_broken(const Paper& paper) {
  const bool systems = compares_systems(paper.record);
  Table table = table_of(paper);
  table.columns.push_back({systems ? "checks" : "promises"});
  if (!systems) table.columns.push_back({"broken, but not promised"});
  for (const OutcomeRow& each : rows_of(paper.record, paper.analysis)) {
    std::vector<Cell> row = cells_of(paper, each);
    row.push_back(promises_cell(paper.record, *each.outcome));
    if (!systems) row.push_back({broken_besides(*each.outcome), Paint::warn});
    table.rows.push_back(std::move(row));
  }
  paper.page.section("What broke");
  paper.page.table(table);
  paper.page.paragraph(
      systems ? "x3: broken in 3 runs, which fails the comparison."
              : "x3: in 3 runs. A promise counts when its conditions are met. Breaking one fails "
                "the comparison.",
      2, 2, Paint::dim);
}

void put_service(const Paper& paper) {
  Table table = table_of(paper);
  for (const char* const metric : kServiceMetrics) {
    table.columns.push_back({metric_words(metric), Align::right});
  }
  for (const OutcomeRow& each : rows_of(paper.record, paper.analysis)) {
    std::vector<Cell> row = cells_of(paper, each);
    for (const char* const metric : kServiceMetrics) {
      const auto found = each.outcome->metrics.find(metric);
      const bool known = found != each.outcome->metrics.end();
      row.push_back({known ? value_text(metric, found->second.median) : "-"});
    }
    table.rows.push_back(std::move(row));
  }
  paper.page.section("What clients see (medians)");
  paper.page.table(table);
}

void put_overview(const Paper& paper) {
  if (compares_systems(paper.record)) return put_service(paper);
  Table table = table_of(paper);
  table.columns.push_back({"front"});
  for (const char* const metric : kFrontMetrics) {
    table.columns.push_back({metric_words(metric), Align::right});
  }
  for (const OutcomeRow& each : rows_of(paper.record, paper.analysis)) {
    std::vector<Cell> row = cells_of(paper, each);
    row.push_back({each.outcome->front ? "*" : "", Paint::good});
    for (const char* const metric : kFrontMetrics) {
      const auto found = each.outcome->metrics.find(metric);
      const bool known = found != each.outcome->metrics.end();
      row.push_back({known ? value_text(metric, found->second.median) : "-"});
    }
    table.rows.push_back(std::move(row));
  }
  paper.page.section("What it costs (medians)");
  paper.page.table(table);
  paper.page.paragraph(
      fmt::format("*: on the Pareto front{}: among the strategies that broke no promise, no "
                  "other is significantly better in one of these four columns and worse in none.",
                  paper.record.cells() > 1 ? " of its cell" : ""),
      2, 2, Paint::dim);
  for (const StrategySummary& strategy : paper.analysis.strategies) {
    const std::string endless = endless_words(strategy);
    if (!endless.empty()) paper.page.paragraph(endless, 2, 2, Paint::warn);
  }
}

std::vector<std::int64_t> figures_of(const Paper& paper, const std::string& metric) {
  std::vector<std::int64_t> out;
  for (const OutcomeRow& row : rows_of(paper.record, paper.analysis)) {
    const auto found = row.outcome->metrics.find(metric);
    if (found == row.outcome->metrics.end()) continue;
    for (const auto& value : {found->second.median, found->second.difference}) {
      if (value) out.push_back(*value);
    }
  }
  return out;
}

void put_row(const ComparisonRecord& record, const Unit& unit, const MetricSummary& summary,
             Cell name, Table& table) {
  Cell verdict = judgement(summary, record.seeds);
  if (summary.never != 0) {
    verdict.text += (verdict.text.empty() ? "" : "; ") +
                    fmt::format("never in {} of {}", grouped(std::uint64_t{summary.never}),
                                grouped(std::uint64_t{summary.n}));
  }
  const auto& interval = summary.interval;
  table.rows.push_back(
      {std::move(name),
       {figure_text(unit, summary.median)},
       {figure_text(unit, summary.p10) + ".." + figure_text(unit, summary.p90)},
       {summary.difference ? signed_figure(unit, *summary.difference) : "-"},
       {interval ? signed_figure(unit, interval->low) + ".." + signed_figure(unit, interval->high)
                 : "-"},
       std::move(verdict)});
}

void put_metric(const Paper& paper, const std::string& metric) {
  const ComparisonRecord& record = paper.record;
  const auto help = record.help.find(metric);
  const Unit unit = unit_for(metric, figures_of(paper, metric));
  paper.page.section(metric_words(metric) + (unit.name.empty() ? "" : ", " + unit.name));
  if (help != record.help.end()) paper.page.paragraph(help->second, 2, 2, Paint::dim);
  Table table{{{record.subject + (record.cells() == 1 ? "" : ", cell")},
               {"median", Align::right},
               {"p10..p90", Align::right},
               {"difference", Align::right},
               {"95% interval", Align::right},
               {""}},
              {}};
  for (const StrategySummary& strategy : paper.analysis.strategies) {
    const auto all = strategy.all.metrics.find(metric);
    if (all == strategy.all.metrics.end()) continue;
    if (strategy.cells.empty()) {
      put_row(record, unit, all->second, {strategy.name, Paint::strong}, table);
      continue;
    }
    table.rows.emplace_back(table.columns.size()).front() = {strategy.name, Paint::strong};
    for (std::size_t cell = 0; cell < strategy.cells.size(); ++cell) {
      const auto found = strategy.cells[cell].metrics.find(metric);
      if (found == strategy.cells[cell].metrics.end()) continue;
      put_row(record, unit, found->second, {"- " + cell_words(record, cell), Paint::dim}, table);
    }
  }
  paper.page.table(table);
}

void put_legend(const Paper& paper) {
  const ComparisonRecord& record = paper.record;
  std::string text = fmt::format(
      "difference: the median difference from {}, paired by seed, with its 95% bootstrap interval. "
      "never: it did not happen, which counts as more than any value; \u221e: only one of the two "
      "happened.",
      record.strategies[record.reference]);
  if (record.vary.size() > 1) {
    std::string paths;
    for (const VariedPath& each : record.vary) paths += (paths.empty() ? "" : ", ") + each.path;
    text += " A cell has its values of " + paths + ".";
  }
  if (record.seeds < kPairsForInterval) {
    text += fmt::format(" An interval takes {} seeds.", kPairsForInterval);
  }
  paper.page.blank();
  paper.page.paragraph(text, 2, 2, Paint::dim);
}

// ---- Staleness ---------------------------------------------------------------------------------

// A sign for each stretch of time, the same for all.
void put_curves(const Paper& paper) {
  constexpr std::size_t kSigns = 48;
  const Analysis& analysis = paper.analysis;
  const std::vector<OutcomeRow> rows = rows_of(paper.record, analysis);
  std::size_t slots = 0;
  for (const OutcomeRow& row : rows) slots = std::max(slots, row.outcome->curve.size());
  const std::size_t slots_a_sign = std::max<std::size_t>(1, (slots + kSigns - 1) / kSigns);
  std::vector<std::vector<std::uint64_t>> lines;
  std::uint64_t most = 0;
  for (const OutcomeRow& row : rows) {
    lines.push_back(joined(row.outcome->curve, slots_a_sign));
    for (const std::uint64_t value : lines.back()) most = std::max(most, value);
  }
  if (std::ranges::all_of(rows, [](const OutcomeRow& row) { return row.outcome->peak == 0; })) {
    return;
  }
  Table table = table_of(paper);
  table.columns.push_back({""});
  table.columns.push_back({"at most", Align::right});
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::string line;
    for (const std::uint64_t value : lines[i]) line += spark(value, most);
    std::vector<Cell> row = cells_of(paper, rows[i]);
    row.push_back({line});
    row.push_back({grouped(rows[i].outcome->peak)});
    table.rows.push_back(std::move(row));
  }
  paper.page.section("Copies that are stale or missing, over time (medians)");
  paper.page.table(table);
  paper.page.paragraph(
      fmt::format(
          "one character: {}, from the start on; its height is an average, which flattens a "
          "short peak. at most: the most at any moment of any run.",
          to_seconds_text(MonotonicTime(analysis.slot * static_cast<int>(slots_a_sign)))),
      2, 2, Paint::dim);
}

void put_lags(const Paper& paper) {
  const std::vector<OutcomeRow> rows = rows_of(paper.record, paper.analysis);
  const bool any = std::any_of(rows.begin(), rows.end(), [](const OutcomeRow& row) {
    return std::any_of(row.outcome->lags.begin(), row.outcome->lags.end(),
                       [](const StepLag& lag) { return lag.copies != 0; });
  });
  if (!any) return;
  Table table = table_of(paper);
  // Steps that all strategies have, so that columns are the same moment.
  const std::vector<StepLag>& first = rows.front().outcome->lags;
  for (const StepLag& lag : first) table.columns.push_back({lag.label, Align::right});
  for (const OutcomeRow& each : rows) {
    std::vector<Cell> row = cells_of(paper, each);
    for (const StepLag& at : first) {
      const std::vector<StepLag>& lags = each.outcome->lags;
      const auto lag = std::find_if(lags.begin(), lags.end(),
                                    [&at](const StepLag& one) { return one.label == at.label; });
      row.push_back({lag == lags.end() ? "-" : grouped(lag->copies)});
    }
    table.rows.push_back(std::move(row));
  }
  paper.page.section("Stale or missing copies after each step");
  paper.page.table(table);
}

// ---- Exponents, thresholds, the baseline -------------------------------------------------------

void put_fits(const Paper& paper) {
  const ComparisonRecord& record = paper.record;
  for (const VariedPath& varied : record.vary) {
    Table table{{{record.subject},
                 {"metric"},
                 {"exponent", Align::right},
                 {"95% interval", Align::right},
                 {""}},
                {}};
    std::set<std::string> refused;
    for (const FitSummary& each : paper.analysis.fits) {
      if (each.path != varied.path) continue;
      if (!each.fit) {
        refused.insert(each.fit.error());
        continue;
      }
      constexpr double kOff = 1.3;
      std::string note;
      if (each.fit->left_out != 0) note = counted(each.fit->left_out, "zero") + " left out";
      if (each.fit->off >= kOff) {
        note += fmt::format("{}no power law: off by {:.1f} times", note.empty() ? "" : "; ",
                            each.fit->off);
      }
      table.rows.push_back({{each.strategy, Paint::strong},
                            {metric_words(each.metric)},
                            {fmt::format("{:.3f}", each.fit->exponent)},
                            {fmt::format("{:.3f}..{:.3f}", each.fit->low, each.fit->high)},
                            {note, Paint::dim}});
    }
    if (table.rows.empty() && refused.empty()) continue;
    paper.page.section("How it grows: metric ~ " + varied.path + "^exponent");
    if (!table.rows.empty()) paper.page.table(table);
    for (const std::string& why : refused) {
      paper.page.paragraph("no fit where " + why, 2, 4, Paint::dim);
    }
  }
}

void put_thresholds(const Paper& paper) {
  const Analysis& analysis = paper.analysis;
  if (analysis.thresholds.empty() && analysis.idle_thresholds.empty()) return;
  Table table{{{"threshold"}, {paper.record.subject}, {"actual", Align::right}, {""}}, {}};
  for (const ThresholdSummary& each : analysis.thresholds) {
    table.rows.push_back({{threshold_text(*each.threshold)},
                          {name_in_cell(paper.record, each.strategy, each.cell)},
                          {value_text(each.threshold->metric, each.actual)},
                          {each.held ? "held" : "MISSED", each.held ? Paint::good : Paint::bad}});
  }
  paper.page.section("Thresholds");
  if (!table.rows.empty()) paper.page.table(table);
  for (const std::string& idle : analysis.idle_thresholds) {
    paper.page.paragraph("- not judged: " + idle + " was not compared", 2, 4, Paint::warn);
  }
}

void put_baseline(const Paper& paper) {
  if (!paper.record.baseline) return;
  const ComparisonBaseline& baseline = *paper.record.baseline;
  Table table{{{paper.record.subject},
               {"metric"},
               {"before", Align::right},
               {"now", Align::right},
               {"difference", Align::right},
               {"95% interval", Align::right},
               {""}},
              {}};
  std::size_t same = 0;
  std::size_t others = 0;  // that changed, and are not shown
  for (const BaselineSummary& each : paper.analysis.baseline) {
    const std::vector<std::string>& shown = paper.analysis.metrics;
    same += each.change == Change::same ? 1U : 0U;
    if (each.change == Change::same) continue;
    if (std::find(shown.begin(), shown.end(), each.metric) == shown.end()) {
      ++others;
      continue;
    }
    Cell verdict = change_cell(each.change);
    if (each.change == Change::inconclusive) {
      verdict.text += " at " + counted(each.pairs, "pair");
    }
    table.rows.push_back({{name_in_cell(paper.record, each.strategy, each.cell), Paint::strong},
                          {metric_words(each.metric)},
                          {value_text(each.metric, each.before)},
                          {value_text(each.metric, each.after)},
                          {each.difference ? signed_text(each.metric, *each.difference) : "-"},
                          {each.interval ? interval_text(each.metric, *each.interval) : "-"},
                          verdict});
  }
  paper.page.section("Against the baseline " + baseline.name +
                     (baseline.commit.empty() ? "" : ", of commit " + baseline.commit));
  if (!table.rows.empty()) paper.page.table(table);
  std::string rest = fmt::format("{} of {} are the same.", counted(same, "figure"),
                                 grouped(std::uint64_t{paper.analysis.baseline.size()}));
  if (others != 0) {
    rest +=
        fmt::format(" {} of metrics that are not shown differ; --metrics shows and judges them.",
                    grouped(std::uint64_t{others}));
  }
  paper.page.paragraph(rest, 2);
  for (const std::string& name : paper.analysis.baseline_lacks) {
    paper.page.paragraph("- " + name + " is not in it", 2, 4, Paint::warn);
  }
  for (const std::string& note : paper.analysis.baseline_notes) {
    paper.page.paragraph("- " + note, 2, 4, Paint::warn);
  }
}

void put_next(const Paper& paper) {
  const ComparisonRecord& record = paper.record;
  paper.page.section("Next");
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    const std::vector<BrokenSummary>& broken = paper.analysis.strategies[s].all.broken;
    const auto worst = std::max_element(
        broken.begin(), broken.end(),
        [](const BrokenSummary& a, const BrokenSummary& b) { return a.promised < b.promised; });
    if (worst == broken.end()) continue;
    paper.page.paragraph(
        fmt::format("{} {} under {}:",
                    worst->promised != 0 && !compares_systems(record) ? "what breaks the promise of"
                                                                      : "what breaks",
                    worst->invariant, record.strategies[s]),
        2);
    paper.page.verbatim(command_of(record, s, worst->first_cell, worst->first_seed), 4,
                        Paint::strong);
    if (worst->promised == 0) break;  // one example of what nobody promised
  }
  paper.page.paragraph("the same as a page, and as a table for a pull request:", 2);
  paper.page.verbatim(compare_command(record) + " --out html --out markdown", 4, Paint::strong);
}

}  // namespace

std::string comparison_text(const ComparisonRecord& record, const Analysis& analysis,
                            const ComparisonTextOptions& options) {
  Page page(options.width, options.colour);
  const Paper paper{record, analysis, page};
  put_summary(paper);
  if (!record.about.empty()) page.paragraph(record.about);
  if (!record.stopped.empty()) {
    page.paragraph(fmt::format("Stopped: {}. {} of {} were run.", record.stopped,
                               grouped(record.seeds), counted(record.seeds_asked, "seed")),
                   0, 2, Paint::warn);
  }
  put_broken(paper);
  put_overview(paper);
  put_curves(paper);
  put_lags(paper);
  for (const std::string& metric : analysis.metrics) put_metric(paper, metric);
  put_legend(paper);
  put_fits(paper);
  put_thresholds(paper);
  put_baseline(paper);
  put_next(paper);
  page.blank();
  put_summary(paper);
  return page.take();
}

}  // namespace rejoin::reports
