// Reads: which owners are asked, and what their answers come to.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "protocols/coordinator/coordinator_impl.hpp"
#include "protocols/reconcile/items.hpp"

namespace rejoin {

void Coordinator::Impl::start_read(Request& request) {
  find_owners(request);
  request.answered = false;
  request.asked = 0;
  request.candidates.clear();
  request.refused.clear();
  request.answers.clear();
  request.digests.clear();
  request.asked_again.clear();
  request.awaits_value = false;
  request.answers.reserve(request.needed);
  request.candidates.reserve(request.owners.size());
  forget_repair(request.message.id);
  const PartitionId partition = replica.partition_of_key(request.message.key);
  for (const NodeId owner : request.owners) {
    if (cluster.state().find(owner) == nullptr || !counts(request, owner)) continue;
    if (owner == self) {
      if (!gate.is_open(partition))
        bus.give_reason(fact::Waiting::For::fence, request.message.id, partition);
      // The nearest replica.
      if (gate.is_open(partition)) request.candidates.insert(request.candidates.begin(), self);
    } else {
      request.candidates.push_back(owner);
    }
  }
  if (request.candidates.size() < request.needed) {
    return answer(request, ResultKind::unavailable);
  }
  // One: the others are asked only when this one is silent or refuses.
  const std::size_t at_once =
      request.message.level == Consistency::one ? 1 : request.candidates.size();
  request.awaits_value = options.digests && request.needed > 1;
  give_reason(request);
  while (request.asked < at_once) ask_next(request);
  // Like Cassandra's speculative retry, it soon asks the others if the value does not arrive.
  if (request.awaits_value)
    env.arm(TimerId(request.message.id.client.value), env.now() + options.timeout / 10);
}

void Coordinator::Impl::ask_next(Request& request) {
  const NodeId node = request.candidates[request.asked++];
  const auto tries = static_cast<std::int64_t>(
      request.message.level == Consistency::one ? request.candidates.size() : 1);
  env.arm(TimerId(request.message.id.client.value), env.now() + options.timeout / tries);
  ask(node, {.id = request.message.id,
             .attempt = request.message.attempt,
             .epoch = request.epoch,
             .key = request.message.key,
             .wants_digest = request.awaits_value && request.asked > 1});
}

void Coordinator::Impl::ask(NodeId node, const ReplicaRead& read) {
  if (node == self) return replica.read(env.self(), read);
  // A member when the read began; it may have been removed since, and then cannot be reached.
  const Member* const member = cluster.state().find(node);
  if (member == nullptr) return;
  asked(member->address);
  send_for_request(env, member->address, read, Purpose::foreground, read.wants_digest ? 1 : 0);
}

// A digest counts as an answer once a value with that digest has arrived.
void Coordinator::Impl::resolve_digests(Request& request) {
  algo::erase_if(request.digests, [&request](const ReplicaReadReply& each) {
    if (algo::count(request.answers, each.replica, &ReplicaReadReply::replica) != 0) return true;
    const auto same = algo::find_if(request.answers, [&each](const ReplicaReadReply& answer) {
      return answer.record && reconcile::digest_of(*answer.record) == each.digest;
    });
    if (same == request.answers.end()) return false;
    ReplicaReadReply whole = *same;
    whole.replica = each.replica;
    request.answers.push_back(std::move(whole));
    return true;
  });
  if (request.awaits_value || request.answers.size() >= request.needed) return;
  for (const ReplicaReadReply& each : request.digests) {
    if (contains(request.asked_again, each.replica)) continue;
    request.asked_again.push_back(each.replica);
    ask(each.replica, {.id = each.id,
                       .attempt = each.attempt,
                       .epoch = request.epoch,
                       .key = request.message.key});
  }
}

// The client does not wait for this reply.
void Coordinator::Impl::compare_late(RepairedRead& read, const ReplicaReadReply& reply) {
  if (!reply.accepted) {
    std::erase(read.asked, reply.replica);
  } else if (reply.digest == 0) {
    compare(read, reply.replica, reply.record);
  } else if (read.shown && reconcile::digest_of(*read.shown) == reply.digest) {
    compare(read, reply.replica, read.shown);
  } else {
    ask(reply.replica,
        {.id = read.id, .attempt = read.attempt, .epoch = read.epoch, .key = read.key});
  }
}

void Coordinator::Impl::handle(const ReplicaReadReply& reply) {
  if (RepairedRead* const read = find_repair(reply.id, reply.attempt)) {
    compare_late(*read, reply);
    return drop_if_done(reply.id);
  }
  Request* const request = find_open(reply.id);
  if (request == nullptr || request->message.operation != OperationKind::read) return;
  if (reply.attempt != request->message.attempt) return;
  const auto asked_end = request->candidates.begin() + static_cast<std::ptrdiff_t>(request->asked);
  if (std::find(request->candidates.begin(), asked_end, reply.replica) == asked_end) return;
  const bool answered_before = algo::any_of(request->answers, [&](const ReplicaReadReply& other) {
    return other.replica == reply.replica;
  });
  if (answered_before || contains(request->refused, reply.replica)) return;

  if (reply.replica == request->candidates.front() && std::exchange(request->awaits_value, false)) {
    env.arm(TimerId(reply.id.client.value), env.now() + options.timeout);
  }
  if (reply.accepted) (reply.digest == 0 ? request->answers : request->digests).push_back(reply);
  if (!request->digests.empty()) resolve_digests(*request);
  if (reply.accepted) {
    if (request->answers.size() < request->needed) return give_reason(*request);
    return finish_read(*request, choose(*request));
  }
  request->refused.push_back(reply.replica);
  if (request->candidates.size() - request->refused.size() < request->needed) {
    return answer(*request, ResultKind::unavailable);
  }
  // Level one: the next, if nobody else is being asked already.
  const std::size_t silent = request->asked - request->refused.size();
  if (silent == 0 && request->asked < request->candidates.size()) ask_next(*request);
}

// What the answers come to; without versions the own one, else that of the first owner.
std::optional<Record> Coordinator::Impl::choose(const Request& request) const {
  std::optional<Record> found;
  bool any = false;
  for (const NodeId node : request.candidates) {  // the own first, then in order of the map
    for (const ReplicaReadReply& reply : request.answers) {
      if (reply.replica != node ||
          (any && rules.scheme == VersionScheme::none && rules.conflict->join == nullptr)) {
        continue;
      }
      any = true;
      if (!reply.record || found == reply.record) continue;
      found = merge(rules, found ? &*found : nullptr, *reply.record).record;
    }
  }
  CHECK_THAT(any);
  return found;
}

void Coordinator::Impl::on_timeout(ClientId client) {
  const auto at = requests.find(client);
  if (at == requests.end() || at->second.answered) return;
  Request& request = at->second;
  if (request.message.operation != OperationKind::read) return;
  if (std::exchange(request.awaits_value, false)) {
    env.arm(TimerId(client.value), env.now() + options.timeout - options.timeout / 10);
    return resolve_digests(request);
  }
  if (request.asked < request.candidates.size()) return ask_next(request);
  answer(request, ResultKind::unavailable);
}

void Coordinator::Impl::answer_read(Request& request, const std::optional<Record>& found) {
  if (bus.is_audited()) audit_read(request, found);
  request.answered = true;
  env.disarm(TimerId(request.message.id.client.value));
  ClientReply reply;
  replica.show(found ? &*found : nullptr, reply);
  send_answer(request.client, request.message, std::move(reply));
}

}  // namespace rejoin
