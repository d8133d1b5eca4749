#include "protocols/raft/core.hpp"

#include <algorithm>
#include <utility>

#include "model/check.hpp"
#include "model/mutant.hpp"

namespace rejoin::raft {

std::string_view to_name(Role role) {
  switch (role) {
    case Role::follower:
      return "follower";
    case Role::pre_candidate:
      return "pre_candidate";
    case Role::candidate:
      return "candidate";
    case Role::leader:
      return "leader";
  }
  return "?";
}

Core::Core(GroupId group, const RaftOptions& options, Restored restored, MonotonicTime now,
           Commons* commons)
    : group_(group),
      options_(options),
      commons_(commons),
      now_(now),
      term_(restored.term),
      vote_(restored.vote),
      log_(std::move(restored.log)),
      snapshot_(std::move(restored.snapshot)),
      snapshot_encoded_(std::move(restored.encoded)),
      commit_(snapshot_.index),
      election_since_(now),
      election_timeout_(options.election.max),
      durable_(log_.last_index()),
      next_beat_(now) {
  CHECK_THAT(options_.election.min > Duration::zero());
  CHECK_THAT(options_.election.max >= options_.election.min);
  CHECK_THAT(options_.heartbeat > Duration::zero());
  CHECK_THAT(options_.entries_per_append > 0 && options_.appends_in_flight > 0);
  CHECK_THAT(options_.snapshot_chunk_bytes > 0);
  CHECK_THAT(log_.start_index() <= snapshot_.index);
  CHECK_THAT(log_.contains(snapshot_.index, snapshot_.term));
  // A founding snapshot has a term although no hard state was ever written.
  if (term_ < log_.last_term()) {
    term_ = log_.last_term();
    vote_ = {};
  }
  snapshot_.state = Bytes();
  share(snapshot_.configuration.servers);
  if (snapshot_encoded_ != nullptr) share(snapshot_encoded_);
  put_in_force(snapshot_.index, snapshot_.configuration);
  for (const Entry& entry : log_.entries()) {
    if (entry.index <= snapshot_.index || !entry.configuration) continue;
    put_in_force(entry.index, *entry.configuration);
  }
  want_draw();
}

void Core::set_identity(MonotonicTime now, ServerId self) {
  now_ = now;
  evicted_ = false;
  if (self_ == self) return;
  // Another incarnation is a server that has led, asked and promised nothing.
  become_follower(term_, std::nullopt);
  self_ = self;
  election_since_ = now_;
  settled_target_.reset();
  caught_up_ = false;
  missed_.reset();
}

void Core::make_dynamic(const Liveness& liveness, DynamicOptions options) {
  liveness_ = &liveness;
  dynamic_ = options;
  if (snapshot_encoded_ != nullptr) snapshot_bytes_ = full_size(*snapshot_encoded_);
  // The previous process may have promised not to vote. Term 1 never has a leader.
  if (options.leases && term_ > Term(1)) promised_until_ = now_ + options_.election.min;
}

void Core::evict(MonotonicTime now) {
  now_ = now;
  evicted_ = true;
  if (role_ != Role::follower) become_follower(term_, std::nullopt);
}

void Core::put_in_force(LogIndex index, Configuration configuration) {
  share(configuration.servers);
  std::vector<Server> voting;
  std::ranges::copy_if(*configuration.servers, std::back_inserter(voting), &Server::voter);
  configurations_.push_back({index, configuration, std::move(voting)});
}

bool Core::is_for_me(const Header& header) const {
  if (header.group != group_) return false;
  if (!self_) return true;
  // A message for another life of this node promised something that this life never said.
  if (header.to != *self_ || header.from.is_none() || header.from.node == self_->node) {
    return false;
  }
  // A wiped server may still have messages under way that its disk no longer backs.
  const Server* sender = configuration().find(header.from.node);
  return sender == nullptr || header.from.incarnation >= sender->incarnation;
}

bool Core::on_message(MonotonicTime now, Address from, const Heartbeat& message) {
  now_ = now;
  return is_for_me(message.header) && (!self_ || heartbeat(from, message));
}

bool Core::on_message(MonotonicTime now, Address from, const HeartbeatResponse& message) {
  now_ = now;
  return is_for_me(message.header) && (!self_ || heartbeat_response(from, message));
}

bool Core::on_message(MonotonicTime now, Address from, const Message& message) {
  now_ = now;
  if (!is_for_me(header_of(message))) return false;
  if (!self_) return true;
  struct Dispatch {
    Core& core;
    Address from;
    bool operator()(const RequestVote& m) { return core.request_vote(from, m); }
    bool operator()(const RequestVoteResponse& m) { return core.request_vote_response(from, m); }
    bool operator()(const AppendEntries& m) { return core.append_entries(from, m); }
    bool operator()(const AppendEntriesResponse& m) {
      return core.append_entries_response(from, m);
    }
    bool operator()(const Heartbeat& m) { return core.heartbeat(from, m); }
    bool operator()(const HeartbeatResponse& m) { return core.heartbeat_response(from, m); }
    bool operator()(const ReadIndex& m) { return core.read_index(from, m); }
    bool operator()(const ReadIndexResponse& m) { return core.read_index_response(m); }
    bool operator()(const InstallSnapshot& m) { return core.install_snapshot(from, m); }
    bool operator()(const InstallSnapshotResponse& m) {
      return core.install_snapshot_response(from, m);
    }
  };
  return std::visit(Dispatch{*this, from}, message);
}

MonotonicTime Core::deadline() const {
  if (quiescent_) return kForever;
  if (role_ == Role::leader) return next_beat_;
  // Without a vote there is nothing to campaign for: an empty disk waits to be added.
  if (evicted_ || self_as_candidate() == nullptr) return kForever;
  return election_since_ + election_timeout_;
}

void Core::on_timer(MonotonicTime now) {
  now_ = now;
  if (now < deadline()) return;
  if (role_ == Role::leader) {
    beat();
  } else {
    campaign();
  }
}

void Core::on_persisted(MonotonicTime now, PersistSeq up_to) {
  now_ = now;
  CHECK_THAT(up_to <= last_seq_);
  if (up_to <= synced_) return;
  synced_ = up_to;
  while (!unsynced_.empty() && unsynced_.front().seq <= up_to) {
    durable_ = std::max(durable_, unsynced_.front().last);
    unsynced_.pop_front();
  }
  while (!unsynced_votes_.empty() && unsynced_votes_.front().seq <= up_to) {
    const UnsyncedVote vote = unsynced_votes_.front();
    unsynced_votes_.pop_front();
    output_.facts.emplace_back(
        fact::VoteGranted{group_, vote.term, vote.candidate.node, vote.candidate.incarnation});
    if (role_ == Role::candidate && vote.term == term_) {
      // Invariant 3: the vote for oneself is a promise like any other.
      votes_[self_->node] = true;
      count_votes();
    }
  }
  if (role_ == Role::leader) advance_commit();
}

void Core::supply_draw(std::uint64_t bits) {
  draw_wanted_.reset();
  election_timeout_ = uniform(bits, options_.election);
  if (MUTANT("raft-election-backoff"))
    election_timeout_ *= 1U << std::min<std::uint64_t>(draw_attempt_, 5);
}

void Output::clear() {
  facts.clear();
  restore.reset();
  committed.clear();
  records.clear();
  messages.clear();
  saves.clear();
  readable.clear();
  permits_wanted.clear();
  turns_wanted.clear();
  probes = {};
  catch_up_target = {};
  rewrite_log = false;
  caught_up = false;
  missed = 0;
  fell_behind = false;
  confirmed = false;
}

const Server* Core::self_in_configuration() const {
  if (!self_) return nullptr;
  const Server* server = configuration().find(self_->node);
  return server != nullptr && server->incarnation == self_->incarnation ? server : nullptr;
}

bool Core::is_voter() const {
  const Server* server = self_in_configuration();
  return server != nullptr && server->voter;
}

// Dissertation 4.2.2: a server whose removal is not committed yet may be the only one with a log
// that can win, so it still campaigns. Its own vote does not count then.
const Server* Core::self_as_candidate() const {
  if (!self_) return nullptr;
  for (auto each = configurations_.rbegin(); each != configurations_.rend(); ++each) {
    const Server* const server = each->value.find(self_->node);
    if (server != nullptr && server->incarnation == self_->incarnation && server->voter)
      return server;
    if (each->index <= commit_) break;
  }
  return nullptr;
}

PersistSeq Core::persist(Record record) {
  last_seq_ = last_seq_.next();
  output_.records.push_back(std::move(record));
  unsynced_.push_back({last_seq_, log_.last_index()});
  return last_seq_;
}

void Core::set_term(Term term, ServerId vote) {
  CHECK_THAT(term >= term_);
  if (term != term_) {
    draw_attempt_ = 0;
    agreed_ = {};
    commit_heard_ = {};
  }
  term_ = term;
  vote_ = vote;
  hard_state_seq_ = persist(record::HardState{group_, term_, vote_});
  if (!vote.is_none()) unsynced_votes_.push_back({hard_state_seq_, term_, vote_});
  want_draw();
}

void Core::want_draw() {
  draw_wanted_ = ElectionDraw{term_, draw_attempt_};
}

void Core::send_in_order(Address to, Message message, PersistSeq after) {
  send(to, std::move(message), after);
  output_.messages.back().in_order = true;
}

Header Core::header_to(const Server& server, std::uint32_t attempt) const {
  return {.group = group_,
          .from = *self_,
          .to = {server.node, server.incarnation},
          .term = term_,
          .attempt = attempt};
}

Header Core::answer_to(const Header& request) const {
  return {.group = group_,
          .from = *self_,
          .to = request.from,
          .term = term_,
          .attempt = request.attempt};
}

PersistSeq Core::seq_covering(LogIndex index) const {
  if (index <= durable_) return {};
  for (const Unsynced& pending : unsynced_) {
    if (pending.last >= index) return pending.seq;
  }
  return last_seq_;
}

}  // namespace rejoin::raft
