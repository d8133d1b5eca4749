#include "sim/hosting/inspect/separation.hpp"

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "sim/history/transport.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/system/load_kinds.hpp"

namespace rejoin::sim {

void Separation::after_fact(MonotonicTime /*at*/, const FactSource& /*source*/, const Fact& fact) {
  if (has_crossed_ || run_.kernel.traffic().node_bytes != 0) return;
  const Operation& operation = std::get<fact::OperationReturned>(fact).operation;
  if (!has_succeeded(operation) || operation.kind == OperationKind::configure) return;
  const NodeId server = server_of(operation);
  if (history::changes_state(operation)) writers_.try_emplace(operation.key, server);
  const auto writer = writers_.find(operation.key);
  has_crossed_ = writer != writers_.end() && writer->second != server;
}

bool Separation::needs_shared_writes(const RunRecord& record) const {
  const Schedule& schedule = run_.schedule;
  const auto compares_replicas = [](const std::string& name) {
    const InvariantTraits& traits = Invariants::find(name)->traits;
    return traits.reads_replicas && !traits.finds_lost_writes;
  };
  if (schedule.cluster.copies != 1 && algo::any_of(schedule.check, compares_replicas)) return true;
  // Any other check that needs them is violated if clients have used several nodes for a key.
  return has_crossed_ && algo::any_of(record.violations, [](const Violation& each) {
           return each.invariant != "programs-behave";
         });
}

void Separation::add_to(RunRecord& record) const {
  const ClusterOptions& cluster = run_.schedule.cluster;
  if (run_.kernel.traffic().node_bytes != 0 || writers_.empty() ||
      driver_gets(cluster.system, OperationKind::read) ||
      driver_gets(cluster.system, OperationKind::write) || !run_.schedule.expect.violates.empty())
    return;
  const auto has_run = [this](NodeId node) { return run_.world.node(node).starts != 0; };
  if (algo::count_if(nodes_that(cluster, &Role::holds_data), has_run) < 2 ||
      !needs_shared_writes(record))
    return;
  record.warn({"not-a-cluster",
               "the nodes are not a cluster, because they never exchanged a packet; give each "
               "the addresses of its peers, such as {others:8080} in its command"});
}

}  // namespace rejoin::sim
