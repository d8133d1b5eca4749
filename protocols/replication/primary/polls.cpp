#include "protocols/replication/primary/polls.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"

namespace rejoin::replication::primary {

Replica& Polls::wake(PartitionId partition) {
  Replica& replica = replicas_[partition.value];
  if (std::exchange(replica.is_awake, true)) return replica;
  awake_.push_back(partition);
  if (replica.follower) peers_[replica.follower->primary()].sender.positions().wake(partition);
  if (!replica.leader) return replica;
  update(partition);
  for (const auto& [node, progress] : replica.leader->followers())
    peers_[node].receiver.positions().wake(partition);
  return replica;
}

void Polls::update(PartitionId partition) {
  Leader& leader = *replicas_[partition.value].leader;
  for (const auto& [node, progress] : leader.followers()) {
    Peer& peer = peers_[node];
    const PolledPositions& known = peer.receiver.positions();
    if (!known.awake().contains(partition) && known.all().contains(partition))
      leader.on_idle_poll(node, peer.last.serial, peer.last.at);
  }
}

void Polls::wake_all(const PolledPositions& positions) {
  if (!positions.has_sleepers()) return;
  for (const auto& [partition, position] : positions.all()) wake(partition);
}

std::vector<PartitionId> Polls::begin_tick() {
  for (auto& [node, peer] : peers_) {
    if (!is_heard(node)) wake_all(peer.sender.positions());
  }
  for (auto& [node, peer] : peers_) {
    if (peer.lagging.empty()) continue;
    for (const PartitionId partition : awake_) peer.lagging.erase(partition);
  }
  // Partitions are distinct: no ties.
  std::sort(awake_.begin(), awake_.end());
  return std::exchange(awake_, {});
}

// A follower that seldom polls would not notice that a broken stream has lost its entries.
void Polls::on_visited(PartitionId partition) {
  const Leader* const leader = replicas_[partition.value].leader.get();
  if (leader == nullptr || context_.settings.poll <= kTick) return;
  const auto note_if_behind = [&](NodeId node) {
    if (!node.is_none() && !leader->is_current(node)) peers_[node].lagging.insert(partition);
  };
  std::ranges::for_each(context_.map().owners_of(partition), note_if_behind);
  if (const Move* const move = context_.map().move_of(partition)) note_if_behind(move->to);
}

void Polls::add_messages() {
  for (auto& [node, peer] : peers_) {
    if (!peer.lagging.empty()) prompt(node, Prompt::poll);
    if (peer.sender.positions().has_sleepers()) context_.positions[{node, Purpose::consensus}];
  }
}

void Polls::try_to_sleep(PartitionId partition, const Input& in) {
  Replica& replica = replicas_[partition.value];
  bool sleeps = !replica.is_cleanup_due || !context_.is_assigned(context_.self, partition);
  if (replica.leader) {
    sleeps = sleeps && replica.leader->may_sleep(in);
    on_visited(partition);  // A held request may have grown its log since the visit.
  } else if (replica.follower) {
    sleeps = sleeps && replica.follower->state() == Follower::State::following &&
             replica.log->is_durable() &&
             peers_[replica.follower->primary()].sender.positions().put_to_sleep(partition);
  }
  replica.is_awake = !sleeps;
  if (!sleeps) awake_.push_back(partition);
}

bool Polls::is_idle(const LogFetch& fetch, const Position& position) const {
  const Replica& replica = replicas_[position.partition.value];
  const Holders& in_sync = context_.leaderships[position.partition.value].state.in_sync;
  if (replica.is_awake || !replica.leader || find_holder(in_sync, fetch.from.node) == nullptr)
    return false;
  const auto known = replica.leader->followers().find(fetch.from.node);
  return known != replica.leader->followers().end() && known->second.is_idle_poll(fetch, position);
}

void Polls::on_fetch(LogFetch& fetch) {
  if (!fetch.session) return;
  Peer& peer = peers_[fetch.from.node];
  PolledPositions& known = peer.receiver.positions();
  if (fetch.session->is_full || fetch.from != peer.last.from) wake_all(known);
  if (fetch.from != peer.last.from) peer.last = {.from = fetch.from};
  for (const PartitionId partition : fetch.session->dropped) {
    if (known.all().contains(partition)) wake(partition);
  }
  for (const Position& each : fetch.positions) wake(each.partition);
  if (!peer.receiver.complete(fetch)) return prompt(fetch.from.node, Prompt::full_poll);
  if (fetch.serial <= peer.last.serial) return;
  peer.last = {.from = fetch.from, .serial = fetch.serial, .at = context_.env.now()};
  algo::erase_if(fetch.positions, [&](const Position& each) {
    return is_idle(fetch, each) && known.put_to_sleep(each.partition);
  });
}

void Polls::on_batches(const LogBatches& message) {
  Peer& peer = peers_[message.from];
  peer.heard = context_.env.now();
  if (message.batches.empty()) peer.sender.on_answer(message.prompt);
}

void Polls::expect(NodeId primary) {
  std::optional<MonotonicTime>& heard = peers_[primary].heard;
  if (!heard) heard = context_.env.now();
}

bool Polls::is_heard(NodeId primary) const {
  const auto peer = peers_.find(primary);
  return peer != peers_.end() &&
         peer->second.heard > context_.env.now() - context_.settings.poll - 2 * kTick;
}

bool Polls::prepare(NodeId primary, LogFetch& poll) {
  return peers_[primary].sender.prepare(poll, context_.env.now(), context_.settings.poll);
}

Prompt Polls::take_prompt(NodeId follower) {
  return std::exchange(peers_[follower].prompt, Prompt::none);
}

void Polls::prompt(NodeId node, Prompt wanted) {
  context_.batches[{node, Purpose::consensus}];
  peers_[node].prompt = std::max(peers_[node].prompt, wanted);
}

}  // namespace rejoin::replication::primary
