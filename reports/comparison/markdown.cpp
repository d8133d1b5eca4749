// A comparison as GitHub shows it in a pull request.
#include <fmt/format.h>

#include "reports/comparison/comparison.hpp"
#include "reports/comparison/words.hpp"
#include "reports/markup.hpp"

namespace rejoin::reports {

namespace {

std::string row(const std::vector<std::string>& cells) {
  std::string out = "|";
  for (const std::string& each : cells) out += " " + each + " |";
  return out + "\n";
}

std::string head(const std::vector<std::string>& titles, std::size_t left) {
  std::string out = row(titles) + "|";
  for (std::size_t i = 0; i < titles.size(); ++i) out += i < left ? "---|" : "---:|";
  return out + "\n";
}

std::string with_interval(const ComparisonRecord& record, const std::string& metric,
                          const MetricSummary& summary) {
  std::string out = markdown_cell(value_text(metric, summary.median));
  if (!summary.difference) return out;
  if (summary.same()) return out + "<br>same";
  out += "<br>" + markdown_cell(signed_text(metric, *summary.difference));
  if (!summary.interval) return out;
  if (summary.inconclusive()) {
    return out + "<br>inconclusive at " + counted(record.seeds, "seed");
  }
  return out + "<br>(" + markdown_cell(interval_text(metric, *summary.interval)) + ")";
}

std::string costs(const ComparisonRecord& record, const Analysis& analysis) {
  const std::string varied = cell_title(record);
  std::vector<std::string> titles = {record.subject};
  if (!varied.empty()) titles.push_back(markdown_cell(varied));
  const bool systems = record.subject == "system";
  if (systems) {
    titles.emplace_back("checks");
  } else {
    titles.insert(titles.end(), {"front", "promises", "broken, but not promised"});
  }
  const std::size_t left = titles.size();
  for (const std::string& metric : analysis.metrics)
    titles.push_back(markdown_cell(metric_words(metric)));
  std::string out = head(titles, left);
  for (const OutcomeRow& each : rows_of(record, analysis)) {
    std::vector<std::string> cells = {markdown_cell(each.strategy->name)};
    if (!varied.empty()) cells.push_back(markdown_cell(each.cell));
    if (!systems) cells.push_back(each.outcome->front ? "yes" : "");
    cells.push_back(markdown_cell(promises_cell(record, *each.outcome).text));
    if (!systems) cells.push_back(markdown_cell(broken_besides(*each.outcome)));
    for (const std::string& metric : analysis.metrics) {
      const auto found = each.outcome->metrics.find(metric);
      cells.push_back(found == each.outcome->metrics.end()
                          ? "-"
                          : with_interval(record, metric, found->second));
    }
    out += row(cells);
  }
  for (const StrategySummary& strategy : analysis.strategies) {
    const std::string endless = endless_words(strategy);
    if (!endless.empty()) out += "\n" + markdown_cell(endless) + "\n";
  }
  return out;
}

std::string thresholds(const ComparisonRecord& record, const Analysis& analysis) {
  if (analysis.thresholds.empty()) return {};
  std::string out = "\n" + head({"threshold", record.subject, "", "actual"}, 3);
  for (const ThresholdSummary& each : analysis.thresholds) {
    const std::string who = name_in_cell(record, each.strategy, each.cell);
    out += row({markdown_cell(threshold_text(*each.threshold)), markdown_cell(who),
                each.held ? "held" : "MISSED",
                markdown_cell(value_text(each.threshold->metric, each.actual))});
  }
  return out;
}

std::string fits(const ComparisonRecord& record, const Analysis& analysis) {
  std::string out;
  for (const FitSummary& each : analysis.fits) {
    if (!each.fit) continue;
    if (out.empty()) out = "\n" + head({record.subject, "metric", "by", "exponent"}, 3);
    out += row({markdown_cell(each.strategy), markdown_cell(metric_words(each.metric)),
                markdown_cell(each.path),
                fmt::format("{:.3f} ({:.3f}..{:.3f})", each.fit->exponent, each.fit->low,
                            each.fit->high)});
  }
  return out;
}

std::string baseline(const ComparisonRecord& record, const Analysis& analysis) {
  if (!record.baseline) return {};
  std::string rows;
  for (const BaselineSummary& each : analysis.baseline) {
    if (each.change == Change::same) continue;
    rows += row({markdown_cell(name_in_cell(record, each.strategy, each.cell)),
                 markdown_cell(metric_words(each.metric)), change_cell(each.change).text,
                 markdown_cell(value_text(each.metric, each.before)),
                 markdown_cell(value_text(each.metric, each.after))});
  }
  const std::string name = markdown_cell(record.baseline->name);
  std::string notes;
  for (const std::string& note : analysis.baseline_notes)
    notes += "\n" + markdown_cell(note) + "\n";
  if (rows.empty()) return "\nAgainst the baseline " + name + ": nothing has changed.\n" + notes;
  return "\nAgainst the baseline " + name + ":\n\n" +
         head({record.subject, "metric", "", "before", "now"}, 3) + rows + notes;
}

}  // namespace

std::string comparison_markdown(const ComparisonRecord& record, const Analysis& analysis) {
  std::string out =
      fmt::format("### {} {}: {} of {}, against {}\n\n", analysis.failed ? "FAIL" : "PASS",
                  markdown_cell(record.scenario), counted(record.seeds, "seed"),
                  record.strategies.size() == 1
                      ? "1 " + record.subject
                      : fmt::format("{} {}", record.strategies.size(),
                                    record.subject == "system" ? "systems" : "strategies"),
                  markdown_cell(record.strategies[record.reference]));
  for (const std::string& why : reasons_of(record, analysis))
    out += "- " + markdown_cell(why) + "\n";
  if (analysis.failed) out += "\n";
  out += costs(record, analysis) + thresholds(record, analysis) + fits(record, analysis) +
         baseline(record, analysis);
  return out + "\nMedians, with the median of the paired differences and its 95% interval.\n\n" +
         markdown_block(compare_command(record));
}

}  // namespace rejoin::reports
