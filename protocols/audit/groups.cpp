// The invariants of requests.hpp and replicas.hpp in replication/raft.
#include "model/tree_map.hpp"
#include "protocols/audit/timers.hpp"
#include "protocols/replication/raft/replicas.hpp"

namespace rejoin::replication::groups {

void Replicas::audit_state(const ArmedTimers& /*timers*/) const {
  if (has_begun_) requests_.audit(bus_, unsettled_);
}

void Requests::audit(NodeBus& bus, const TreeSet<PartitionId>& reviewed) const {
  for (const Pending& pending : pending_) {
    const raft::Core* const core =
        pending.is_open ? raft_.core_of(group_of(pending.partition)) : nullptr;
    if (core == nullptr || !core->leader()) continue;
    if (core->role() != raft::Role::leader) {
      bus.audit(pending.forwarded.first == core->term(),
                "a waiting request is sent on once another leader is known",
                AUDIT_VALUES(pending.partition, pending.forwarded.first, core->term()));
    } else if (pending.submitted == core->term()) {
      bus.audit(pending.stamp.is_none() ? core->commit() < core->log().last_index() ||
                                              pending.command.action != Action::read
                                        : pending.stamp > core->confirmed(),
                "a read is answered once the leader is confirmed",
                AUDIT_VALUES(pending.partition, pending.stamp, core->confirmed(), core->commit()));
    } else {
      bus.audit(reviewed.contains(pending.partition) || core->is_transferring(),
                "a leader proposes a request as soon as it can",
                AUDIT_VALUES(pending.partition, pending.submitted, core->term()));
    }
  }
}

}  // namespace rejoin::replication::groups
