// The rules of a Raft leader. See raft_steps.hpp.
#include <algorithm>

#include "model/algo.hpp"
#include "model/sized_value.hpp"
#include "protocols/audit/raft_steps.hpp"

namespace rejoin::raft {

void StepAudit::check_leader() {
  const auto* const beat = input<HeartbeatResponse>();
  const bool is_answer = (beat != nullptr || input<AppendEntriesResponse>() != nullptr ||
                          input<InstallSnapshotResponse>() != nullptr) &&
                         header_of(*input_).term == core_.term_;
  const ServerId sender = is_answer ? header_of(*input_).from : ServerId{};
  for (const auto& [node, peer] : core_.peers_) {
    check_window(peer);
    const Follower* const before = peers_.find(node);
    if (before == nullptr || before->incarnation != peer.server.incarnation) {
      answers_[node] = {.heard = core_.now_};
      expect(peer.match.is_none() && peer.next >= was_.last && peer.mode == Progress::Mode::probe,
             "a leader first probes a follower at the end of its own log");
      continue;
    }
    const bool has_answered = sender == ServerId{node, peer.server.incarnation};
    if (has_answered || (was_.is_quiescent && !core_.quiescent_ && core_.liveness_->is_live(node)))
      answers_[node].heard = core_.now_;
    if (has_answered && beat != nullptr) {
      answers_[node].stamp = std::max(answers_[node].stamp, beat->stamp);
      check_resend(*before, peer, *beat);
    }
    check_progress(*before, peer, has_answered);
  }
  for (const Outgoing& each : out_.messages) {
    if (const auto* append = std::get_if<AppendEntries>(&each.message)) check_batch(*append);
  }
  check_beat();
  check_commit();
  if (!out_.records.empty()) check_changes();
  check_transfer();
  if (is_dynamic()) check_reads();
}

// Dissertation 6.2 and 4.2.2.
void StepAudit::check_step_down() {
  if (core_.term_ != was_.term || core_.self_ != was_.self || core_.evicted_ || out_.restore)
    return;
  if (!core_.is_voter() && core_.configurations_.back().index <= core_.commit_) return;
  const auto is_heard = [this](NodeId node) {
    return !peers_.contains(node) || core_.now_ - answers_[node].heard < options_.election.max;
  };
  expect(options_.check_quorum && !core_.has_quorum(is_heard),
         "a leader that hears a quorum stays in office");
}

// Dissertation 10.2, with the limits of etcd's Inflights.
void StepAudit::check_window(const Progress& peer) {
  expect(peer.match < peer.next && peer.next <= log_.last_index().next(),
         "a follower's next index is after its match index, and within the leader's log");
  if (peer.mode == Progress::Mode::snapshot)
    return expect(!peer.in_flight.empty() || peer.awaits_turn || peer.permit.is_awaited(),
                  "a snapshot is in flight, or waits for its turn");
  if (peer.in_flight.empty() && peer.next > log_.last_index()) return;
  const std::size_t most = peer.mode == Progress::Mode::probe ? 1 : options_.appends_in_flight;
  const std::uint64_t bytes_max =
      options_.in_flight_bytes == 0 ? UINT64_MAX : options_.in_flight_bytes;
  std::uint64_t bytes = 0;
  for (const Progress::InFlight& each : peer.in_flight) {
    expect(each.last > peer.match && bytes < bytes_max && peer.in_flight.size() <= most,
           "a window holds only unacknowledged appends, up to its limits");
    bytes += each.bytes;
  }
  const bool has_more = peer.next <= log_.last_index() && peer.next > log_.start_index();
  const bool may_wait = peer.in_flight.size() == most || bytes >= bytes_max ||
                        peer.permit.is_awaited() || options_.append_backoff != Duration::zero();
  expect(!has_more || may_wait, "a leader sends what a follower lacks while its window has room");
}

// Raft 5.3 and 7.
void StepAudit::check_progress(const Follower& before, const Progress& peer, bool has_answered) {
  using enum Progress::Mode;
  const auto* const append =
      has_answered && before.mode != snapshot ? input<AppendEntriesResponse>() : nullptr;
  const auto* const chunk =
      has_answered && before.mode == snapshot ? input<InstallSnapshotResponse>() : nullptr;
  const bool is_installed =
      chunk != nullptr && chunk->installed && chunk->index == before.snapshot_index;
  if (peer.mode == snapshot && (before.mode != snapshot || is_installed))
    expect(peer.next <= log_.start_index(), "only a follower behind the log gets a snapshot");
  if (before.mode == snapshot && !is_installed) {
    const bool has_offset = chunk != nullptr && chunk->index == before.snapshot_index &&
                            chunk->next_offset < before.snapshot->size();
    expect(peer.mode == snapshot && peer.snapshot == before.snapshot &&
               peer.offset == (has_offset ? chunk->next_offset : before.offset) &&
               peer.sent_offset >= peer.offset,
           "a snapshot continues from the offset that the follower reports");
  }
  if (append != nullptr && !append->success && append->header.attempt >= before.first_attempt &&
      (before.mode == replicate ? append->index > before.match
                                : append->index.next() == before.next)) {
    const LogIndex latest =
        std::max(std::min(append->index, append->hint_index.next()), LogIndex(1));
    const bool agrees = log_.contains(append->hint_index, append->hint_term);
    return expect(
        peer.mode != replicate && (agrees ? peer.next == latest : peer.next <= latest),
        "after a rejection, a leader probes where the follower says that the logs may agree");
  }
  LogIndex acknowledged = is_installed ? chunk->index : LogIndex{};
  if (append != nullptr && append->success) acknowledged = append->index;
  expect(peer.match == std::max(before.match, acknowledged),
         "a match index is the highest that the follower has acknowledged");
  if (has_answered && input<HeartbeatResponse>() != nullptr) return;
  const bool is_matched = before.mode == replicate || !acknowledged.is_none();
  expect((peer.next >= before.next || is_installed) && (!is_matched || peer.mode != probe),
         "a leader pipelines new entries until one is rejected or lost");
}

// An append is lost if a later heartbeat is answered first. A stream gets at least an election
// timeout.
void StepAudit::check_resend(const Follower& before, const Progress& peer,
                             const HeartbeatResponse& answer) {
  constexpr std::uint64_t kElectionsMax = 16;
  if (answer.round < core_.first_round_ || answer.round > core_.round_ ||
      before.pause != Duration::zero())
    return;
  const auto has_waited = [&](std::uint64_t elections) {
    return algo::any_of(before.in_flight, [&](const Progress::InFlight& each) {
      const auto beats = static_cast<std::uint64_t>(options_.election.max / options_.heartbeat);
      return each.last > answer.syncing &&
             each.round + (each.in_order ? elections * beats : 0) < answer.round;
    });
  };
  const bool resends = peer.resends > before.resends || peer.next < before.next;
  expect(resends ? has_waited(1) : !has_waited(kElectionsMax),
         "a leader sends data again when it is overdue, and only then");
}

void StepAudit::check_batch(const AppendEntries& append) {
  constexpr std::uint64_t kHeadBytesMax = 256;
  if (append.entries.empty()) return;
  const std::uint64_t bytes_max =
      std::min(options_.snapshot_chunk_bytes,
               options_.in_flight_bytes == 0 ? UINT64_MAX : options_.in_flight_bytes);
  const std::size_t count = append.entries.size();
  std::uint64_t bytes = 0;
  for (const Entry& entry : append.entries) bytes += full_size(encode(entry));
  expect(count == 1 || (count <= options_.entries_per_append && bytes <= bytes_max),
         "an append stays within its limits");
  const LogIndex next = append.entries.back().index.next();
  expect(next > was_.last || count == options_.entries_per_append ||
             bytes + full_size(encode(log_.at(next))) + (count + 1) * kHeadBytesMax > bytes_max,
         "an append carries as many waiting entries as fit");
}

// Dissertation 6.2, and the invariants of quiescence.cpp.
void StepAudit::check_beat() {
  const auto lags = [this](const auto& each) {
    return core_.liveness_->is_live(each.first) &&
           (each.second.match != log_.last_index() || !each.second.server.voter);
  };
  const auto is_live = [this](NodeId node) {
    return !core_.peers_.contains(node) || core_.liveness_->is_live(node);
  };
  const auto is_complete = [&] {
    return core_.commit_ == log_.last_index() && algo::none_of(core_.peers_, lags) &&
           core_.has_quorum(is_live) && !core_.is_transferring() &&
           !core_.configuration().is_joint();
  };
  if (core_.quiescent_)
    return expect(is_complete(),
                  "a group is quiescent only if its live followers have the whole log");
  expect(core_.next_beat_ <= core_.now_ + options_.heartbeat,
         "a heartbeat is due within `raft.heartbeat`");
  if (core_.round_ == was_.round || was_.role != Role::leader) return;
  const auto is_heard = [this](NodeId node) {
    return !core_.peers_.contains(node) ||
           core_.now_ - answers_[node].heard < options_.election.max;
  };
  expect(!options_.check_quorum || !out_.records.empty() || core_.has_quorum(is_heard),
         "a leader that hears no quorum steps down");
  const bool should_sleep = is_dynamic() && core_.idle_beats_ > 2 * kHeardBeats &&
                            options_.pre_vote && options_.check_quorum &&
                            options_.sync_blocks != SyncBlocks::everything &&
                            was_.transfer_to.is_none() && is_complete();
  bool is_anyone_awake = false;
  for (const auto& [node, peer] : core_.peers_) {
    const auto* const beat = sent<Heartbeat>(node);
    expect(beat != nullptr && beat->match <= peer.match, "each follower gets each heartbeat");
    if (beat == nullptr) continue;
    expect(!should_sleep || beat->quiesce, "an idle group goes to sleep");
    is_anyone_awake |= should_sleep && is_live(node) && peer.quiescent_since <= core_.active_stamp_;
    if (peer.pause == Duration::zero()) continue;
    const Follower& before = peers_.at(node);
    const bool is_back =
        before.retry_at <= core_.now_ && core_.now_ - answers_[node].heard <= options_.heartbeat;
    expect(!is_back && peer.pause <= std::max(options_.append_backoff, options_.append_backoff_max),
           "the backoff of appends is bounded, and ends when the follower answers");
  }
  expect(!should_sleep || is_anyone_awake || core_.voters().size() == 1,
         "an idle group goes to sleep");
}

// Raft 5.3 and 5.4.2. `raft-quorums-decide` checks that it commits no more than this.
void StepAudit::check_commit() {
  const auto* const answer = input<AppendEntriesResponse>();
  const Follower* const before =
      answer == nullptr ? nullptr : peers_.find(answer->header.from.node);
  const Progress* const peer =
      before == nullptr ? nullptr : core_.peers_.find(answer->header.from.node);
  const bool has_advanced = peer != nullptr && peer->match > before->match;
  if (!out_.records.empty() || (!has_advanced && core_.durable_ == was_.durable)) return;
  const LogIndex next = std::max(core_.commit_.next(), core_.term_start_);
  const auto holds = [&](NodeId node) {
    return (core_.peers_.contains(node) ? core_.peers_.at(node).match : core_.durable_) >= next;
  };
  expect(!core_.has_quorum(holds), "a leader commits an entry of its term once a quorum has it");
  const bool is_settled = core_.configurations_.back().index <= core_.commit_;
  expect(!is_settled || core_.is_voter(), "a leader steps down once its removal is committed");
  if (!has_advanced || peer->match != log_.last_index()) return;
  expect(peer->commit_told >= core_.commit_, "a current follower hears of each commit at once");
  expect(peer->server.voter || !core_.dynamic_.promotes_learners || !is_settled ||
             core_.commit_ < core_.term_start_ || core_.is_transferring() ||
             core_.voters().size() >= options_.voters_max,
         "a learner that has caught up is promoted");
}

// Dissertation 4.2.1, and etcd's limit on uncommitted entries.
void StepAudit::check_changes() {
  const LogIndex last = log_.last_index();
  if (options_.uncommitted_bytes != 0 && last > was_.last &&
      log_.at(last).type == EntryType::command) {
    std::uint64_t waiting = 0;
    for (LogIndex index = std::max(core_.commit_, core_.term_start_).next(); index < last;
         index = index.next())
      waiting += full_size(log_.at(index).command);
    expect(waiting == 0 || waiting + full_size(log_.at(last).command) <= options_.uncommitted_bytes,
           "a leader accepts at most `raft.uncommitted-bytes`");
  }
  // Like etcd's strict reconfiguration check.
  const auto is_removed = [this](const auto& each) {
    return each.second.is_voter && !core_.peers_.contains(each.first);
  };
  const auto is_heard = [this](NodeId node) {
    return !core_.peers_.contains(node) ||
           core_.now_ - answers_[node].heard <
               std::max(2 * options_.election.max, kHeardBeats * options_.heartbeat);
  };
  expect(is_dynamic() || algo::none_of(peers_, is_removed) || core_.has_quorum(is_heard),
         "a voter is removed only while a quorum of the others answers");
  for (const Server& server : core_.configuration().servers) {
    if (server.node == core_.self_->node) continue;
    const Progress* const peer = core_.peers_.find(server.node);
    expect(peer != nullptr && peer->server == server,
           "a leader replicates to the servers of its configuration");
    const Follower* const before = peers_.find(server.node);
    const bool was_voter =
        before != nullptr && before->is_voter && before->incarnation == server.incarnation;
    if (peer == nullptr || was_.role != Role::leader || was_voter || !server.voter) continue;
    expect(!options_.learners || core_.configuration().is_joint() || peer->match >= was_.commit,
           "a server votes only after it has caught up");
  }
  for (const auto& [node, peer] : core_.peers_)
    expect(core_.configuration().find(node) != nullptr,
           "a leader replicates to the servers of its configuration");
}

// Dissertation 3.10.
void StepAudit::check_transfer() {
  if (!core_.is_transferring()) return;
  // The leader looks at the deadline with each heartbeat.
  const bool goes_on = !was_.transfer_to.is_none() && core_.now_ < was_.transfer_until;
  expect(core_.next_beat_ <= core_.transfer_until_ + options_.heartbeat &&
             (!goes_on || core_.transfer_until_ == was_.transfer_until),
         "a transfer of leadership ends within an election timeout");
  expect(!goes_on || log_.last_index() == was_.last, "a leader appends nothing during a transfer");
  const NodeId target = core_.transfer_to_;
  const Progress* const peer = core_.peers_.find(target);
  expect(peer != nullptr && peer->server.voter &&
             (!was_.transfer_to.is_none() || !is_dynamic() || core_.liveness_->is_live(target)),
         "leadership is transferred to a live voter");
  const auto* const order = sent<Heartbeat>(target);
  const bool is_ordered = order != nullptr && order->timeout_now;
  if (is_ordered) handed_over_ = core_.term_;
  const bool is_current = peer != nullptr && peer->match == log_.last_index();
  const bool is_due = !goes_on || core_.round_ != was_.round;
  expect(is_ordered ? is_current
                    : !is_current || !is_due || handed_over_ == core_.term_ ||
                          core_.now_ >= core_.transfer_until_,
         "a successor is told to campaign once it has the whole log");
}

// Dissertation 6.4.
void StepAudit::check_reads() {
  const Stamp now(static_cast<std::uint64_t>(core_.now_.time_since_epoch().count()));
  const Stamp confirmed = core_.confirmed();
  const bool has_lease = core_.has_lease();
  if (const auto* request = input<ReadIndex>()) {
    auto& [number, arrived] = read_arrivals_[request->read.client];
    if (number < request->read.n) arrived = now;
    number = std::max(number, request->read.n);
    if (has_lease) arrived = {};
  }
  for (const Outgoing& each : out_.messages) {
    const auto* const answer = std::get_if<ReadIndexResponse>(&each.message);
    if (answer == nullptr) continue;
    const auto& [number, arrived] = read_arrivals_[answer->read.client];
    // The step may have added a voter after it answered, and the new quorum may lag behind.
    const Stamp latest = std::max(was_.quorum_stamp, core_.quorum_stamp_);
    expect(!latest.is_none() && answer->index >= std::max(was_.commit, core_.term_start_) &&
               (number != answer->read.n || latest >= arrived),
           "a read index is the commit index of a leader that was confirmed after the request");
  }
  if (confirmed.is_none()) return;
  expect(log_.term_at(core_.commit_) == core_.term_,
         "a leader reads only after it has committed an entry of its term");
  const auto has_confirmed = [&](NodeId node) {
    return !core_.peers_.contains(node) || answers_[node].stamp >= confirmed;
  };
  expect(core_.has_quorum(has_confirmed), "only a quorum of voters confirms a leader");
  if (!has_lease) return;
  expect(handed_over_ != core_.term_, "a leader gives up its lease before it asks for an election");
  expect(now.value < confirmed.value + static_cast<std::uint64_t>(options_.election.min.count()),
         "a lease ends within an election timeout of its heartbeat");
  bus_.publish(fact::LeaseHeld{core_.group_, core_.term_});
}

}  // namespace rejoin::raft
