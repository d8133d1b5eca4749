#include "protocols/coordinator/coordinator.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "protocols/coordinator/coordinator_impl.hpp"
#include "protocols/node/dispatch.hpp"

namespace rejoin {

REGISTER_MESSAGE(ClientRequest, Purpose::foreground);
REGISTER_MESSAGE(ClientReply, Purpose::foreground);
REGISTER_MESSAGE(Overloaded, Purpose::foreground);
REGISTER_MESSAGE(LocateRequest, Purpose::foreground);
REGISTER_MESSAGE(LocateReply, Purpose::foreground);
REGISTER_MESSAGE(MapRequest, Purpose::foreground);
REGISTER_MESSAGE(MapReply, Purpose::foreground);
REGISTER_MESSAGE(MapNotice, Purpose::foreground);
REGISTER_MESSAGE(ReplicaWrite, Purpose::foreground);
REGISTER_MESSAGE(ReplicaWriteReply, Purpose::foreground);
REGISTER_MESSAGE(ReplicaRead, Purpose::foreground);
REGISTER_MESSAGE(ReplicaReadReply, Purpose::foreground);
REGISTER_MESSAGE(ReplicaRepair, Purpose::repair);
REGISTER_MESSAGE(ReplicaRepairReply, Purpose::repair);
REGISTER_MESSAGE(RepairRead, Purpose::repair);
REGISTER_MESSAGE(RepairReadReply, Purpose::repair);
REGISTER_MESSAGE(HintedWrite, Purpose::foreground);
REGISTER_MESSAGE(HintedWriteReply, Purpose::foreground);

using coordinator_detail::is_write;

// ---- Requests ------------------------------------------------------------------------------

void Coordinator::Impl::handle(Address from, const ClientRequest& message) {
  if (message.direct) return replica.direct_read(from, message);
  const bool configures = message.operation == OperationKind::configure;
  if (!configures && !replica.ready()) {
    bus.give_reason(fact::Waiting::For::start, message.id);
    // A write is left unanswered: the client tries elsewhere, and nothing has happened here.
    if (message.operation == OperationKind::read) {
      ClientReply reply;
      reply.result = ResultKind::unavailable;
      send_answer(from, message, std::move(reply));
    }
    return;
  }
  const auto [at, fresh] = requests.try_emplace(message.id.client);
  Request& request = at->second;
  if (!fresh && message.id.n < request.message.id.n) return;  // late: its client has gone on
  if (fresh || message.id.n > request.message.id.n) {
    // The client has asked elsewhere since, may have its acknowledgement, and may have written
    // again: a version that is given only now would be newer than what came after this write.
    if (changes_key(message.operation) && message.expires != WallTime{} &&
        message.expires < env.wall_now()) {
      bus.give_reason(fact::Waiting::For::expiry, message.id);
      bus.publish(fact::RequestExpired{message.id, env.wall_now() - message.expires});
      if (fresh) requests.erase(at);
      return;
    }
    request = Request();
    request.message = message;
    date_if_sent_before_start(request.message);
    request.client = from;
    configuring.erase(message.id.client);
    env.disarm(TimerId(message.id.client.value));
    return start(request);
  }
  if (message.attempt < request.message.attempt) return;
  const bool again = message.attempt > request.message.attempt;
  request.message.attempt = message.attempt;
  request.client = from;
  if (request.answered && message.operation != OperationKind::read) {
    return answer(request, ResultKind::ok);  // the answer was lost, the effect was not
  }
  if (again) start(request);
}

// Such a request may be a duplicate of one that the previous process has acknowledged. Like a
// retry, it takes the client's time, so that it cannot overwrite the writes that followed it.
void Coordinator::Impl::date_if_sent_before_start(ClientRequest& message) const {
  const Duration uptime = env.now() - started;
  if (uptime >= options.client_try || message.issued != WallTime{} || message.expires == WallTime{})
    return;
  const WallTime sent = message.expires - options.client_try;
  if (sent < env.wall_now() - uptime) message.issued = sent;
}

void Coordinator::Impl::start(Request& request) {
  switch (request.message.operation) {
    case OperationKind::write:
    case OperationKind::remove:
    case OperationKind::increment:
    case OperationKind::add:
    case OperationKind::discard:
      return start_write(request);
    case OperationKind::read:
      return start_read(request);
    case OperationKind::configure:
      return start_configure(request);
    case OperationKind::transaction:  // on_request rejects it
      break;
  }
}

void Coordinator::Impl::give_reason(const Request& request) {
  if (!bus.gives_reasons()) return;
  std::vector<NodeId> silent = request.owners;
  algo::erase_if(silent, [&](NodeId owner) {
    return algo::count(request.holders, owner) != 0 || !counts(request, owner) ||
           algo::count(request.answers, owner, &ReplicaReadReply::replica) != 0;
  });
  bus.publish(
      fact::Waiting{fact::Waiting::For::replicas, request.message.id, {}, silent, request.needed});
}

void Coordinator::Impl::find_owners(Request& request) {
  const PartitionMap& map = *cluster.state().map;
  const PartitionId partition = replica.partition_of_key(request.message.key);
  store.prefetch(partition, request.message.key);
  request.owners = map.owners_of(partition);
  const Move* const move = is_write(request) ? map.move_of(partition) : nullptr;
  request.move = move == nullptr ? Move{} : *move;
  const NodeId other = request.move.is_switched ? request.move.from : request.move.to;
  if (!other.is_none()) request.owners.push_back(other);
  request.epoch = map.epoch;
  // Of the copies asked for, not of the owners in the map: those are fewer where members are, and a
  // coordinator that was removed and has not heard of it still counts all.
  request.needed = request.message.level == Consistency::local_quorum
                       ? local_majority(request, {})
                       : replicas_needed(request.message.level, replication);
}

// In a site without a copy, local-quorum is a quorum of all owners.
bool Coordinator::Impl::counts(const Request& request, NodeId owner) const {
  if (request.message.level != Consistency::local_quorum) return true;
  const auto is_local = [this](NodeId node) {
    return machines.of(node).region() == machines.of(self).region();
  };
  const auto stays_local = [&](NodeId node) {
    return is_local(node) && node != request.move.from && node != request.move.to;
  };
  return is_local(owner) || algo::none_of(request.owners, stays_local);
}

std::size_t Coordinator::Impl::local_majority(const Request& request, NodeId absent) const {
  const auto owners = algo::count_if(
      request.owners, [&](NodeId node) { return node != absent && counts(request, node); });
  return static_cast<std::size_t>(owners) / 2 + 1;
}

void Coordinator::Impl::start_configure(Request& request) {
  const RequestId id = request.message.id;
  const auto& sessions = cluster.state().sessions;
  const auto session = sessions.find(id.client);
  if (session != sessions.end() && session->second >= id.n) {
    // Took effect already. A later one of this client has, too: nobody waits for this answer.
    if (session->second == id.n) answer(request, ResultKind::ok);
    return;
  }
  const Term term = consensus.term(kClusterGroup);
  // Under way; whatever its fate, a second copy in the log would not change it.
  if (request.proposed == term && consensus.leads(kClusterGroup)) return;
  const ClusterCommand command = command::ChangeSetting{
      .request = id, .name = request.message.key, .value = request.message.value};
  if (consensus.propose(kClusterGroup, encode(command)).index) {
    request.proposed = term;
    configuring.insert(id.client);
    return;
  }
  const std::optional<raft::Server> leader = consensus.leader(kClusterGroup);
  bus.give_reason(leader ? fact::Waiting::For::redirect : fact::Waiting::For::leader, id, {},
                  leader ? leader->node : NodeId{});
  if (!leader || leader->node == self) return;  // nobody to name: the client tries elsewhere
  ClientReply reply;
  reply.leader = leader->address;
  send_answer(request.client, request.message, std::move(reply));
}

void Coordinator::Impl::answer_configured() {
  const auto& sessions = cluster.state().sessions;
  for (auto at = configuring.begin(); at != configuring.end();) {
    Request& request = requests.at(*at);
    const auto session = sessions.find(*at);
    if (session != sessions.end() && session->second >= request.message.id.n) {
      at = configuring.erase(at);
      if (session->second == request.message.id.n) answer(request, ResultKind::ok);
    } else {
      ++at;
    }
  }
}

coordinator_detail::Request* Coordinator::Impl::find_open(const RequestId& id) {
  const auto at = requests.find(id.client);
  if (at == requests.end() || at->second.message.id != id || at->second.answered) return nullptr;
  return &at->second;
}

void Coordinator::Impl::handle_local_replies() {
  // A local answer may make the coordinator ask the next candidate, which is another node.
  for (const ReplicaServer::LocalReply& reply : replica.take_local()) {
    std::visit([this](const auto& message) { handle(message); }, reply);
  }
}

void Coordinator::Impl::answer(Request& request, ResultKind result) {
  if (result == ResultKind::unavailable) give_reason(request);
  request.answered = true;
  ClientReply reply;
  reply.result = result;
  reply.version = request.version;
  // Where the write is all that is left of the key, its client knows all of it. Of siblings that it
  // has not read it is told nothing: its next write would replace them.
  if (request.made && siblings_of(*request.made).size() == 1) {
    reply.context = request.made->causality->clock;
  }
  if (request.message.operation == OperationKind::read) {
    env.disarm(TimerId(request.message.id.client.value));
  }
  configuring.erase(request.message.id.client);
  send_answer(request.client, request.message, std::move(reply));
}

bool Coordinator::Impl::locate(Address from, const LocateRequest& message) {
  const Member* const member = cluster.state().find(message.node);
  if (member == nullptr) return true;
  env.send_message(from, LocateReply{.node = message.node, .address = member->address},
                   Purpose::foreground, mix(from.value, message.node.value),
                   static_cast<std::uint32_t>(env.now().time_since_epoch().count()));
  return true;
}

namespace {

// Of one node. Those beyond find out when they ask again.
constexpr std::size_t kWatchersMax = 10'000;

}  // namespace

bool Coordinator::Impl::show_map(Address from, const MapRequest& message) {
  if (message.number == 0) return false;
  if (!replica.ready()) return true;  // the client asks elsewhere
  if (map_watchers.size() < kWatchersMax) map_watchers.insert(from);
  env.send_message(from, MapReply{.number = message.number, .map = *cluster.state().map},
                   Purpose::foreground, mix(from.value, MapReply::kind.value),
                   static_cast<std::uint32_t>(message.number));
  return true;
}

// Once each, as a watch of ZooKeeper's: whoever asks for the map watches again.
void Coordinator::Impl::notify_watchers() {
  const Epoch epoch = cluster.state().map->epoch;
  for (const Address client : std::exchange(map_watchers, {})) {
    env.send_message(client, MapNotice{.epoch = epoch}, Purpose::foreground,
                     mix(client.value, epoch.value));
  }
}

void Coordinator::Impl::send_answer(Address client, const ClientRequest& message,
                                    ClientReply reply) {
  reply.id = message.id;
  reply.attempt = message.attempt;
  reply.served_by = self;
  send_for_request(env, client, reply);
}

// ---- The component -------------------------------------------------------------------------

Coordinator::Coordinator(Env& machine, NodeBus& bus, NodeId self, CoordinatorOptions options,
                         const ClusterStateMachine& cluster, raft::Consensus& consensus,
                         Store& store, const Gate& gate, const Coordination& coordination,
                         const PartitioningOptions& partitioning, const Layout& layout)
    : impl_(std::make_unique<Impl>(machine, bus, self, options, cluster, consensus, store, gate,
                                   coordination, partitioning, layout)) {}
Coordinator::~Coordinator() = default;

void Coordinator::start() {
  impl_->started = impl_->env.now();
}

bool Coordinator::Impl::on_request(Address from, const ClientRequest& message) {
  const bool is_level = coordination.requests != nullptr || message.level <= kLastConsistency;
  const bool well_formed = !message.id.is_none() && message.operation <= kLastOperationKind &&
                           message.context.well_formed() && is_level &&
                           (!message.direct || message.operation == OperationKind::read);
  if (!well_formed) return false;
  // The client has been told to try elsewhere, so a duplicate must not get a later timestamp here.
  const auto shed = last_shed.find(message.id.client);
  if (shed != last_shed.end() && std::pair(message.id.n, message.attempt) <= shed->second)
    return true;
  if (coordination.requests != nullptr && !message.direct &&
      message.operation != OperationKind::configure) {
    return coordination.requests->on_request(from, message);
  }
  if (message.operation == OperationKind::transaction) return false;
  handle(from, message);
  return true;
}

template <class M, void (ReplicaServer::*kServe)(Address, const M&)>
bool Coordinator::Impl::serve(Address from, const M& message) {
  if (message.id.is_none()) return false;
  if constexpr (requires { message.record; }) {
    if (!replica.takes(message.record)) return false;
  }
  (replica.*kServe)(from, message);
  return true;
}

bool Coordinator::Impl::on_hint(Address from, const HintedWrite& message) {
  return !message.id.is_none() && replica.takes(message.record) && replica.keep_hint(from, message);
}

template <class M>
bool Coordinator::Impl::on_reply(Address /*from*/, const M& reply) {
  if constexpr (requires { reply.record; }) {
    if (reply.record && !replica.takes(*reply.record)) return false;
  }
  handle(reply);
  return true;
}

bool Coordinator::Impl::on_message(Address from, MessageKind kind, ByteView body) {
  if (is_client(from)) {
    return dispatch<&Impl::on_request, &Impl::locate, &Impl::show_map>(*this, from, kind, body);
  }
  heard(from);
  return dispatch<
      &Impl::serve<ReplicaWrite, &ReplicaServer::write>, &Impl::on_reply<ReplicaWriteReply>,
      &Impl::serve<ReplicaRead, &ReplicaServer::read>, &Impl::on_reply<ReplicaReadReply>,
      &Impl::serve<ReplicaRepair, &ReplicaServer::repair>, &Impl::on_reply<ReplicaRepairReply>,
      &Impl::serve<RepairRead, &ReplicaServer::read>, &Impl::on_reply<RepairReadReply>,
      &Impl::on_hint, &Impl::on_reply<HintedWriteReply>>(*this, from, kind, body);
}

bool Coordinator::on_message(Address from, MessageKind kind, ByteView body) {
  if (!impl_->on_message(from, kind, body)) return false;
  impl_->handle_local_replies();
  return true;
}

void Coordinator::shed(Address client, ByteView body) {
  const std::optional<ClientRequest> request = decode<ClientRequest>(body);
  if (!request) return;
  impl_->bus.give_reason(fact::Waiting::For::queue, request->id);
  auto& last = impl_->last_shed[request->id.client];
  last = std::max(last, std::pair(request->id.n, request->attempt));
  send_for_request(impl_->env, client, Overloaded{request->id, request->attempt, impl_->self});
}

void Coordinator::on_timer(TimerId timer) {
  if (timer == coordinator_detail::kMissedTimer) {
    impl_->keep_missed();
    return impl_->handle_local_replies();
  }
  if (timer == coordinator_detail::kRepairTimer) return impl_->end_repairs();
  impl_->on_timeout(ClientId(static_cast<std::uint32_t>(timer.value)));
  impl_->handle_local_replies();
}

// Its files are the store's.
void Coordinator::on_io(const IoDone& /*done*/) {}

void Coordinator::on_local(const LocalEvent& event) {
  if (std::holds_alternative<local::StoreDurable>(event)) impl_->on_durable();
  if (std::holds_alternative<local::HintsDurable>(event)) impl_->replica.on_hints_durable();
  if (const auto* changed = std::get_if<local::ClusterChanged>(&event)) {
    impl_->follow_members();
    if (changed->old_map != nullptr) {
      impl_->follow_map();
      impl_->notify_watchers();
    }
  }
  impl_->answer_configured();
  impl_->handle_local_replies();
}

}  // namespace rejoin
