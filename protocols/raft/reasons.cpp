// Says why a group has no leader, for the replay that explains a failure.
#include "protocols/raft/raft.hpp"

namespace rejoin::raft {

std::vector<NodeId> Core::silent_voters() const {
  std::vector<NodeId> out;
  for (const Server& voter : voters()) {
    const Progress* const peer = peers_.find(voter.node);
    const bool is_silent = role_ == Role::leader
                               ? peer != nullptr && now_ - peer->heard >= options_.heartbeat
                               : !votes_.contains(voter.node);
    if (is_silent) out.push_back(voter.node);
  }
  return out;
}

void Raft::give_reason(const Core& core, fact::Waiting::For what, std::vector<NodeId> on) {
  fact::Waiting reason{
      .what = what, .on = std::move(on), .needed = core.configuration().voter_count()};
  if (core.group() != kClusterGroup)
    reason.partition = PartitionId(core.group().value - kClusterGroup.next().value);
  bus_.publish(reason);
}

void Raft::time_out_with_reason(Core& core) {
  const Role before = core.role();
  std::vector<NodeId> silent = core.silent_voters();
  core.on_timer(env_.now());
  if (before == Role::follower || core.role() == Role::leader) return;
  give_reason(core, before == Role::leader ? fact::Waiting::For::quorum : fact::Waiting::For::votes,
              std::move(silent));
}

}  // namespace rejoin::raft
