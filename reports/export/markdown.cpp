#include <fmt/format.h>

#include <range/v3/algorithm/any_of.hpp>
#include <range/v3/view/join.hpp>
#include <range/v3/view/take.hpp>

#include "model/listing.hpp"
#include "reports/export/markup.hpp"
#include "reports/export/tables.hpp"
#include "reports/requests.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/run/outcomes.hpp"
#include "reports/scope.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

constexpr std::size_t kViolationsMax = 10;
constexpr std::size_t kReadsMax = 10;

std::string markdown_header(const std::vector<std::string>& titles) {
  return markdown_row(titles) + markdown_row(std::vector<std::string>(titles.size(), "---"));
}

// Ends a table that shows at most `most` of `all` rows.
std::string markdown_end(std::size_t all, std::size_t most) {
  return all > most ? fmt::format("\n{} more are not listed.\n\n", all - most) : "\n";
}

std::string says_of(const NodeSnapshot& node, bool shows_keys) {
  if (node.state == NodeState::unstarted) return "not started";
  const bool down = node.state == NodeState::dead || node.state == NodeState::offline;
  std::string out(down ? "down" : !shows_keys ? "up" : counted(node.keys, "key"));
  if (node.missing_keys != 0) out += fmt::format(", {} missing", node.missing_keys);
  if (node.stale_keys != 0) out += fmt::format(", {} stale", node.stale_keys);
  if (node.state == NodeState::syncing) out += ", syncing";
  if (node.state == NodeState::evicted) out += ", not a member";
  return out;
}

std::string metric_of(const RunRecord& record, const std::string& name) {
  const auto value = metric_value(record, name);
  return value ? grouped(*value) : "-";
}

std::string steps_of(const RunRecord& record) {
  std::vector<std::string> titles = {"step", "time", "event"};
  if (record.transitions.empty()) return "";
  for (const NodeSnapshot& node : record.transitions.front().nodes) {
    titles.push_back(to_name(node.node));
  }
  std::string rows = markdown_header(titles);
  for (const Transition& step : record.transitions) {
    std::vector<std::string> cells = {step.label, to_seconds_text(step.at), step.what};
    for (const NodeSnapshot& node : step.nodes) cells.push_back(says_of(node, record.shows_keys));
    cells.resize(titles.size());
    rows += markdown_row(cells);
  }
  return rows + "\n";
}

std::string reads_of(const RunRecord& record) {
  std::string rows = markdown_header({"wrong read", "at", "result", "should have been", "why"});
  std::size_t wrong = 0;
  for (const ReadRecord& read : record.reads) {
    if (!read.stale || ++wrong > kReadsMax) continue;
    const Operation& operation = read.operation;
    rows += markdown_row({operation.key, to_name(operation.served_by), result_name(operation),
                          read.expected_value,
                          cause_of_read(ordered_failures(record), operation.id, read.why)});
  }
  if (wrong == 0) return "";
  return rows + markdown_end(wrong, kReadsMax);
}

std::string violations_of(const RunRecord& record) {
  if (record.violations.empty()) return "";
  std::string rows = markdown_header({"invariant", "expected", "time", "message"});
  for (const Violation& violation : record.violations | ranges::views::take(kViolationsMax)) {
    rows += markdown_row({violation.invariant, violation.expected ? "yes" : "no",
                          to_seconds_text(violation.at), violation.says});
  }
  rows += markdown_end(violation_count(record), kViolationsMax);
  for (const Violation& violation : record.violations) {
    const Diagram& cycle = violation.diagram;
    if (cycle.kind != Diagram::Kind::cycle) continue;
    rows += markdown_header({"first cycle", "micro-operations", "edge to the next", "why"});
    for (const Diagram::Edge& edge : cycle.edges) {
      const Diagram::Item& from = cycle.items.at(edge.from);
      rows += markdown_row({from.name, join(from.lines, ", "), edge.kind, edge.says});
    }
    return rows + "\n";
  }
  return rows;
}

std::string markdown_causes(const RunRecord& record) {
  std::string out;
  for (const RunFailure& each : explained_failures(record))
    out += markdown_cell(each.symptom()) + "\n\n**Why:** " + markdown_cell(each.cause) + ".\n\n";
  return out;
}

std::string one_run(const RunRecord& record) {
  std::string out =
      fmt::format("### {}, seed {}: {}\n\n{}\n\n", markdown_cell(record.scenario), record.seed,
                  to_name(record.verdict), markdown_cell(verdict_sentence(record)));
  out += markdown_causes(record);
  for (const std::string& line : ScopeReport{record.judged, record.scope}.overview())
    out += markdown_cell(line) + "\n\n";
  out += steps_of(record) + reads_of(record) + violations_of(record);
  std::vector<std::string> titles = {"sync",          "repair bytes", "bytes",
                                     "missing reads", "stale reads",  "digest"};
  std::vector<std::string> cells = {what_ran(record),
                                    metric_of(record, "repair_bytes"),
                                    grouped(record.bytes),
                                    metric_of(record, "missing_reads"),
                                    metric_of(record, "stale_reads"),
                                    to_hex(record.digest)};
  if (!record.system.empty()) {  // only the built-in node reports repair traffic
    titles[0] = "system";
    titles.erase(titles.begin() + 1);
    cells.erase(cells.begin() + 1);
  }
  return out + markdown_header(titles) + markdown_row(cells) + "\n";
}

std::string measurements_of(const std::vector<std::vector<RunRecord>>& files) {
  std::vector<const MeasuredTable*> tables;
  std::size_t misses = 0;
  for (const std::vector<RunRecord>& trials : files) {
    if (measured_of(trials) != nullptr) tables.push_back(measured_of(trials));
    misses += measured_misses(trials).size();
  }
  if (tables.empty()) return {};
  const Table table = measured_table(tables);
  std::vector<std::string> texts = texts_of(table.columns, &Table::Column::title);
  std::string out =
      fmt::format("### Measurements: {} missed\n\n{}", misses, markdown_header(texts));
  for (const std::vector<Cell>& row : table.rows) {
    std::ranges::transform(row, texts.begin(), &Cell::text);
    out += markdown_row(texts);
  }
  for (const Cell& note : measured_notes(tables)) out += "\n" + markdown_cell(note.text) + "\n";
  return out + "\n";
}

}  // namespace

std::string markdown_report(const std::vector<std::vector<RunRecord>>& files) {
  const std::string measurements = measurements_of(files);
  if (files.size() == 1 && files.front().size() == 1)
    return one_run(files.front().front()) + measurements;
  auto records = files | ranges::views::join;
  const bool any_own = ranges::any_of(records, [](const auto& run) { return !run.system.empty(); });
  std::string rows =
      markdown_header({"scenario", "seed", any_own ? "system or sync" : "sync", "verdict",
                       "message", "repair bytes", "missing reads", "stale reads", "digest"});
  std::size_t runs = 0;
  std::size_t passed = 0;
  for (const RunRecord& record : records) {
    ++runs;
    passed += record.verdict == Verdict::pass ? 1 : 0;
    // The measurements stand for the trials that passed, of which there may be thousands.
    if (record.verdict == Verdict::pass && !record.samples.empty()) continue;
    rows += markdown_row({record.scenario, std::to_string(record.seed), what_ran(record),
                          std::string(to_name(record.verdict)), verdict_sentence(record),
                          metric_of(record, "repair_bytes"), metric_of(record, "missing_reads"),
                          metric_of(record, "stale_reads"), to_hex(record.digest)});
  }
  for (const std::vector<RunRecord>& trials : files) {
    for (const std::string& each : omission_sentences(sums_of(trials).scope.requests))
      rows += "\n" + markdown_cell(trials.front().scenario + ": " + each) + "\n";
  }
  rows += "\n";
  for (const std::vector<RunRecord>& trials : files) {
    const RunRecord& record = featured_trial(trials);
    if (record.verdict == Verdict::pass || record.cause_details.empty()) continue;
    rows += fmt::format("#### {}, seed {}\n\n{}", markdown_cell(record.scenario), record.seed,
                        markdown_causes(record));
  }
  return measurements +
         fmt::format("### {}: {} as expected, {} not\n\n", counted(runs, "run"), passed,
                     runs - passed) +
         rows;
}

}  // namespace rejoin::reports
