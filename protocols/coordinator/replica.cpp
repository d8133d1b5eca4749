#include "protocols/coordinator/replica.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/mutant.hpp"
#include "protocols/reconcile/items.hpp"

namespace rejoin {

ReplicaServer::ReplicaServer(Env& env, NodeBus& bus, NodeId self,
                             const ClusterStateMachine& cluster, Store& store, const Gate& gate,
                             const Coordination& coordination)
    : env_(env),
      bus_(bus),
      self_(self),
      cluster_(cluster),
      store_(store),
      gate_(gate),
      coordination_(coordination) {}

bool ReplicaServer::ready() const {
  const PartitionMap& map = *cluster_.state().map;
  return store_.ready() && map.partition_count() != 0 && gate_.may_serve_by(map.epoch);
}

PartitionId ReplicaServer::partition_of_key(const Key& key) const {
  return cluster_.commons().of<RecentKeys>().partition_of(key,
                                                          cluster_.state().map->partition_count());
}

void ReplicaServer::write(Address asker, const ReplicaWrite& message) {
  ReplicaWriteReply reply{.id = message.id,
                          .attempt = message.attempt,
                          .replica = self_,
                          .accepted = false,
                          .version = message.version};
  // Whether a restarted node owns the partition it knows only once it has a map.
  if (!ready()) return bus_.give_reason(fact::Waiting::For::start, message.id);
  const PartitionId partition = partition_of_key(message.record.key);
  // Owners that the coordinator's older map does not name would miss the write for good: their
  // repair may have asked its sources already. It writes anew when it has this map, too.
  const std::vector<NodeId>& owners = cluster_.state().map->owners_of(partition);
  const bool outdated =
      message.epoch < cluster_.state().map->epoch && algo::any_of(owners, [&](NodeId owner) {
        return algo::find(message.owners, owner) == message.owners.end();
      });
  const PartitionMap& map = *cluster_.state().map;
  const bool is_mine = map.epoch < message.epoch || map.takes_writes(self_, partition);
  if (outdated || message.epoch < map.changed_at(partition) || !is_mine) {
    bus_.give_reason(fact::Waiting::For::map, message.id);
    return answer(asker, 0, std::move(reply));
  }
  const StoreWrite written =
      store_.put(partition, message.record, MergeRule::merge, fact::WriteCause::foreground);
  reply.accepted = true;
  answer(asker, written.seq, std::move(reply));
}

void ReplicaServer::read(Address asker, const ReplicaRead& message) {
  answer_read<ReplicaReadReply>(asker, message);
}

void ReplicaServer::read(Address asker, const RepairRead& message) {
  answer_read<RepairReadReply>(asker, message);
}

template <class Answer, class Question>
void ReplicaServer::answer_read(Address asker, const Question& message) {
  Reply sent(std::in_place_type<Answer>);
  auto& reply = std::get<Answer>(sent);
  reply.id = message.id;
  reply.attempt = message.attempt;
  reply.replica = self_;
  if (!ready()) {
    bus_.give_reason(fact::Waiting::For::start, message.id);
    return answer(asker, 0, std::move(sent));
  }
  const PartitionId partition = partition_of_key(message.key);
  // The owners that the coordinator asks may no longer meet every write quorum. It asks again when
  // it has this map.
  const bool is_outdated = message.epoch < cluster_.state().map->changed_at(partition);
  if (is_outdated && !MUTANT("rebalance-no-fence"))
    return bus_.give_reason(fact::Waiting::For::map, message.id);
  if (!may_serve(partition, message.epoch) || !gate_.is_open(partition)) {
    bus_.give_reason(
        may_serve(partition, message.epoch) ? fact::Waiting::For::fence : fact::Waiting::For::map,
        message.id, partition);
    return answer(asker, 0, std::move(sent));
  }
  reply.accepted = true;
  reply.record = store_.get(partition, message.key);
  if constexpr (requires { message.wants_digest; }) {
    if (message.wants_digest && reply.record) {
      reply.digest = reconcile::digest_of(*reply.record);
      reply.record.reset();
    }
  }
  answer(asker, awaited_sequence(partition, message.key), std::move(sent));
}

// A fenced partition takes it, too: what is merged is no older for it.
void ReplicaServer::repair(Address asker, const ReplicaRepair& message) {
  ReplicaRepairReply reply{.id = message.id,
                           .attempt = message.attempt,
                           .round = message.round,
                           .replica = self_,
                           .accepted = false};
  if (!ready()) return;
  const PartitionId partition = partition_of_key(message.record.key);
  if (!may_serve(partition, message.epoch)) return answer(asker, 0, std::move(reply));
  const StoreWrite written =
      store_.put(partition, message.record, MergeRule::merge, fact::WriteCause::repair);
  reply.accepted = true;
  answer(asker, written.seq, std::move(reply));
}

bool ReplicaServer::keep_hint(Address asker, const HintedWrite& message) {
  HintKeeper* const hints = coordination_.hints;
  const bool known = cluster_.state().highest_incarnation(message.owner) != Incarnation{};
  if (hints == nullptr || message.owner == self_ || !known) return false;
  if (!hints->ready()) return true;
  const std::optional<std::uint64_t> seq = hints->keep(message.owner, message.record);
  if (!seq) return true;
  const HintedWriteReply reply{.id = message.id,
                               .attempt = message.attempt,
                               .owner = message.owner,
                               .fallback = self_,
                               .version = message.version};
  waiting_hints_.insert(*seq, {.to = asker, .reply = reply});
  on_hints_durable();
  return true;
}

void ReplicaServer::on_hints_durable() {
  if (coordination_.hints == nullptr) return;
  const std::uint64_t durable =
      MUTANT("sync-hint-not-durable") ? UINT64_MAX : coordination_.hints->durable_sequence();
  waiting_hints_.release(durable,
                         [this](const Waiting& each) { send(each.to, Reply(each.reply)); });
}

void ReplicaServer::direct_read(Address client, const ClientRequest& request) {
  ClientReply reply;
  reply.id = request.id;
  reply.attempt = request.attempt;
  reply.result = ResultKind::unavailable;
  reply.served_by = self_;
  if (!ready()) {
    bus_.give_reason(fact::Waiting::For::start, request.id);
    return answer(client, 0, std::move(reply));
  }
  const PartitionId partition = partition_of_key(request.key);
  if (!gate_.is_open(partition)) {
    bus_.give_reason(fact::Waiting::For::fence, request.id, partition);
    if (gate_.redirects()) redirect(partition, request, reply);
    return answer(client, 0, std::move(reply));
  }
  const std::optional<Record> record = store_.get(partition, request.key);
  show(record ? &*record : nullptr, reply);
  answer(client, awaited_sequence(partition, request.key), std::move(reply));
}

// Each try goes to another of the other owners: the first may be fenced, too.
void ReplicaServer::redirect(PartitionId partition, const ClientRequest& request,
                             ClientReply& reply) const {
  std::vector<Address> others;
  for (const NodeId owner : cluster_.state().map->owners_of(partition)) {
    const Member* const member = cluster_.state().find(owner);
    if (owner != self_ && member != nullptr) others.push_back(member->address);
  }
  if (others.empty()) return;
  reply.result = ResultKind::none;
  reply.leader = others[request.attempt % others.size()];
}

void ReplicaServer::show(const Record* record, ClientReply& reply) const {
  reply.result = ResultKind::not_found;
  if (record == nullptr) return;
  const VersionRules& rules = store_.rules();
  std::vector<Sibling> siblings = shown(rules, *record);
  if (rules.conflict->origins != nullptr) {
    reply.observed = origins_of(rules, *record);
  } else {
    for (const Sibling& each : siblings) reply.observed.push_back(each.origin);
  }
  reply.version = record->version;
  if (record->causality != nullptr) reply.context = record->causality->clock;
  for (Sibling& each : siblings) {
    if (each.deleted) continue;
    if (reply.result == ResultKind::value) {
      reply.others.push_back(std::move(each.value));
    } else {
      reply.result = ResultKind::value;
      reply.value = std::move(each.value);
    }
  }
}

void ReplicaServer::on_durable() {
  waiting_.release(store_.durable_sequence(),
                   [this](const Waiting& each) { send(each.to, Reply(each.reply)); });
}

std::vector<ReplicaServer::LocalReply> ReplicaServer::take_local() {
  return std::exchange(local_, {});
}

// Usually everything is durable, which saves looking the key up again.
std::uint64_t ReplicaServer::awaited_sequence(PartitionId partition, const Key& key) const {
  if (store_.last_sequence() <= store_.durable_sequence()) return 0;
  return store_.sequence_of(partition, key);
}

bool ReplicaServer::may_serve(PartitionId partition, Epoch asker_epoch) const {
  const PartitionMap& map = *cluster_.state().map;
  return map.epoch < asker_epoch || map.owns(self_, partition);
}

void ReplicaServer::answer(Address to, std::uint64_t seq, Reply&& reply) {
  if (seq != 0 && seq > store_.durable_sequence()) {
    waiting_.insert(seq, {.to = to, .reply = std::move(reply)});
    return;
  }
  send(to, std::move(reply));
}

void ReplicaServer::send(Address to, Reply&& reply) {
  if (const auto* client = std::get_if<ClientReply>(&reply)) {
    return send_for_request(env_, to, *client);
  }
  if (to == env_.self()) {
    if (const auto* write = std::get_if<ReplicaWriteReply>(&reply)) local_.emplace_back(*write);
    if (auto* read = std::get_if<ReplicaReadReply>(&reply)) local_.emplace_back(std::move(*read));
    if (const auto* repair = std::get_if<ReplicaRepairReply>(&reply)) local_.emplace_back(*repair);
    if (const auto* hint = std::get_if<HintedWriteReply>(&reply)) local_.emplace_back(*hint);
    return;
  }
  std::visit(
      [&]<class M>(const M& message) {
        if constexpr (std::is_same_v<M, ReplicaRepairReply>) {
          send_for_request(env_, to, message, Purpose::repair, message.round);
        } else if constexpr (std::is_same_v<M, RepairReadReply>) {
          send_for_request(env_, to, message, Purpose::repair);
        } else if constexpr (std::is_same_v<M, HintedWriteReply>) {
          send_for_request(env_, to, message, Purpose::foreground, message.owner.value);
        } else {
          send_for_request(env_, to, message);
        }
      },
      reply);
}

}  // namespace rejoin
