#include <fmt/format.h>

#include <range/v3/view/join.hpp>

#include "model/tree_map.hpp"
#include "reports/export/csv_row.hpp"
#include "reports/export/tables.hpp"
#include "reports/requests.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/run/outcomes.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

std::string yes(bool is) {
  return is ? "true" : "false";
}

CsvRows csv_with_header(const std::vector<std::string>& names) {
  CsvRows csv;
  for (const std::string& name : names) csv.field(name);
  csv.end_row();
  return csv;
}

}  // namespace

std::string metrics_csv(const std::vector<std::vector<RunRecord>>& files) {
  TreeSet<std::string> names;
  bool any_own = false;
  bool has_omissions = false;
  for (const RunRecord& record : files | ranges::views::join) {
    for (const auto& [name, value] : record.metrics) names.insert(name);
    has_omissions = has_omissions || !omission_codes(record.scope.requests).empty();
    any_own = any_own || !record.system.empty();
  }
  std::vector<std::string> header = {"file",     "scenario", "seed",   "sync",
                                     "versions", "verdict",  "digest", "virtual_ns",
                                     "events",   "messages", "bytes",  "violations"};
  // These two are metrics as well, and must not get a second column.
  names.erase("messages");
  names.erase("bytes");
  header.insert(header.end(), names.begin(), names.end());
  if (any_own) header.emplace_back("system");
  if (has_omissions) header.emplace_back("not_exercised");
  CsvRows csv = csv_with_header(header);
  for (const RunRecord& record : files | ranges::views::join) {
    const bool is_own = !record.system.empty();
    csv.field(record.file).field(record.scenario).field(record.seed);
    csv.field(is_own ? "" : record.sync).field(is_own ? "" : record.versions);
    csv.field(to_name(record.verdict)).field(to_hex(record.digest));
    csv.field(ns(record.virtual_end)).field(record.events).field(record.messages);
    csv.field(record.bytes).field(record.violations.size());
    for (const std::string& name : names) csv.field(metric_value(record, name));
    if (any_own) csv.field(record.system);
    if (has_omissions) csv.field(omission_codes(record.scope.requests));
    csv.end_row();
  }
  return csv.take();
}

std::string steps_csv(const std::vector<RunRecord>& trials) {
  CsvRows csv = csv_with_header({"scenario", "seed", "step", "at_ns", "completed_ns", "what",
                                 "node", "state", "leader", "keys", "stale_keys", "missing_keys"});
  for (const RunRecord& record : trials) {
    for (const Transition& step : record.transitions) {
      for (const NodeSnapshot& node : step.nodes) {
        csv.end_row(record.scenario, record.seed, step.label, ns(step.at), ns(step.completed),
                    step.what, to_name(node.node), to_name(node.state), yes(node.leader), node.keys,
                    node.stale_keys, node.missing_keys);
      }
    }
  }
  return csv.take();
}

std::string reads_csv(const std::vector<RunRecord>& trials) {
  CsvRows csv =
      csv_with_header({"scenario", "seed", "step", "invoked_ns", "returned_ns", "key", "via",
                       "direct", "result", "stale", "value", "expected_value", "why"});
  for (const RunRecord& record : trials) {
    for (const ReadRecord& read : record.reads) {
      const Operation& op = read.operation;
      csv.end_row(record.scenario, record.seed, op.label, ns(op.invoked),
                  op.returned ? std::to_string(ns(*op.returned)) : "", op.key,
                  op.via.is_none() ? "" : to_name(op.via), yes(op.direct), result_name(op),
                  yes(read.stale), op.value, read.expected_value, read.why);
    }
  }
  return csv.take();
}

std::string measurements_csv(const std::vector<RunRecord>& trials) {
  const MeasuredTable* const table = measured_of(trials);
  if (table == nullptr) return {};
  CsvRows csv = csv_with_header({"scenario", "name", "statistic", "samples", "value", "low", "high",
                                 "at_least", "at_most", "predicted", "miss"});
  for (const MeasuredRow& row : table->rows) {
    const bool is_scaled =
        row.unit == Measurement::Unit::share || row.unit == Measurement::Unit::number;
    const auto text = [is_scaled](std::optional<double> value) {
      return value ? fmt::format("{}", *value / (is_scaled ? kSampleOne : 1)) : "";
    };
    csv.end_row(table->scenario, row.name, row.target.statistic, row.samples, text(row.value),
                row.interval ? text(row.interval->front()) : "",
                row.interval ? text(row.interval->back()) : "", text(row.target.at_least),
                text(row.target.at_most), text(row.predicted), row.miss);
  }
  return csv.take();
}

}  // namespace rejoin::reports
