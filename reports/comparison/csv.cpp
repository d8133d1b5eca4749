// The runs of a comparison as CSV (RFC 4180), for spreadsheets.

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/comparison.hpp"
#include "reports/export/csv_row.hpp"
#include "reports/requests.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

std::string names_of(const std::vector<BrokenInvariant>& broken, bool promised) {
  std::string out;
  for (const BrokenInvariant& each : broken) {
    if (!promised || each.promised) append_item(out, each.invariant, " ");
  }
  return out;
}

}  // namespace

std::string comparison_csv(const ComparisonRecord& record) {
  const TreeSet<std::string> metrics = metric_names(record);
  CsvRows csv;
  csv.field("scenario").field("strategy");
  for (const VariedPath& each : record.vary) csv.field(each.path);
  for (const char* const name : {"seed", "verdict", "broke", "broke_promised"}) csv.field(name);
  for (const std::string& metric : metrics) csv.field(metric);
  if (record.scale > 1) csv.field("estimated_at_scale");
  if (!record.stopped.empty()) csv.field("stopped");
  const bool has_omissions = algo::any_of(
      record.runs, [](const ComparedRun& run) { return !omission_codes(run.requests).empty(); });
  if (has_omissions) csv.field("not_exercised");
  TreeSet<std::string> split_metrics;
  for (const ComparedRun& run : record.runs) {
    for (const auto& [metric, split] : run.time_splits) split_metrics.insert(metric);
  }
  for (const std::string& metric : split_metrics) {
    for (const TimePart& part : kTimeParts)
      csv.field(metric.substr(0, metric.find('_') + 1) + part.name + "_ns");
  }
  csv.end_row();
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    for (const auto& [cell, seed, run] : positions_of(record, s)) {
      csv.field(record.scenario).field(record.strategies[s]);
      for (const std::string& value : record.values_of(cell)) csv.field(value);
      csv.field(seed);
      csv.field(run.end == RunEnd::whole ? to_name(run.verdict) : to_name(run.end));
      csv.field(names_of(run.broken, false)).field(names_of(run.broken, true));
      for (const std::string& metric : metrics) csv.field(metric_value(run, metric));
      if (record.scale > 1) csv.field(std::uint64_t{record.scale});
      if (!record.stopped.empty()) csv.field(record.stopped);
      if (has_omissions) csv.field(omission_codes(run.requests));
      for (const std::string& metric : split_metrics) {
        const auto split = run.time_splits.find(metric);
        for (const TimePart& part : kTimeParts) {
          const bool is_known = split != run.time_splits.end() &&
                                (split->second.has_detection || part.time != &TimeSplit::detection);
          csv.field(is_known ? std::to_string((split->second.*part.time).count()) : "");
        }
      }
      csv.end_row();
    }
  }
  return csv.take();
}

}  // namespace rejoin::reports
