#include "sim/explore/fuzz/checkup/premise.hpp"

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

std::string unmet_premise(const Schedule& schedule, const RunRecord& record) {
  // Refusing the writes of a minority is what the stories with a partition hope for.
  const auto cuts_links = [](const FaultRecord& each) {
    return Faults::find(each.fault)->traits.ended_by_heal;
  };
  if (algo::any_of(record.faults, cuts_links)) return {};
  const std::vector<NodeId> replicas = nodes_that(schedule.cluster, &Role::holds_data);
  NodeId spared;
  for (const Operation& write : record.history) {
    if (write.kind != OperationKind::write) continue;
    std::vector<NodeId> down;
    for (const Outage& each : record.outages) {
      if (each.from < write.invoked && write.invoked < each.until) down.push_back(each.node);
    }
    if (down.size() != 1 || replicas.size() < 2 || down.front() == write.via ||
        algo::count(replicas, down.front()) == 0)
      continue;
    if (write.result == ResultKind::ok) return {};
    spared = down.front();
  }
  if (spared.is_none()) return {};
  return "no write succeeded while " + to_name(spared) + " was down; its repair was not tested";
}

bool has_refused_all_writes(const RunRecord& record) {
  bool has_tried = false;
  for (const Operation& write : record.history) {
    const auto is_in_force = [&write](const FaultRecord& each) {
      return each.at <= write.invoked && write.invoked < each.until;
    };
    if (write.kind != OperationKind::write || algo::none_of(record.faults, is_in_force)) continue;
    if (write.result == ResultKind::ok) return false;
    has_tried = true;
  }
  return has_tried;
}

}  // namespace rejoin::sim
