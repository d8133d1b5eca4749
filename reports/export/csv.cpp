#include <range/v3/view/join.hpp>
#include <set>

#include "reports/csv_row.hpp"
#include "reports/run/run_page.hpp"
#include "reports/run/tables.hpp"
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
  std::set<std::string> names;
  bool any_own = false;
  for (const RunRecord& record : files | ranges::views::join) {
    for (const auto& [name, value] : record.metrics) names.insert(name);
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
  CsvRows csv = csv_with_header(header);
  for (const RunRecord& record : files | ranges::views::join) {
    const bool is_own = !record.system.empty();
    csv.field(record.file).field(record.scenario).field(record.seed);
    csv.field(is_own ? "" : record.sync).field(is_own ? "" : record.versions);
    csv.field(to_name(record.verdict)).field(to_hex(record.digest));
    csv.field(ns(record.virtual_end)).field(record.events).field(record.messages);
    csv.field(record.bytes).field(record.violations.size());
    for (const std::string& name : names) {
      const auto metric = record.metrics.find(name);
      const bool known = metric != record.metrics.end() && metric->second.has_value();
      csv.field(known ? std::to_string(*metric->second) : "");
    }
    if (any_own) csv.field(record.system);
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
        csv.field(record.scenario).field(record.seed).field(step.label).field(ns(step.at));
        csv.field(ns(step.completed)).field(step.what).field(to_name(node.node));
        csv.field(to_name(node.state)).field(yes(node.leader)).field(node.keys);
        csv.field(node.stale_keys).field(node.missing_keys);
        csv.end_row();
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
      const Operation& operation = read.operation;
      csv.field(record.scenario).field(record.seed).field(operation.label);
      csv.field(ns(operation.invoked));
      csv.field(operation.returned ? std::to_string(ns(*operation.returned)) : "");
      csv.field(operation.key).field(operation.via.is_none() ? "" : to_name(operation.via));
      csv.field(yes(operation.direct)).field(result_name(operation)).field(yes(read.stale));
      csv.field(operation.value).field(read.expected_value).field(read.why);
      csv.end_row();
    }
  }
  return csv.take();
}

}  // namespace rejoin::reports
