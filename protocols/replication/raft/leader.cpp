// How the leader of a partition brings its group's configuration in line with the map.
#include <algorithm>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "protocols/replication/raft/replicas.hpp"

namespace rejoin::replication::groups {

bool Replicas::on_request(Address from, const ReplicaRequest& request) {
  const PartitionId partition = request.partition;
  const raft::ServerId asker = request.server;
  if (partition.value >= replicas_.size() || asker.is_none() || asker.incarnation.is_none()) {
    return false;
  }
  Replica& replica = replicas_[partition.value];
  if (replica.state == nullptr) return true;
  const GroupId group = group_of(partition);
  const raft::Core& core = *raft_.core_of(group);
  if (core.role() != raft::Role::leader) {
    // A leader never asks, so this one is gone, although its node is live.
    const std::optional<raft::Server>& leader = core.leader();
    if (leader && leader->node == asker.node) raft_.wake(group);
    return true;
  }
  const Epoch epoch = map().changed_at(partition);
  if (epoch < request.epoch) {
    if (replica.newer <= epoch) replica.newer_since = env_.now();
    replica.newer = std::max(replica.newer, request.epoch);
    look_again(partition);
    return true;
  }
  if (epoch < replica.state->epoch() || core.refuse_change()) return true;
  const raft::Server* const listed = core.configuration().find(asker.node);
  const bool is_new = listed == nullptr || listed->incarnation < asker.incarnation;
  if (is_new && asker.node != self_ && is_wanted(asker.node, partition)) {
    raft_.links().set_address(asker.node, from);
    // The core makes it a learner, unless `raft.learners` is off.
    const raft::Server server{asker.node, asker.incarnation, Address(asker.node.value), true};
    change(partition, {.set = server, .remove = {}});
    if (is_joint_ || layout_.of(asker.node).is_preferred) look_again(partition);
    return true;
  }
  // An empty replica knows no other node to send heartbeats to, so the group may have given it up.
  if (listed != nullptr) raft_.wake(group);
  const ReplicaReply reply{.partition = partition,
                           .server = asker,
                           .epoch = epoch,
                           .term = core.term(),
                           .commit = core.commit(),
                           .configuration = core.configuration()};
  if (asker.node == self_) return on_reply(from, reply);
  // The network draws by the tag, so a repeated reply with the same one would be lost again.
  env_.send_message(from, reply, Purpose::membership, mix(partition.value, epoch.value),
                    static_cast<std::uint32_t>(env_.now().time_since_epoch().count()));
  return true;
}

bool Replicas::remove_unwanted(PartitionId partition, const raft::Core& core) {
  if (core.is_transferring()) return false;
  const Replica& replica = replicas_[partition.value];
  const Epoch epoch = map().changed_at(partition);
  const bool is_outdated = epoch < replica.newer;
  std::vector<NodeId> successors;
  NodeId unwanted;
  for (const raft::Server& server : core.configuration().servers) {
    if (is_outdated || is_wanted(server.node, partition)) {
      successors.push_back(server.node);
    } else if (unwanted.is_none() || unwanted == self_) {
      unwanted = server.node;
    }
  }
  if (is_outdated) {
    // A node that the cluster has evicted receives no more maps, and would block every move.
    if (env_.now() - replica.newer_since > 2 * options_.election.max) {
      raft_.transfer_leadership(group_of(partition), successors);
    }
    return false;
  }
  if (partition.value >= map().partition_count() || epoch < replica.state->epoch()) return true;
  // An uncommitted change may yet be lost, or be one by a newer map.
  if (core.refuse_change()) return false;
  const bool are_voters = !is_joint_ || promote_owners(partition, core);
  if (core.refuse_change()) return false;
  if (unwanted.is_none()) return follow_preference(partition, core) && are_voters;
  const Move* const move = map().move_of(partition);
  if (move != nullptr && move->from == unwanted && cluster_.state().find(move->to) != nullptr) {
    // The new owner may have lost its disk since it was promoted.
    const raft::Server* const successor = core.configuration().find(move->to);
    if (successor == nullptr || !successor->voter) return false;
  }
  if (unwanted == self_) {
    raft_.transfer_leadership(group_of(partition), successors);
  } else {
    change(partition, {.set = std::nullopt, .remove = unwanted});
  }
  return false;
}

// Joint consensus: a learner that has become an owner takes the place of the voters that are none.
bool Replicas::promote_owners(PartitionId partition, const raft::Core& core) {
  std::vector<NodeId> voters;
  bool has_learner = false;
  bool promotes = false;
  for (const raft::Server& server : core.configuration().servers) {
    if (!map().owns(server.node, partition)) continue;
    has_learner = has_learner || !server.voter;
    if (!server.voter && !core.is_current(server.node)) continue;
    voters.push_back(server.node);
    promotes = promotes || !server.voter;
  }
  if (!promotes) return !has_learner;
  if (voters.size() < map().owners_of(partition).size()) {
    // While another owner is missing, the group needs every voter that it has.
    for (const raft::Server& server : core.configuration().servers) {
      if (server.voter && !contains(voters, server.node)) voters.push_back(server.node);
    }
  }
  change(partition, {.set = std::nullopt, .remove = {}, .voters = voters});
  return false;
}

bool Replicas::follow_preference(PartitionId partition, const raft::Core& core) {
  if (layout_.of(self_).is_preferred) return true;
  std::vector<NodeId> preferred = map().owners_of(partition);
  algo::erase_if(preferred, [this](NodeId node) { return !layout_.of(node).is_preferred; });
  if (preferred.empty()) return true;
  // An evicted node receives no maps, so it would have to give the leadership back.
  algo::erase_if(preferred, [&](NodeId node) {
    return !core.is_current(node) || cluster_.state().find(node) == nullptr;
  });
  // Writes stop during a transfer, so one that fails is not repeated at once.
  MonotonicTime& next = replicas_[partition.value].next_transfer;
  if (env_.now() >= next && !preferred.empty() &&
      raft_.transfer_leadership(group_of(partition), preferred))
    next = env_.now() + 10 * options_.election.max;
  return false;
}

// If the core rejects it, the next request or review tries again.
void Replicas::change(PartitionId partition, const raft::MemberChange& change) {
  const Command command{.action = Action::place, .epoch = map().changed_at(partition)};
  raft_.wake(group_of(partition));
  raft_.propose_member(group_of(partition), change, encode(command));
}

}  // namespace rejoin::replication::groups
