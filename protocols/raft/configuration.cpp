// Single-server changes of the configuration: dissertation 4.1, 4.2, and Ongaro's correction
// ("bug in single-server membership changes", raft-dev, 10 July 2015).
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

namespace {

void put_server(Configuration& configuration, const Server& server) {
  auto& servers = configuration.servers.edit();
  const auto at = place_of(servers, &Server::node, server.node);
  if (at != servers.end() && at->node == server.node) {
    *at = server;
  } else {
    servers.insert(at, server);
  }
}

}  // namespace

std::optional<Refusal> Core::refuse_change() const {
  if (role_ != Role::leader || is_transferring()) return Refusal::not_leader;
  // Ongaro 2015: until an entry of its own term is committed, a leader cannot know that no other
  // leader's change, disjoint from its own, is still alive in some log.
  if (commit_ < term_start_ && !MUTANT("raft-config-before-commit")) {
    return Refusal::no_commit_in_term;
  }
  if (configuration().is_joint()) return Refusal::change_in_progress;
  // Dissertation 4.1: quorums of configurations overlap only if they are one server apart.
  if (configurations_.back().index > commit_ && !MUTANT("raft-config-overlap")) {
    return Refusal::change_in_progress;
  }
  return std::nullopt;
}

std::vector<fact::RaftServer> voters_of(const Configuration& configuration) {
  std::vector<fact::RaftServer> out;
  for (const Server& server : *configuration.servers) {
    if (server.voter) out.push_back({server.node, server.incarnation});
  }
  return out;
}

Proposed Core::propose_member(MonotonicTime now, const MemberChange& change, Bytes command) {
  now_ = now;
  if (const auto refusal = refuse_change()) return {.index = {}, .refusal = *refusal};
  if (!change.voters.empty()) return enter_joint(change.voters, std::move(command));
  Configuration next = configuration();
  if (change.set) {
    Server server = *change.set;
    const Server* present = configuration().find(server.node);
    if (present != nullptr && present->incarnation == server.incarnation) {
      // The same server elsewhere. A learner goes on learning.
      server.voter = server.voter && present->voter;
    } else {
      // Replacing a voter by another life of its node as a voter would be two changes in one:
      // the quorums {a1, b} of {a1, b, c} and {a2, c} of {a2, b, c} do not meet.
      server.voter = server.voter && present == nullptr && !options_.learners &&
                     voters().size() < options_.voters_max;
    }
    put_server(next, server);
  } else {
    algo::erase_if(next.servers.edit(), [&](const Server& s) { return s.node == change.remove; });
  }
  if (next == configuration()) return {.index = {}, .refusal = Refusal::no_change};
  if (next.voter_count() == 0) return {.index = {}, .refusal = Refusal::last_voter};
  // An entry that takes a voter away and cannot be committed still makes the others' logs too short
  // to be elected: those who could have gone on without the leader never lead. (etcd asks for the
  // same before it removes a member, by its strict reconfiguration check.) Lately: who is refused
  // asks again.
  const bool loses_voter = next.voter_count() < voters().size();
  // Without check-quorum, the leader gives up on a server only after a long silence.
  const auto answers = [this](NodeId node) {
    if (options_.check_quorum) return answers_lately(node);
    return !peers_.contains(node) || is_heard(node, 2 * options_.election.max);
  };
  if (loses_voter && !MUTANT("raft-no-check-quorum") && !is_majority(*next.servers, answers)) {
    return {.index = {}, .refusal = Refusal::too_few_heard};
  }
  append_configuration(std::move(next), std::move(command));
  return {.index = log_.last_index(), .refusal = {}};
}

void Core::append_configuration(Configuration next, Bytes command) {
  append_entry(EntryType::configuration, std::move(command), std::move(next));
  follow_configuration();
  broadcast();
}

// The leader replicates to the servers of the configuration in force, itself excepted.
void Core::follow_configuration() {
  const Configuration& now_in_force = configuration();
  peers_.erase_if([&](const auto& item) {
    const Server* server = now_in_force.find(item.first);
    return server == nullptr || server->incarnation != item.second.server.incarnation;
  });
  for (const Server& server : now_in_force.servers) {
    if (server.node == self_->node) continue;
    const bool fresh = !peers_.contains(server.node);
    Progress& peer = peers_[server.node];
    peer.server = server;
    if (!fresh) continue;
    peer.next = log_.last_index();
    peer.heard = now_;
  }
  if (liveness_ != nullptr) count_stamps();
}

// Dissertation 4.2.1: a server votes once it has caught up, so that adding it costs no
// availability. Here: once it has all that is committed.
bool Core::may_vote_now(const Server& learner) const {
  // Without learners only the replacement of a voter passes through here.
  if (!options_.learners) return true;
  const Progress* const peer = peers_.find(learner.node);
  return peer != nullptr && peer->match >= commit_ && now_ - peer->heard < options_.election.min;
}

void Core::promote_learner() {
  if (configuration().is_joint()) return leave_joint();
  if (!dynamic_.promotes_learners) return;
  if (refuse_change() || configurations_.back().index > commit_) return;
  if (voters().size() >= options_.voters_max) return;
  for (const Server& server : configuration().servers) {
    if (server.voter || !may_vote_now(server)) continue;
    Configuration next = configuration();
    Server voter = server;
    voter.voter = true;
    put_server(next, voter);
    append_configuration(std::move(next), {});
    return;
  }
}

}  // namespace rejoin::raft
