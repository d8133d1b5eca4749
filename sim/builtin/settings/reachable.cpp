#include "sim/builtin/settings/reachable.hpp"

#include <string_view>

#include "model/algo.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/builtin/settings/doubts.hpp"
#include "sim/builtin/store_run.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

bool can_send(const Schedule& schedule, const MessageSpec& spec) {
  const NodeOptions& node = schedule.node;
  const std::string_view message = spec.name;
  if (spec.kind == kOwnMessage) return false;
  if (message == "NodeHeartbeat" || message == "ReplicaRequest" || message == "ReplicaReply" ||
      message == "ReadIndex")
    return replication_of(node).has_groups;
  if (message.starts_with("Swim")) return node.membership.detector.starts_with("swim");
  if (message == "PhiHeartbeats") return node.membership.detector == "phi-accrual";
  if (message == "ControllerRequest") return node.replication.name == "primary";
  if (message == "ThrottleNotice") return node.sync.throttle_bytes_per_s != 0;
  if (message == "StopReport") return false;  // only after a replica has diverged during a move
  if (message == "MoveReport") return schedule.cluster.nodes > node.partitioning.replication;
  if (message == "DrainReport") return any_fault(schedule, &FaultTraits::removes_member);
  if (message == "FormatRejected") return any_fault(schedule, &FaultTraits::is_rolling);
  if (message == "Envelope" || message.starts_with("Cluster")) return may_found_cluster(schedule);
  return true;
}

bool can_reach(const Schedule& schedule, const ProbeSpec& mark) {
  const NodeOptions& node = schedule.node;
  const std::string_view needs = mark.needs;
  if (needs.empty() || needs == node.replication.name) return true;
  if (needs == "check-quorum") return node.raft.check_quorum;
  if (needs == "evictions") return node.membership.remove_after != kNoLimit;
  if (node.replication.name != "quorum") return false;
  if (needs == "repairs") return has_repair(schedule);
  if (needs == "collection") return true;
  return algo::count(node.sync.mechanisms, needs, &SyncOptions::Mechanism::name) != 0;
}

}  // namespace rejoin::sim
