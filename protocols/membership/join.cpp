// Joining, from both sides.

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "model/operator.hpp"
#include "protocols/membership/departure.hpp"
#include "protocols/membership/internal.hpp"
#include "protocols/membership/membership.hpp"
#include "protocols/node/sending.hpp"

namespace rejoin {

using membership::JoinAnswer;
using membership::JoinReply;
using membership::JoinRequest;

namespace {

// Redirects followed without a pause; two nodes that name each other are then left alone a while.
constexpr std::uint32_t kJoinRedirectsMax = 3;
// Nodes whose requests a leader keeps; the others ask again by themselves.
constexpr std::size_t kWaitingMax = 1024;
// A request that is unanswered for this long also goes to so many other addresses.
constexpr Duration kHedgeAfter = 1s;
constexpr std::size_t kHedgesMax = 32;

bool ends_membership(JoinAnswer answer) {
  return answer == JoinAnswer::removed || answer == JoinAnswer::left ||
         answer == JoinAnswer::expelled;
}

}  // namespace

// ---- Asking --------------------------------------------------------------------------------

void Membership::want_life(Incarnation replaces) {
  wants_life_ = true;
  replaces_ = replaces;
  nonce_ = env_.random("admission",
                       static_cast<std::uint64_t>(env_.now().time_since_epoch().count()), 0);
}

void Membership::begin_asking() {
  standing_ = Standing::asking;
  rotation_ = 0;
  redirects_ = 0;
  failures_ = 0;
  backoff_ = options_.join_backoff;
  ask();
}

Incarnation Membership::asked_incarnation() const {
  return identity_ && !wants_life_ ? identity_->incarnation : Incarnation{};
}

// Whom to ask, best first. What a removed node knows about members is old: it asks its seeds first.
std::vector<Address> Membership::targets(std::size_t most) const {
  std::vector<Address> all;
  const auto offer = [&](Address address) {
    if (all.size() == most || address == env_.self() || address.is_none()) return;
    if (algo::find(all, address) == all.end()) all.push_back(address);
  };
  const auto offer_seeds = [&] {
    for (const Address seed : seeds_) offer(seed);
  };
  if (options_.join_through_founder) {
    offer_seeds();
    return all;
  }
  if (wants_life_) offer_seeds();
  if (const auto leader = consensus_.leader(kClusterGroup)) offer(leader->address);
  for (const auto& [node, address] : seen_at_) offer(address);
  for (const auto& [node, member] : cluster_.state().members) {
    if (all.size() == most) return all;
    if (node != self_) offer(member.address);
  }
  // After a start nothing is applied yet that the log holds: where members have moved since the
  // snapshot only the configuration in the log says, and all the seeds may be among them.
  for (const raft::Server& server : consensus_.configuration(kClusterGroup).servers) {
    if (server.node != self_) offer(server.address);
  }
  offer_seeds();
  return all;
}

void Membership::ask() {
  CHECK_THAT(standing_ == Standing::asking);
  if (!wants_life_ && consensus_.leads(kClusterGroup) && is_applied_member()) return settle();
  if (moved_while_leading()) return wait_and_ask();
  if (resolve_seeds_) seeds_ = resolve_seeds_();
  const std::vector<Address> all = targets(rotation_ + 1);
  if (all.empty()) {
    // The founder waits to hear from a leader that it is a member; that may never be.
    if (!options_.join_through_founder) wait_and_ask();
    return;
  }
  redirects_ = 0;
  ask_at(all[rotation_++ % all.size()]);
}

// A leader that came back at another address, and won: it would ask itself where it used to be.
bool Membership::moved_while_leading() {
  if (!consensus_.leads(kClusterGroup) || !identity_ || wants_life_) return false;
  const Member* member = cluster_.state().find(self_);
  const raft::Server* server = consensus_.configuration(kClusterGroup).find(self_);
  if (member == nullptr || member->incarnation != identity_->incarnation) return false;
  if (server == nullptr || server->incarnation != identity_->incarnation) return false;
  if (server->address != env_.self()) {
    Member moved = *member;
    moved.address = env_.self();
    propose_set(moved, server->voter);
  }
  return true;
}

void Membership::ask_at(Address target) {
  ++number_;
  unanswered_ = true;
  asked_ = target;
  bus_.publish(fact::JoinRequested{.seed = target});
  send_request(target, Refusal::wanted);
  env_.arm(membership::kJoinTimer, env_.now() + options_.join_timeout);
  if (options_.join_timeout > kHedgeAfter)
    env_.arm(membership::kHedgeTimer, env_.now() + kHedgeAfter);
}

// Nobody answers at an outdated address, and waiting for the timeout at each would take minutes.
void Membership::ask_the_others() {
  if (standing_ != Standing::asking || !unanswered_) return;
  for (const Address target : targets(kHedgesMax)) {
    if (target != asked_) send_request(target, Refusal::silent);
  }
}

// Without check-quorum, only an answer ends a leader's term. If it was removed, and the servers of
// its configuration have moved or gone since, its heartbeats never get one.
void Membership::ask_unlisted_seeds() {
  if (resolve_seeds_) seeds_ = resolve_seeds_();
  const std::vector<raft::Server>& listed = *consensus_.configuration(kClusterGroup).servers;
  std::vector<Address> unlisted = seeds_;
  algo::erase_if(unlisted, [&](Address seed) {
    return seed == env_.self() || seed.is_none() ||
           algo::count(listed, seed, &raft::Server::address) != 0;
  });
  if (!unlisted.empty()) ++number_;
  for (const Address seed : unlisted) send_request(seed, Refusal::silent);
}

// A restarted node can learn from Raft that it is a member, although it has asked only a node that
// is down. If the leader's health checks do not list the absences, it still needs an answer.
void Membership::ask_for_absences() {
  constexpr std::size_t kAskedMax = 4;
  const bool leader_lists_them = detector_.make != nullptr && !options_.every_member_checks;
  if (absences_ == nullptr || leader_lists_them || asked_.is_none() ||
      std::exchange(has_asked_absences_, true))
    return;
  for (const Address target : targets(kAskedMax)) {
    if (target != asked_) send_request(target, Refusal::silent);
  }
}

void Membership::send_request(Address target, Refusal refusal) {
  const JoinRequest request{.cluster = identity_ ? identity_->cluster : ClusterId{},
                            .node = self_,
                            .incarnation = asked_incarnation(),
                            .address = env_.self(),
                            .replaces = wants_life_ ? replaces_ : Incarnation{},
                            .nonce = wants_life_ ? nonce_ : 0,
                            .number = number_};
  Bytes frame = encode_message(request);
  const Transport transport = transport_for(frame.size());
  env_.send(target, transport, std::move(frame),
            {.kind = JoinRequest::kind,
             .purpose = Purpose::membership,
             .identity = request.incarnation.value,
             .attempt = static_cast<std::uint32_t>(number_),
             .refusal = refusal});
}

void Membership::wait_and_ask() {
  failures_ = std::exchange(unanswered_, false) ? failures_ + 1 : 0;
  if (options_.join_attempts != 0 && failures_ >= options_.join_attempts) {
    return env_.disarm(membership::kJoinTimer);
  }
  env_.arm(membership::kJoinTimer, env_.now() + backoff_);
  backoff_ = std::min(backoff_ * 2, options_.join_backoff_max);
}

void Membership::on_join_timer() {
  if (standing_ != Standing::asking) return;
  // An orphan whose leader has come back needs no answer.
  const auto heard = consensus_.leader_heard(kClusterGroup);
  const bool is_fresh = heard && env_.now() - *heard < orphan_timeout();
  if (was_member_ && !wants_life_ && is_fresh && is_applied_member()) return settle();
  if (unanswered_) return wait_and_ask();
  ask();
}

bool Membership::on_join_reply(Address from, const JoinReply& reply) {
  if (reply.node != self_ || reply.answer > JoinAnswer::expelled) return false;
  if (absences_ != nullptr) absences_->merge(reply.absent, env_.now());
  has_asked_absences_ = true;
  if (standing_ == Standing::member && consensus_.leads(kClusterGroup) && reply.number == number_ &&
      reply.asked == asked_incarnation() && reply.cluster == cluster_.state().cluster) {
    // An answer to ask_unlisted_seeds.
    if (ends_membership(reply.answer)) take_answer(from, reply);
    const bool names_another = reply.answer == JoinAnswer::redirect && !reply.leader.is_none() &&
                               reply.leader != env_.self();
    // Only a seed's redirect is followed, so that two nodes cannot pass the request back and forth.
    if (names_another && algo::count(seeds_, from) != 0 && algo::count(seeds_, reply.leader) == 0)
      send_request(reply.leader, Refusal::silent);
    return true;
  }
  // An answer to an earlier question.
  if (standing_ != Standing::asking || reply.number != number_) return true;
  if (reply.asked != asked_incarnation()) return true;
  if (reply.nonce != (wants_life_ ? nonce_ : 0)) return true;
  const bool is_foreign =
      identity_ && !reply.cluster.is_none() && reply.cluster != identity_->cluster;
  if (is_foreign) {
    if (unanswered_) wait_and_ask();
    return true;
  }
  // If most disks are empty, asking one node after each backoff is slow to find the cluster.
  if (reply.cluster.is_none() && rotation_ > 1) ask_the_others();
  // An election may need this node's vote, and any member may be the candidate that misses it.
  if (reply.answer == JoinAnswer::no_leader && !wants_life_) {
    const raft::Server* const listed = consensus_.configuration(kClusterGroup).find(self_);
    if (listed != nullptr && listed->address != env_.self()) ask_the_others();
  }
  take_answer(from, reply);
  return true;
}

void Membership::take_answer(Address from, const JoinReply& reply) {
  const bool was_unanswered = std::exchange(unanswered_, false);
  switch (reply.answer) {
    case JoinAnswer::welcome:
      if (!wants_life_) settle();
      return;
    case JoinAnswer::joining:
      if (!was_unanswered) return;
      backoff_ = options_.join_backoff;
      // The leader answers again when it is done; asking again is for when that is lost.
      rotation_ = 0;
      return wait_and_ask();
    case JoinAnswer::assigned:
      return on_assigned(reply);
    case JoinAnswer::occupied:
      if (!wants_life_ || reply.incarnation <= replaces_) break;
      // The life before this disk was emptied. Naming it proves that the request is not a late
      // one, from before that life.
      replaces_ = reply.incarnation;
      return ask_at(from);
    case JoinAnswer::removed:
      if (!wants_life_) return on_removed();
      break;
    case JoinAnswer::superseded:
      return halt_superseded();
    case JoinAnswer::left:
      return env_.halt_with(HaltCode::departed, kHasLeft);
    case JoinAnswer::expelled:
      return env_.halt_with(HaltCode::departed, kWasRemoved);
    case JoinAnswer::redirect:
      if (!was_unanswered) return;
      if (reply.leader == env_.self() || reply.leader.is_none()) break;
      if (redirects_ == kJoinRedirectsMax) break;
      ++redirects_;
      return ask_at(reply.leader);
    case JoinAnswer::wrong_cluster:
    case JoinAnswer::no_leader:
      break;
  }
  if (was_unanswered) wait_and_ask();
}

// Invariant 1: durable first. Until then it says nothing, so whatever else arrives waits.
void Membership::on_assigned(const JoinReply& reply) {
  const Incarnation before = identity_ ? identity_->incarnation : replaces_;
  if (!wants_life_ || reply.cluster.is_none() || reply.incarnation <= before) {
    return wait_and_ask();
  }
  standing_ = Standing::persisting;
  env_.disarm(membership::kJoinTimer);
  persisting_ = Identity{.cluster = reply.cluster, .node = self_, .incarnation = reply.incarnation};
  write_identity();
}

// ---- Being asked ---------------------------------------------------------------------------

bool Membership::on_join_request(Address from, const JoinRequest& request) {
  if (request.node.is_none() || request.address != from) return false;
  const Member* const member = cluster_.state().find(request.node);
  if (!leading_ && request.cluster == cluster_.state().cluster) {
    // Recording a new address needs a leader, and electing one may need the new address. After a
    // start, only the log may know the member.
    if (member != nullptr && member->address != from) seen_at_[request.node] = from;
    consensus_.on_seen({.node = request.node, .incarnation = request.incarnation, .address = from});
  }
  const JoinReply reply = answer(request);
  if (leading_ && reply.answer == JoinAnswer::joining) {
    if (waiting_.size() < kWaitingMax || waiting_.contains(request.node)) {
      waiting_[request.node] = request;
    }
  } else {
    waiting_.erase(request.node);
  }
  send_reply(from, reply);
  return true;
}

JoinReply Membership::answer(const JoinRequest& request) {
  const ClusterId cluster = cluster_.state().cluster;
  JoinReply reply{.answer = JoinAnswer::no_leader,
                  .cluster = cluster,
                  .node = request.node,
                  .asked = request.incarnation,
                  .nonce = request.nonce,
                  .number = request.number,
                  .incarnation = {},
                  .leader = {}};
  const bool is_foreign = !request.cluster.is_none() && request.cluster != cluster;
  if (absences_ != nullptr && !is_foreign) {
    reply.absent = absences_->report(cluster_.state(), env_.now());
    algo::erase_if(reply.absent, [&](const auto& each) { return each.node == request.node; });
  }
  if (is_foreign && !cluster.is_none()) {
    reply.answer = JoinAnswer::wrong_cluster;
  } else if (consensus_.leads(kClusterGroup)) {
    answer_as_leader(request, reply);
  } else if (const auto leader = consensus_.leader(kClusterGroup);
             leader && leader->address != request.address) {
    reply.answer = JoinAnswer::redirect;
    reply.leader = leader->address;
  }
  return reply;
}

void Membership::answer_as_leader(const JoinRequest& request, JoinReply& reply) {
  const ClusterState& state = cluster_.state();
  const Member* member = state.find(request.node);
  reply.answer = JoinAnswer::joining;
  // Invariant 6. An empty disk names no cluster.
  const Incarnation of_disk =
      request.incarnation.is_none() ? request.replaces : request.incarnation;
  const bool is_outside = member == nullptr || member->incarnation != of_disk;
  const auto departure = final_departure(state, request.node, of_disk);
  const bool overlooks = MUTANT("cluster-drained-node-returns") && state.map->names(request.node);
  if (departure && is_outside && !request.cluster.is_none() && !overlooks) {
    reply.answer = departure->drains ? JoinAnswer::left : JoinAnswer::expelled;
  } else if (request.node == self_) {
    // Whoever asks, it is not this node: this one leads.
    reply.answer = JoinAnswer::superseded;
  } else if (request.incarnation.is_none()) {
    give_life(request, reply);
  } else if (member != nullptr && member->incarnation == request.incarnation) {
    confirm(request, *member, reply);
  } else if (member != nullptr && member->incarnation > request.incarnation) {
    reply.answer = JoinAnswer::superseded;
  } else if (state.is_over(request.node, request.incarnation)) {
    reply.answer = JoinAnswer::removed;
  } else {
    add(request);
  }
}

// The life that asks is a member; at this address?
void Membership::confirm(const JoinRequest& request, const Member& member, JoinReply& reply) {
  const raft::Server* server = consensus_.configuration(kClusterGroup).find(request.node);
  // It is being removed, which it will hear when that is done.
  if (server == nullptr || server->incarnation != member.incarnation) return;
  if (member.address == request.address && server->address == request.address) {
    reply.answer = JoinAnswer::welcome;
    // A late message from its old address may have sent Raft back there.
    consensus_.on_seen(*server);
  } else if (server->address != request.address) {
    Member moved = member;
    moved.address = request.address;
    propose_set(moved, server->voter);
  }
}

void Membership::give_life(const JoinRequest& request, JoinReply& reply) {
  const ClusterState& state = cluster_.state();
  const Member* member = state.find(request.node);
  const raft::Server* server = consensus_.configuration(kClusterGroup).find(request.node);
  if (member != nullptr || server != nullptr) {
    const Incarnation life = std::max(member != nullptr ? member->incarnation : Incarnation{},
                                      server != nullptr ? server->incarnation : Incarnation{});
    if (request.replaces < life) {
      reply.answer = JoinAnswer::occupied;
      reply.incarnation = life;
    } else if (server != nullptr) {
      if (options_.remove_after != Duration::zero())
        bus_.post(local::MemberReplacing{request.node});
      propose_removal(request.node);
    }
    return;
  }
  const Admission* admission = state.find_admission(request.node);
  if (admission != nullptr && admission->nonce == request.nonce) {
    reply.answer = JoinAnswer::assigned;
    reply.incarnation = admission->incarnation;
    return;
  }
  if (consensus_.applied(kClusterGroup) < departure_proposed_) return;  // invariant 7
  const bool was_leaving =
      !request.cluster.is_none() && departure_of(state, request.node, request.replaces);
  const ClusterCommand command =
      command::Admit{.node = request.node, .nonce = request.nonce, .resumes_drain = was_leaving};
  // Refused or lost: the node asks again.
  admission_proposed_ =
      consensus_.propose(kClusterGroup, encode(command)).index.value_or(admission_proposed_);
}

// A life that was given out and is no member yet.
void Membership::add(const JoinRequest& request) {
  const raft::Server* server = consensus_.configuration(kClusterGroup).find(request.node);
  if (server != nullptr) {
    // Invariant 2. The same life: its addition is under way.
    if (server->incarnation != request.incarnation) propose_removal(request.node);
    return;
  }
  // Out of the configuration, its removal not applied yet.
  if (cluster_.state().find(request.node) != nullptr) return;
  propose_set(
      {.node = request.node, .incarnation = request.incarnation, .address = request.address},
      !learners_);
}

// Both are tried again for as long as whoever wanted them asks again, so a refusal is no event.
void Membership::propose_set(const Member& member, bool voter) {
  raft::MemberChange change;
  change.set = raft::Server{.node = member.node,
                            .incarnation = member.incarnation,
                            .address = member.address,
                            .voter = voter};
  const ClusterCommand command = command::SetMember{member};
  static_cast<void>(consensus_.propose_member(kClusterGroup, change, encode(command)));
}

void Membership::propose_removal(NodeId node) {
  // The successor finds the departure in the cluster state, and removes this node.
  if (node == self_ &&
      consensus_.transfer_leadership(kClusterGroup, staying_members(cluster_.state())))
    return;
  const Member* member = cluster_.state().find(node);
  raft::MemberChange change;
  change.remove = node;
  Bytes command;
  if (member != nullptr) {
    command = encode(
        ClusterCommand(command::RemoveMember{.node = node, .incarnation = member->incarnation}));
  }
  static_cast<void>(consensus_.propose_member(kClusterGroup, change, std::move(command)));
}

bool Membership::is_admitting() const {
  return consensus_.applied(kClusterGroup) < admission_proposed_;
}

void Membership::send_reply(Address to, const JoinReply& reply) {
  env_.send_message(to, reply, Purpose::membership, reply.asked.value,
                    static_cast<std::uint32_t>(reply.number));
}

// Something was applied: whoever waits for it hears at once, rather than when it asks again.
void Membership::answer_waiting() {
  for (auto at = waiting_.begin(); at != waiting_.end();) {
    const JoinReply reply = answer(at->second);
    if (reply.answer == JoinAnswer::joining) {
      ++at;
      continue;
    }
    send_reply(at->second.address, reply);
    at = waiting_.erase(at);
  }
}

}  // namespace rejoin
