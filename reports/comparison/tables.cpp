#include "reports/comparison/tables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/advice/advice.hpp"
#include "reports/comparison/advice/caveats.hpp"
#include "reports/comparison/advice/settings.hpp"
#include "reports/comparison/breakdown.hpp"
#include "reports/comparison/reruns.hpp"
#include "reports/terminal/spark.hpp"

namespace rejoin::reports {

namespace {

// A column of a table that has one row for each strategy and configuration.
struct OutcomeColumn {
  std::string title;
  std::function<Cell(const Outcome&)> cell;
  Align align = Align::left;
};
using OutcomeColumns = std::vector<OutcomeColumn>;

Table outcome_table(const ComparisonRecord& record, const std::vector<OutcomeRow>& rows,
                    const OutcomeColumns& columns) {
  const bool varies = record.cells() > 1;
  Table out{{{record.subject}}};
  if (varies)
    out.columns.push_back({record.vary.size() > 1 ? "configuration" : record.vary[0].path});
  for (const OutcomeColumn& column : columns) out.columns.push_back({column.title, column.align});
  for (const OutcomeRow& row : rows) {
    std::vector<Cell>& cells = out.rows.emplace_back(1, Cell{row.strategy->name, Paint::strong});
    if (varies) cells.push_back({row.cell});
    for (const OutcomeColumn& column : columns) cells.push_back(column.cell(*row.outcome));
  }
  return out;
}

// External systems have no place on the front, so they get no such column.
OutcomeColumns front_columns(const ComparisonRecord& record, const char* mark) {
  if (compares_systems(record)) return {};
  return {{"front", [mark](const Outcome& each) {
             return Cell{each.front ? mark : "", Paint::good};
           }}};
}

OutcomeColumn guarantee_column(const ComparisonRecord& record, bool with_names) {
  const auto cell = [with_names](const Outcome& outcome) -> Cell {
    const Promises status = outcome.promises();
    if (with_names && !outcome.kept_its_word()) return {broken_promises(outcome), Paint::bad};
    return guarantees_cell(status);
  };
  return {compares_systems(record) ? "checks" : "guarantees", cell};
}

void add_violations(const ComparisonRecord& record, OutcomeColumns& columns) {
  columns.push_back(guarantee_column(record, true));
  if (compares_systems(record)) return;
  columns.push_back({"violated, but not guaranteed", [](const Outcome& each) {
                       return Cell{broken_besides(each), Paint::warn};
                     }});
}

void add_medians(const std::vector<std::string>& metrics, OutcomeColumns& columns) {
  for (const std::string& metric : metrics) {
    const auto cell = [metric](const Outcome& each) {
      return Cell{value_text(metric, each.of(metric).median)};
    };
    columns.push_back({metric_words(metric), cell, Align::right});
  }
}

Cell difference_verdict(const MetricSummary& summary, std::uint64_t seeds) {
  if (!summary.difference) return {};
  if (summary.same()) return {"same", Paint::dim};
  if (!summary.interval) return {"too few seeds", Paint::dim};
  if (summary.inconclusive()) return {"inconclusive at " + counted(seeds, "seed"), Paint::warn};
  return {summary.interval->low > 0 ? "more" : "less", Paint::strong};
}

struct ComparisonSections {
  const ComparisonRecord& record;
  const Analysis& analysis;
  std::vector<OutcomeRow> rows = rows_of(record, analysis);
  std::vector<TableSection> out{};

  Table& add(std::string title, Table table) {
    return out.emplace_back(TableSection{std::move(title), std::move(table)}).table;
  }
  void note(std::string text, Paint paint = Paint::dim) {
    out.back().notes.push_back({std::move(text), paint});
  }
  void warn(const std::vector<std::string>& warnings) {
    for (const std::string& warning : warnings) note(warning, Paint::warn);
  }

  void recommendation() {
    const Recommendations& all = analysis.recommendations;
    if (all.conditions.empty()) return;
    if (!all.incidents.empty()) {
      add("Incidents", matrix_table(record));
      note(matrix_caption(record));
    }
    add("Recommendation", advice_table(record));
    note(goal_sentence(record.goal), Paint::plain);
    note(advice_sentence(record), Paint::strong);
    for (std::string& sentence : settings_sentences(record))
      note(std::move(sentence), Paint::plain);
    if (all.scale > 1) note(costs_sentence(all), Paint::plain);
    for (std::string& sentence : loser_sentences(record)) note(std::move(sentence), Paint::plain);
    for (std::string& sentence : rematch_sentences(record)) note(std::move(sentence), Paint::plain);
    for (std::string& sentence : why_sentences(record, /*once=*/false))
      note(std::move(sentence), Paint::plain);
    warn(advice_warnings(record));
    for (const auto& sentences : {hazard_sentences(record), shared_hazard_sentences(record),
                                  assumption_sentences(record)}) {
      for (const std::string& sentence : sentences) note(sentence, Paint::plain);
    }
    if (!record.caveats.attacks.empty()) add("Hazards", hazards_table(record));
    if (Table ledger = ledger_table(record); !ledger.rows.empty()) {
      add(ledger_title(record), std::move(ledger));
      if (std::string caveat = ledger_caveat(record); !caveat.empty())
        note(std::move(caveat), Paint::warn);
    }
    if (Table times = time_table(record); !times.rows.empty() || !time_caveats(record).empty()) {
      add(time_title(record), std::move(times));
      for (std::string& each : time_caveats(record)) note(std::move(each), Paint::dim);
    }
    if (const std::string cost = reruns_sentence(record); !cost.empty()) {
      add("Reruns", bottlenecks_table(record));
      note(cost, Paint::dim);
    }
    if (!record.goal.is_asked) return;
    add("Candidates", candidates_table(record, analysis, all.conditions));
    note(candidates_caption(record), Paint::dim);
    if (Table traffic = traffic_table(record); !traffic.rows.empty())
      add("Traffic for a day", std::move(traffic));
  }

  void wide() {
    OutcomeColumns columns = front_columns(record, "yes");
    add_violations(record, columns);
    for (const std::string& metric : analysis.metrics) {
      const auto cell = [&](const Outcome& outcome) -> Cell {
        const MetricSummary& summary = outcome.of(metric);
        std::string text = value_text(metric, summary.median);
        if (!summary.difference) return {text};
        if (!summary.same()) text += "\n" + signed_text(metric, *summary.difference);
        const Cell verdict = difference_verdict(summary, record.seeds);
        if (verdict.paint != Paint::strong) return {text + "\n" + verdict.text};
        return {text + "\n(" + interval_text(metric, *summary.interval) + ")"};
      };
      columns.push_back({metric_words(metric), cell, Align::right});
    }
    add("", outcome_table(record, rows, columns));
    note("Each cell shows the median, then the difference and its interval. " + method());
    warn(convergence_warnings(analysis));
  }

  void overview() {
    const bool systems = compares_systems(record);
    OutcomeColumns columns;
    add_violations(record, columns);
    add("Invariants", outcome_table(record, rows, columns));
    note(systems ? "Any violation fails the comparison."
                 : "A guarantee applies only when its conditions are met. Violating one fails the "
                   "comparison.");
    columns = front_columns(record, "*");
    add_medians(main_metrics(record), columns);
    add(systems ? "Client metrics (medians)" : "Cost (medians)",
        outcome_table(record, rows, columns));
    if (systems) return;
    note(fmt::format(
        "* Pareto front{}: among the strategies that violated no guarantee, no other is "
        "significantly better in one of these four metrics without being worse in another.",
        record.cells() > 1 ? " of its configuration" : ""));
    warn(convergence_warnings(analysis));
  }

  // All rows use the same scales.
  void staleness_over_time() {
    constexpr std::size_t kCharacters = 48;
    if (algo::all_of(rows, [](const auto& row) { return row.outcome->peak == 0; })) return;
    std::size_t slots = 1;
    for (const OutcomeRow& row : rows) slots = std::max(slots, row.outcome->curve.size());
    const std::size_t step = (slots + kCharacters - 1) / kCharacters;
    std::uint64_t most = 0;
    for (const OutcomeRow& row : rows) {
      for (const auto value : joined(row.outcome->curve, step)) most = std::max(most, value);
    }
    const auto line = [&](const Outcome& outcome) {
      Cell cell;
      for (const auto value : joined(outcome.curve, step)) cell.text += spark(value, most);
      return cell;
    };
    const auto peak = [](const Outcome& outcome) { return Cell{grouped(outcome.peak)}; };
    add("Stale or missing copies over time (medians)",
        outcome_table(record, rows, {{"", line}, {"peak", peak, Align::right}}));
    note(
        fmt::format("Each character is the average over {}, which flattens short spikes. The peak "
                    "is the maximum at any moment of any run.",
                    to_seconds_text(MonotonicTime(analysis.slot * static_cast<int>(step)))));
  }

  void staleness_by_step() {
    const auto is_behind = [](const OutcomeRow& row) {
      return algo::any_of(row.outcome->lags, [](const auto& lag) { return lag.copies != 0; });
    };
    if (algo::none_of(rows, is_behind)) return;
    OutcomeColumns columns;
    for (const StepLag& step : rows.front().outcome->lags) {
      const auto cell = [&step](const Outcome& outcome) {
        const auto lag = algo::find(outcome.lags, step.label, &StepLag::label);
        return Cell{lag == outcome.lags.end() ? "-" : grouped(lag->copies)};
      };
      columns.push_back({step.label, cell, Align::right});
    }
    add("Stale or missing copies after each step", outcome_table(record, rows, columns));
  }

  void distribution(const std::string& metric) {
    std::vector<std::int64_t> values;
    for (const OutcomeRow& row : rows) {
      values.push_back(row.outcome->of(metric).median.value_or(0));
      values.push_back(row.outcome->of(metric).difference.value_or(0));
    }
    const Unit unit = unit_for(metric, values);
    Table& table = add(metric_words(metric) + (unit.name.empty() ? "" : ", " + unit.name),
                       {{{record.subject},
                         {"median", Align::right},
                         {"p10..p90", Align::right},
                         {"difference", Align::right},
                         {"95% interval", Align::right},
                         {""}}});
    for (const OutcomeRow& row : rows) {
      const MetricSummary& of = row.outcome->of(metric);
      Cell verdict = difference_verdict(of, record.seeds);
      if (of.never != 0)
        append_item(verdict.text, fmt::format("never in {} of {}", of.never, of.n), "; ");
      const auto with_sign = [&unit](std::int64_t value) { return signed_figure(unit, value); };
      table.rows.push_back(
          {{name_in_cell(record, row.strategy->name, row.index), Paint::strong},
           {figure_text(unit, of.median)},
           {figure_text(unit, of.p10) + ".." + figure_text(unit, of.p90)},
           {of.difference ? with_sign(*of.difference) : "-"},
           {of.interval ? with_sign(of.interval->low) + ".." + with_sign(of.interval->high) : "-"},
           verdict});
    }
    if (record.help.contains(metric)) note(record.help.at(metric));
  }

  [[nodiscard]] std::string method() const {
    return fmt::format(
        "The difference is the median difference from {}, paired by seed, with a 95% bootstrap "
        "interval. \"never\" counts as more than any value; \u221e means that only one side has a "
        "value.{}",
        record.strategies[record.reference],
        record.seeds < kPairsForInterval
            ? fmt::format(" An interval needs {} seeds.", kPairsForInterval)
            : "");
  }

  void exponents(const std::string& path) {
    if (algo::count(analysis.fits, path, &FitSummary::path) == 0) return;
    Table& table = add("Growth: metric ~ " + path + "^exponent", {{{record.subject},
                                                                   {"metric"},
                                                                   {"exponent", Align::right},
                                                                   {"95% interval", Align::right},
                                                                   {""}}});
    TreeSet<std::string> errors;
    for (const FitSummary& each : analysis.fits) {
      if (each.path != path) continue;
      if (!each.fit) {
        if (errors.insert(each.fit.error()).second) note("Not fitted: " + each.fit.error() + ".");
        continue;
      }
      table.rows.push_back({{each.strategy, Paint::strong},
                            {metric_words(each.metric)},
                            {fmt::format("{:.3f}", each.fit->exponent)},
                            {fmt::format("{:.3f}..{:.3f}", each.fit->low, each.fit->high)},
                            {fit_caveats(*each.fit), Paint::dim}});
    }
  }

  void thresholds() {
    if (analysis.thresholds.empty() && analysis.idle_thresholds.empty()) return;
    Table& table =
        add("Thresholds", {{{"threshold"}, {record.subject}, {"actual", Align::right}, {""}}});
    for (const ThresholdSummary& each : analysis.thresholds) {
      table.rows.push_back({{threshold_text(*each.threshold)},
                            {name_in_cell(record, each.strategy, each.cell)},
                            {value_text(each.threshold->metric, each.actual)},
                            each.held ? Cell{"met", Paint::good} : Cell{"MISSED", Paint::bad}});
    }
    warn(skipped_thresholds(analysis));
  }

  void baseline() {
    if (!record.baseline) return;
    const std::string& commit = record.baseline->commit;
    Table& table = add("Compared with baseline " + record.baseline->name +
                           (commit.empty() ? "" : " (commit " + commit + ")"),
                       {{{record.subject},
                         {"metric"},
                         {"before", Align::right},
                         {"now", Align::right},
                         {"difference", Align::right},
                         {"95% interval", Align::right},
                         {""}}});
    for (const BaselineSummary& each : analysis.baseline) {
      if (each.change == Change::same || !analysis.shows(each.metric)) continue;
      Cell verdict = change_cell(each.change);
      if (each.change == Change::inconclusive) verdict.text += " at " + counted(each.pairs, "pair");
      table.rows.push_back({{name_in_cell(record, each.strategy, each.cell), Paint::strong},
                            {metric_words(each.metric)},
                            {value_text(each.metric, each.before)},
                            {value_text(each.metric, each.after)},
                            {each.difference ? signed_text(each.metric, *each.difference) : "-"},
                            {each.interval ? interval_text(each.metric, *each.interval) : "-"},
                            verdict});
    }
    note(baseline_tally(analysis), Paint::plain);
    warn(baseline_gaps(analysis));
  }

  // Adds the sections that end every report.
  std::vector<TableSection> finish() {
    for (const VariedPath& varied : record.vary) exponents(varied.path);
    thresholds();
    baseline();
    return std::move(out);
  }
};

}  // namespace

Table narrow_table(const ComparisonRecord& record, const std::vector<OutcomeRow>& rows,
                   const std::vector<std::string>& metrics) {
  OutcomeColumns columns = front_columns(record, "*");
  columns.push_back(guarantee_column(record, false));
  add_medians(metrics, columns);
  Table out = outcome_table(record, rows, columns);
  if (record.cells() == 1) return out;
  // Only the values and the last part of each path: whole paths are too wide.
  out.columns[1].title = join(record.vary, ", ", [](const VariedPath& each) {
    return each.path.substr(each.path.rfind('.') + 1);
  });
  for (std::size_t i = 0; i < rows.size(); ++i) {
    out.rows[i][1].text = join(record.values_of(rows[i].index));
  }
  return out;
}

std::vector<TableSection> wide_sections(const ComparisonRecord& record, const Analysis& analysis) {
  ComparisonSections sections{record, analysis};
  if (record.goal.is_asked) sections.recommendation();
  sections.wide();
  if (record.goal.is_asked) sections.out.back().title = "Results";
  return sections.finish();
}

std::vector<TableSection> full_sections(const ComparisonRecord& record, const Analysis& analysis) {
  ComparisonSections sections{record, analysis};
  sections.recommendation();
  sections.overview();
  sections.staleness_over_time();
  sections.staleness_by_step();
  for (const std::string& metric : analysis.metrics) sections.distribution(metric);
  sections.add("Method", {});
  sections.note(sections.method());
  return sections.finish();
}

}  // namespace rejoin::reports
