// Says why a comparison shows no value for a metric, and what a value leaves out.
#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/comparison.hpp"
#include "reports/comparison/omissions.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/metric.hpp"

namespace rejoin::reports {

namespace unmeasured {
namespace {

// Returns nothing if the run has a value, or if no reason is known.
std::string reason_in(const ComparedRun& run, const std::string& metric) {
  if (run.end != RunEnd::whole || metric_of(run, metric)) return {};
  if (const auto known = run.details.unmeasured.find(metric); known != run.details.unmeasured.end())
    return known->second;
  if (run.metrics.contains(metric) || run.metrics.contains("repair_bytes")) return {};
  const auto spec = algo::find(metric_specs(), metric, &MetricSpec::name);
  if (spec == metric_specs().end() || spec->of == MetricOf::workload) return {};
  if (spec->of == MetricOf::stores) return "the system does not show what its nodes store";
  return metric == "repair_bytes"
             ? "only the built-in store labels its repair traffic; use `recovery-bytes`"
             : "only the built-in store reports that";
}

// Names the candidates that go on sending after their copies agree.
void add_later_traffic(const ComparisonRecord& record, std::vector<std::string>& out) {
  std::vector<std::string> clauses;
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    std::int64_t most = 0;
    for (const ComparedRun& run : runs_of(record, s, {})) {
      if (4 * run.details.bytes_after_recovery > metric_of(run, "recovery_bytes").value_or(0))
        most = std::max(most, run.details.bytes_after_recovery);
    }
    if (most != 0)
      clauses.push_back(metric_text("recovery_bytes", most) + " more in a run of " +
                        record.strategies[s]);
  }
  if (clauses.empty()) return;
  out.push_back("Recovery bytes end at convergence. After it, nodes sent up to " +
                join_words(clauses) + ", beyond the idle rate.");
}

}  // namespace
}  // namespace unmeasured

std::vector<std::string> unmeasured_sentences(const ComparisonRecord& record) {
  std::vector<std::string> metrics = record.metrics.empty() ? main_metrics(record) : record.metrics;
  if (record.metrics.empty()) {
    algo::erase_if(metrics, [&record](const std::string& each) {
      return !(record.goal.is_asked && each == record.goal.minimize) && each != "recovery_bytes" &&
             each != "converged_after_ns";
    });
  }
  // By reason and candidates.
  TreeMap<std::pair<std::string, std::vector<std::string>>, std::vector<std::string>> groups;
  for (const std::string& metric : metrics) {
    TreeMap<std::string, std::vector<std::string>> strategies;
    for (std::size_t s = 0; s < record.strategies.size(); ++s) {
      TreeSet<std::string> reasons;
      for (const ComparedRun& run : runs_of(record, s, {}))
        reasons.insert(unmeasured::reason_in(run, metric));
      reasons.erase("");
      for (const std::string& each : reasons) strategies[each].push_back(record.strategies[s]);
    }
    for (const auto& each : strategies) groups[each].push_back(metric_words(metric));
  }
  std::vector<std::string> out;
  for (const auto& [group, names] : groups) {
    const auto& [reason, strategies] = group;
    out.push_back("Not measured" +
                  (record.strategies.size() > 1 ? " in runs of " + join_words(strategies) : "") +
                  ": " + join_words(names) + ", because " + reason + ".");
  }
  if (algo::count(metrics, "recovery_bytes") != 0) unmeasured::add_later_traffic(record, out);
  return out;
}

}  // namespace rejoin::reports
