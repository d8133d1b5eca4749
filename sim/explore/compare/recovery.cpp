#include "sim/explore/compare/recovery.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/listing.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/system/measures/recovery_cost.hpp"
#include "sim/system/reads/readability.hpp"

namespace rejoin::sim::planning {

namespace recovery_goal {
namespace {

bool is_of_recovery(const std::string& metric) {
  return metric == kConvergedAfter || metric == kRecoveryBytes || metric == kIdleRate;
}

bool needs_builtin_node(const std::string& metric) {
  const auto spec = algo::find(metric_specs(), metric, &MetricSpec::name);
  return spec != metric_specs().end() && !is_of_recovery(metric) &&
         (spec->of == MetricOf::builtin || spec->of == MetricOf::cost);
}

}  // namespace
}  // namespace recovery_goal

bool needs_repair_measured(const CompareRequest& command, const Scenario& scenario,
                           const Schedule& schedule) {
  using recovery_goal::is_of_recovery;
  Schedule measured = schedule;
  measured.limits.measure_repair = true;
  const auto sets_it = [](const auto& each) {
    return same_name(each.path, "limits.measure-repair");
  };
  if (capabilities_of(schedule).reports_internals || schedule.limits.measure_repair ||
      !obstacle_to_watching(measured).empty() ||
      algo::any_of(command.selection.overrides, sets_it) || algo::any_of(command.vary, sets_it))
    return false;
  const Goal& goal = scenario.question().goal;
  const auto is_required = [](const Requirement& each) {
    return !each.is_default && is_of_recovery(each.metric);
  };
  const auto needs_agreement = [](const std::string& name) {
    const InvariantTraits& traits = Invariants::find(name)->traits;
    return traits.reads_replicas && !traits.finds_lost_writes;
  };
  return is_of_recovery(goal.minimize) || algo::any_of(goal.require, is_required) ||
         algo::any_of(command.metrics, is_of_recovery) ||
         algo::any_of(scenario.thresholds(), is_of_recovery, &Threshold::metric) ||
         algo::any_of(schedule.check, needs_agreement) || scenario.has_system_file();
}

void rank_by_recovery(Plan& plan) {
  ComparisonRecord& record = plan.record;
  bool has_builtin = false;
  bool has_system_file = false;
  TreeSet<std::uint32_t> sizes;
  for (const std::vector<Scenario>& cells : plan.scenarios) {
    const auto schedule = cells.front().materialise(record.first_seed);
    if (!schedule) continue;
    has_builtin = has_builtin || capabilities_of(*schedule).reports_internals;
    has_system_file = has_system_file || cells.front().has_system_file();
    sizes.insert(schedule->cluster.nodes);
  }
  if (has_builtin && !has_system_file) return;
  if (has_builtin && sizes.size() > 1) {
    plan.notes.emplace_back(
        "note: the system of a file keeps its own number of nodes, and more nodes send more "
        "bytes\n");
  }
  Goal& goal = record.goal;
  if (!goal.maximizes && recovery_goal::needs_builtin_node(goal.minimize)) {
    if (goal.has_metric) {
      plan.notes.push_back("note: only the built-in store has `" + written_name(goal.minimize) +
                           "`, so this ranks by `recovery-bytes`\n");
    }
    goal.minimize = kRecoveryBytes;
  }
  for (VariedPath& each : record.vary) {
    each.is_choice = goal.minimize == kRecoveryBytes && !each.is_from_file &&
                     normal_name(each.path).starts_with("cluster.system");
  }
}

}  // namespace rejoin::sim::planning
