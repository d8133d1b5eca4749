#include "protocols/replication/raft/requests.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"

namespace rejoin::replication::groups {

Requests::Requests(const ReplicationParts& parts, Env& env, const Settings& settings,
                   std::function<void(PartitionId)> on_full)
    : self_(parts.self),
      env_(env),
      bus_(parts.bus),
      cluster_(parts.cluster),
      raft_(parts.raft),
      store_(parts.store),
      partitions_(parts.options.partitioning.partitions),
      settings_(settings),
      on_full_(std::move(on_full)) {}

void Requests::begin() {
  has_begun_ = true;
  for (Pending& pending : pending_) serve(pending);
}

void Requests::resume(PartitionId partition) {
  for (Pending& pending : pending_) {
    if (pending.partition == partition) serve(pending);
  }
}

bool Requests::on_request(Address client, const ClientRequest& request) {
  std::optional<Command> command = command_of(request);
  if (!command || request.id.client.is_none()) return false;
  for (Pending& pending : pending_) {
    const RequestId known = pending.command.record.origin;
    if (!pending.is_open || known.client != request.id.client) continue;
    if (known.n > request.id.n) return true;
    pending.is_open = known.n == request.id.n;
    if (!pending.is_open) break;
    pending.client = client;
    pending.attempt = std::max(pending.attempt, request.attempt);
    serve(pending);
    return true;
  }
  algo::erase_if(pending_, [](const Pending& each) { return !each.is_open; });
  const PartitionId partition =
      cluster_.commons().of<RecentKeys>().partition_of(command->record.key, partitions_);
  pending_.push_back({.client = client,
                      .attempt = request.attempt,
                      .is_transaction = request.operation == OperationKind::transaction,
                      .partition = partition,
                      .command = *std::move(command)});
  serve(pending_.back());
  return true;
}

void Requests::serve(Pending& pending) {
  if (!pending.is_open) return;
  if (!has_begun_)
    return bus_.give_reason(fact::Waiting::For::start, pending.command.record.origin);
  const raft::Core* const core = raft_.core_of(group_of(pending.partition));
  if (bus_.gives_reasons()) give_reason(pending, core);
  if (core != nullptr && core->role() == raft::Role::leader) return submit(pending, *core);
  if (settings_.follower_reads && pending.command.action == Action::read && core != nullptr &&
      core->leader() && core->is_caught_up()) {
    const std::pair now(core->term(), pending.attempt);
    if (std::exchange(pending.forwarded, now) == now) return;
    return raft_.ask_read_index(group_of(pending.partition), pending.command.record.origin,
                                pending.attempt);
  }
  const NodeId next = next_hop(pending, core);
  if (!next.is_none()) send(pending, {.leader = raft_.links().address_of(next)});
}

void Requests::give_reason(const Pending& pending, const raft::Core* core) {
  using enum fact::Waiting::For;
  const RequestId request = pending.command.record.origin;
  if (core == nullptr || core->role() != raft::Role::leader) {
    const NodeId next = next_hop(pending, core);
    return bus_.give_reason(next.is_none() ? leader : redirect, request, pending.partition, next);
  }
  std::vector<NodeId> voters;
  for (const fact::RaftServer& each : voters_of(core->configuration())) voters.push_back(each.node);
  bus_.publish(fact::Waiting{core->is_transferring() ? handover : replicas, request,
                             pending.partition, voters, voters.size() / 2 + 1});
}

// None: the request waits here, for an election or for the client's next try.
NodeId Requests::next_hop(const Pending& pending, const raft::Core* core) const {
  if (core != nullptr) {
    if (const std::optional<raft::Server>& leader = core->leader()) return leader->node;
    if (core->is_voter()) return {};
  }
  const ClusterState& state = cluster_.state();
  if (pending.partition.value >= state.map->partition_count()) return {};
  std::vector<NodeId> owners = state.map->owners_of(pending.partition);
  algo::erase_if(owners, [&](NodeId node) { return node == self_ || state.find(node) == nullptr; });
  // Each try goes to another owner, because the first may be down.
  return owners.empty() ? NodeId{} : owners[pending.attempt % owners.size()];
}

void Requests::submit(Pending& pending, const raft::Core& core) {
  if (pending.submitted == core.term()) return;
  const GroupId group = group_of(pending.partition);
  pending.stamp = {};
  if (pending.command.action == Action::read && settings_.reads != Reads::log) {
    pending.submitted = core.term();
    pending.stamp = raft_.begin_read(group);
    if (core.confirmed() >= pending.stamp) answer(pending, true);
    return;
  }
  // The log orders the writes. A version only shows when the leader accepted one.
  if (store_.options().versions != VersionScheme::none) {
    pending.command.record.version = {.timestamp = env_.wall_now(), .writer = self_};
  }
  const raft::Proposed proposed = raft_.propose(group, encode(pending.command));
  if (proposed.index) pending.submitted = core.term();
  if (proposed.refusal == raft::Refusal::too_much_uncommitted) on_full_(pending.partition);
}

void Requests::answer_read(RequestId read) {
  for (Pending& pending : pending_) {
    if (pending.is_open && pending.command.action == Action::read &&
        pending.command.record.origin == read)
      answer(pending, true);
  }
}

void Requests::answer_confirmed(PartitionId partition) {
  const raft::Core& core = *raft_.core_of(group_of(partition));
  for (Pending& pending : pending_) {
    if (!pending.is_open || pending.partition != partition || pending.stamp.is_none()) continue;
    if (pending.submitted == core.term() && pending.stamp <= core.confirmed())
      answer(pending, true);
  }
}

void Requests::on_applied(PartitionId /*partition*/, const Command& command, bool succeeded) {
  for (Pending& pending : pending_) {
    if (pending.is_open && pending.command.record.origin == command.record.origin) {
      answer(pending, succeeded);
    }
  }
}

void Requests::answer(Pending& pending, bool succeeded) {
  const Command& command = pending.command;
  ClientReply reply{.result = ResultKind::ok};
  if (command.action == Action::compare_and_set) reply.value = succeeded ? "[true]" : "[false]";
  if (command.action != Action::read) return send(pending, std::move(reply));
  std::optional<Record> record = store_.get(pending.partition, command.record.key);
  const bool exists = record && !record->deleted;
  if (pending.is_transaction) {
    reply.value = "[" + (record && exists ? record->value : "null") + "]";
    return send(pending, std::move(reply));
  }
  reply.result = exists ? ResultKind::value : ResultKind::not_found;
  if (record) {
    reply.value = std::move(record->value);
    reply.observed = {record->origin};
    reply.version = record->version;
  }
  send(pending, std::move(reply));
}

void Requests::send(Pending& pending, ClientReply reply) {
  pending.is_open = false;
  reply.id = pending.command.record.origin;
  reply.attempt = pending.attempt;
  reply.served_by = self_;
  send_for_request(env_, pending.client, reply);
}

}  // namespace rejoin::replication::groups
