#include "protocols/audit/raft_steps.hpp"

#include <algorithm>

#include "model/algo.hpp"

namespace rejoin::raft {

StepAudit::StepAudit(const Core& core, NodeBus& bus)
    : core_(core), out_(core.output_), log_(core.log_), options_(core.options_), bus_(bus) {
  // The last process may have accepted a heartbeat just before it ended.
  if (core.dynamic_.leases && core.term_ > Term(1))
    lease_promised_ = core.now_ + options_.election.min;
  remember();
}

void StepAudit::remember() {
  was_ = {.role = core_.role_,
          .term = core_.term_,
          .vote = core_.vote_,
          .self = core_.self_,
          .start = log_.start_index(),
          .last = log_.last_index(),
          .last_term = log_.last_term(),
          .commit = core_.commit_,
          .durable = core_.durable_,
          .election_since = core_.election_since_,
          .campaign = core_.campaign_attempt_,
          .round = core_.round_,
          .quorum_stamp = core_.quorum_stamp_,
          .transfer_to = core_.transfer_to_,
          .transfer_until = core_.transfer_until_,
          .has_leader = core_.leader_.has_value(),
          .is_quiescent = core_.quiescent_};
  if (!peers_.empty() || !core_.peers_.empty()) remember_followers();
  input_.reset();
}

// The followers are usually the same, so they are updated in place.
void StepAudit::remember_followers() {
  const auto node_of = [](const auto& each) { return each.first; };
  if (!std::ranges::equal(peers_, core_.peers_, {}, node_of, node_of)) {
    peers_.clear();
    for (const auto& [node, peer] : core_.peers_) peers_[node] = {};
  }
  auto known = peers_.begin();
  for (const auto& [node, peer] : core_.peers_) {
    Follower& copy = (known++)->second;
    copy.incarnation = peer.server.incarnation;
    copy.is_voter = peer.server.voter;
    copy.mode = peer.mode;
    copy.match = peer.match;
    copy.next = peer.next;
    copy.resends = peer.resends;
    copy.first_attempt = peer.first_attempt;
    copy.pause = peer.pause;
    copy.retry_at = peer.retry_at;
    if (!copy.in_flight.empty() || !peer.in_flight.empty()) copy.in_flight = peer.in_flight;
    if (peer.mode != Progress::Mode::snapshot) continue;
    copy.snapshot = peer.snapshot;
    copy.snapshot_index = peer.snapshot_index;
    copy.offset = peer.offset;
  }
}

// Any part of the step may have broken a rule, so this shows its input and both states.
void StepAudit::describe(Describer& out) const {
  const auto change = [&out](const std::string& name, const auto& before, const auto& after) {
    out(name, after);
    if (before != after) out(name + " before", before);
  };
  out("group", core_.group_);
  change("role", was_.role, core_.role_);
  change("term", was_.term, core_.term_);
  change("vote", was_.vote.node, core_.vote_.node);
  change("last index", was_.last, log_.last_index());
  change("commit", was_.commit, core_.commit_);
  change("durable", was_.durable, core_.durable_);
  for (const auto& [node, peer] : core_.peers_) {
    const Follower* const before = peers_.find(node);
    change(to_name(node) + " match", before == nullptr ? peer.match : before->match, peer.match);
    change(to_name(node) + " next", before == nullptr ? peer.next : before->next, peer.next);
  }
  if (input_) out("input", *input_);
}

void StepAudit::check() {
  check_persistence();
  if (input_ && core_.self_) check_message();
  if (core_.term_ != was_.term || core_.vote_ != was_.vote) check_term();
  check_campaign();
  if (!out_.has_only_messages()) check_log();
  if (core_.role_ == Role::leader) {
    check_leader();
  } else if (was_.role == Role::leader) {
    check_step_down();
  }
  remember();
}

// Raft, figure 2: the term, the vote and the log are on stable storage before a server responds.
void StepAudit::check_persistence() {
  bool is_recorded = core_.term_ == was_.term && core_.vote_ == was_.vote;
  // No message can overtake a sync if all records are durable.
  if (is_recorded && out_.records.empty() && unsynced_.empty() && hard_state_ <= core_.synced_)
    return;
  PersistSeq seq(core_.last_seq_.value - out_.records.size());
  for (const Record& each : out_.records) {
    seq = seq.next();
    if (const auto* state = std::get_if<record::HardState>(&each)) {
      hard_state_ = seq;
      is_recorded = state->term == core_.term_ && state->vote == core_.vote_;
    } else if (const auto* append = std::get_if<record::Append>(&each)) {
      unsynced_[append->entry.index] = seq;
    }
  }
  expect(is_recorded, "each change of the term or the vote is logged");
  algo::erase_if(unsynced_, [this](const auto& each) {
    return each.second <= core_.synced_ || each.first > log_.last_index() ||
           each.first <= core_.snapshot_.index;
  });
  expect(unsynced_.empty() || core_.durable_ < unsynced_.begin()->first,
         "an entry counts as durable only after its sync");
  for (const Outgoing& each : out_.messages) {
    const PersistSeq covered = std::max(each.after, core_.synced_);
    if (const auto* answer = std::get_if<AppendEntriesResponse>(&each.message)) {
      const auto entry = unsynced_.find(answer->index);
      expect(covered >= hard_state_ &&
                 (!answer->success || entry == unsynced_.end() || covered >= entry->second),
             "a follower acknowledges entries only after their sync");
    } else if (const auto* vote = std::get_if<RequestVoteResponse>(&each.message)) {
      expect(!vote->granted || covered >= hard_state_, "a vote is granted only after its sync");
    }
  }
}

void StepAudit::check_term() {
  if (core_.term_ == was_.term)
    return expect(was_.vote.is_none() || core_.vote_ == was_.vote,
                  "a server keeps its vote for the whole term");
  if (core_.role_ == Role::candidate) {
    // Dissertation 9.6 and 3.10.
    const auto* const order = input<Heartbeat>();
    const auto agrees = [this](NodeId node) {
      return node == core_.self_->node || pre_votes_[node];
    };
    return expect(
        !options_.pre_vote || (order != nullptr && order->timeout_now) || core_.has_quorum(agrees),
        "a server raises its term only after a quorum of pre-votes");
  }
  const auto* const request = input<RequestVote>();
  const auto* const vote = input<RequestVoteResponse>();
  expect((request == nullptr || !request->pre) && (vote == nullptr || !vote->pre || !vote->granted),
         "a pre-vote changes no term");
}

// Raft 5.2.
void StepAudit::check_campaign() {
  expect(core_.election_timeout_ >= options_.election.min &&
             core_.election_timeout_ <= options_.election.max,
         "an election timeout lies within `raft.election`");
  expect(core_.promised_until_ >= lease_promised_,
         "a server honors every lease that it may have granted");
  if (core_.role_ == Role::leader) return;
  expect(!core_.is_transferring(), "only a leader transfers leadership");
  expect(core_.quiescent_ || core_.evicted_ ||
             core_.deadline() <= core_.now_ + options_.election.max || !core_.is_voter(),
         "a voter campaigns within an election timeout");
  if (core_.campaign_attempt_ == was_.campaign) return;
  pre_votes_.clear();
  expect(core_.draw_wanted_.has_value(), "each campaign draws a new election timeout");
  for (const Server& voter : core_.voters()) {
    if (voter.node == core_.self_->node) continue;
    const auto* const request = sent<RequestVote>(voter.node);
    expect(request != nullptr && request->last_index == log_.last_index() &&
               request->last_term == log_.last_term() &&
               request->is_transfer == (input<Heartbeat>() != nullptr),
           "a candidate shows each voter its log, and whether the leader asked it to run");
  }
}

void StepAudit::check_message() {
  const Header& header = header_of(*input_);
  if (const auto* request = input<RequestVote>()) return check_vote(*request);
  if (const auto* read = input<ReadIndexResponse>()) {
    LogIndex& index = read_indexes_.try_emplace(read->read, read->index).first->second;
    index = std::min(index, read->index);
    return;
  }
  if (const auto* vote = input<RequestVoteResponse>();
      vote != nullptr && vote->pre && vote->granted) {
    pre_votes_[header.from.node] |= header.term == was_.term.next();
    return;
  }
  expect(core_.term_ >= header.term || input<ReadIndex>() != nullptr,
         "a server adopts any later term");
  const auto* const append = input<AppendEntries>();
  const auto* const heartbeat = input<Heartbeat>();
  if (append == nullptr && heartbeat == nullptr && input<InstallSnapshot>() == nullptr) return;
  if (header.term < was_.term) {
    // Raft 5.1.
    return expect(!out_.messages.empty() &&
                      header_of(out_.messages.back().message).term == was_.term &&
                      core_.election_since_ == was_.election_since && out_.records.empty(),
                  "a stale leader learns the current term, and changes nothing");
  }
  leader_heard_ = core_.now_;
  if (core_.dynamic_.leases) lease_promised_ = core_.now_ + options_.election.min;
  const bool is_ordered = heartbeat != nullptr && heartbeat->timeout_now && core_.is_voter();
  expect(core_.election_since_ == core_.now_ &&
             core_.role_ == (is_ordered ? Role::candidate : Role::follower),
         "a server follows the leader of its term, and restarts its election timer");
  if (append != nullptr) check_append(*append);
  if (heartbeat != nullptr && !is_ordered) check_heartbeat(*heartbeat);
}

// Raft 5.2 and 5.4.1, and dissertation 4.2.3.
void StepAudit::check_vote(const RequestVote& request) {
  const bool hears_leader = was_.role == Role::leader || core_.now_ < lease_promised_ ||
                            (was_.has_leader && core_.now_ - leader_heard_ < options_.election.min);
  const bool must_ignore =
      hears_leader && !request.is_transfer && (request.pre || options_.check_quorum);
  const auto* const answer = sent<RequestVoteResponse>();
  const bool is_granted = answer != nullptr && answer->granted;
  expect(is_granted && !request.pre ? core_.election_since_ == core_.now_
                                    : core_.election_since_ == was_.election_since ||
                                          was_.is_quiescent || was_.role == Role::leader,
         "a candidate restarts an election timer only by getting the vote");
  if (must_ignore)
    return expect(!is_granted && core_.term_ == was_.term,
                  "a server that hears its leader ignores candidates");
  if (answer == nullptr)
    return expect(core_.quiescent_ && request.pre, "a server without a leader answers candidates");
  const Term asked = request.header.term;
  const bool is_free =
      asked > was_.term ||
      (!request.pre && asked == was_.term && !was_.has_leader && was_.role == Role::follower &&
       (was_.vote.is_none() || was_.vote == request.header.from));
  const bool is_current =
      std::pair(request.last_term, request.last_index) >= std::pair(was_.last_term, was_.last);
  expect(is_granted == (is_free && is_current),
         "a free vote goes to any candidate whose log is up to date, and to no other");
}

// Raft 5.3.
void StepAudit::check_append(const AppendEntries& append) {
  const auto* const answer = sent<AppendEntriesResponse>();
  if (append.prev_index > was_.commit && !log_.contains(append.prev_index, append.prev_term)) {
    const auto may_agree = [&](LogIndex index) {
      return index <= std::min(append.prev_index, was_.last) &&
             log_.term_at(index) <= append.prev_term;
    };
    return expect(answer != nullptr && !answer->success && core_.commit_ == was_.commit &&
                      may_agree(answer->hint_index) && !may_agree(answer->hint_index.next()),
                  "a follower rejects a gap, and names the last entry that may agree");
  }
  const LogIndex agreed(append.prev_index.value + append.entries.size());
  const auto is_held = [this](const Entry& entry) {
    return entry.index <= was_.commit || log_.contains(entry.index, entry.term);
  };
  expect(
      algo::all_of(append.entries, is_held) &&
          (answer == nullptr ? append.entries.empty() : answer->success && answer->index == agreed),
      "a follower appends and acknowledges the entries that continue its log");
  expect(core_.commit_ == std::max(was_.commit, std::min(append.commit, agreed)),
         "a follower commits as far as its log is known to match");
  const bool may_conflict = !append.entries.empty() && was_.last_term != append.header.term;
  expect(may_conflict || algo::none_of(out_.facts, is_any<fact::LogTruncated>),
         "a follower deletes only conflicting entries");
}

void StepAudit::check_heartbeat(const Heartbeat& heartbeat) {
  expect(core_.commit_ ==
             std::max(was_.commit, std::min({heartbeat.commit, heartbeat.match, was_.last})),
         "a follower commits as far as its log is known to match");
  const bool is_complete =
      core_.caught_up_ && core_.commit_ == heartbeat.commit && core_.commit_ == was_.last;
  expect(sent<HeartbeatResponse>() != nullptr &&
             core_.quiescent_ == (heartbeat.quiesce && is_complete),
         "a follower answers each heartbeat, and sleeps when asked if it has the whole log");
}

// Raft 7, and dissertation 6.4.
void StepAudit::check_log() {
  const Snapshot& snapshot = core_.snapshot_;
  expect(log_.start_index() <= snapshot.index, "a snapshot covers the compacted log");
  expect(core_.commit_ <= log_.last_index() && core_.durable_ <= log_.last_index(),
         "a log holds its committed and durable entries");
  expect(log_.last_term() <= core_.term_, "no entry is of a later term than its server");
  if (out_.restore) {
    expect(snapshot.index > was_.commit &&
               (was_.last_term != snapshot.term || log_.last_index() >= was_.last),
           "an installed snapshot keeps the entries that follow it");
  } else if (log_.start_index() != was_.start) {
    expect(snapshot.index.value - log_.start_index().value >= options_.trailing_entries,
           "compaction keeps `raft.trailing-entries`");
  }
  const auto is_behind = [this](const auto& each) {
    return each.second.next <= log_.start_index() && each.second.mode != Progress::Mode::snapshot;
  };
  expect(!core_.compaction_due() ||
             core_.commit_.value - snapshot.index.value >= options_.snapshot_entries ||
             algo::any_of(core_.peers_, is_behind),
         "a snapshot is taken after `raft.snapshot-entries`, or for a follower");
  for (const RequestId read : out_.readable) {
    const auto index = read_indexes_.extract(read);
    expect(!index.empty() && index.mapped() <= core_.commit_,
           "a follower reads only after it has reached the read index");
  }
}

}  // namespace rejoin::raft
