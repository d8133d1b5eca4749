// What was committed when a message is sent, and who is current by it: dissertation 6.4.
//
// A server that returns believes what it knows of the cluster once it has applied what its leader
// calls settled. A leader that was deposed, and does not know it yet, would mislead it. So only a
// leader that a majority has answered lately calls anything settled: when they answered, nobody had
// replaced it. No clocks are compared, and no voter has to keep a promise.
//
// Known limit: what another leader has committed since then is missing, as it is for every member
// that has not heard of it yet.
//
// Clients' reads have no such limit. Each waits until a majority has accepted a heartbeat that was
// sent after it arrived (dissertation 6.4), or is covered by a lease (6.4.1).
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

// ---- Leader ----------------------------------------------------------------------------------

LogIndex Core::settled() const {
  // A leader with an overdue heartbeat may have been paused and deposed.
  const bool is_followed = liveness_ == nullptr ? followed_ && now_ <= next_beat_
                                                : since_confirmed() <= options_.election.max;
  if (!is_followed) return {};
  // Raft 8: what was committed before this term may reach up to its first entry.
  return std::max(commit_, term_start_);
}

// ---- Reads -----------------------------------------------------------------------------------

void Core::next_stamp() {
  const auto clock = static_cast<std::uint64_t>(now_.time_since_epoch().count());
  stamp_ = std::max(stamp_.next(), Stamp(clock));
  if (voters().size() == 1) count_stamps();
}

void Core::count_stamps() {
  const auto answered_by = [this](NodeId node) {
    const Progress* const peer = peers_.find(node);
    return peer == nullptr ? stamp_ : peer->answered;
  };
  const Stamp before =
      std::exchange(quorum_stamp_, reached_by_quorum(configuration(), voters(), answered_by));
  release_reads();
  if (before < read_stamp_ && before < quorum_stamp_) output_.confirmed = true;
}

Duration Core::since_confirmed() const {
  if (quorum_stamp_.is_none()) return Duration::max();
  return now_.time_since_epoch() - Duration(static_cast<Duration::rep>(quorum_stamp_.value));
}

Stamp Core::confirmed() const {
  // Dissertation 6.4, step 1: only an entry of its own term shows a leader what is committed.
  const bool knows_commit = commit_ >= term_start_ || MUTANT("raft-read-before-commit");
  return role_ == Role::leader && knows_commit ? quorum_stamp_ : Stamp{};
}

// Each server that accepted the heartbeat votes for nobody during the next election.min.
bool Core::has_lease() const {
  // The rates of two clocks may differ by this fraction.
  constexpr int kDriftDivisor = 10;
  // The election that a leader has asked for is exempt from that promise, however late it starts.
  if (transferred_in_ == term_ && !MUTANT("raft-lease-after-transfer")) return false;
  return dynamic_.leases &&
         since_confirmed() < options_.election.min - options_.election.min / kDriftDivisor;
}

Stamp Core::begin_read(MonotonicTime now) {
  now_ = now;
  CHECK_THAT(role_ == Role::leader && liveness_ != nullptr);
  stay_awake();
  if (has_lease() || (MUTANT("raft-read-unconfirmed") && !quorum_stamp_.is_none())) {
    return quorum_stamp_;
  }
  next_stamp();
  read_stamp_ = stamp_;
  const bool quiesce = is_idle();
  for (const auto& [node, peer] : peers_) {
    if (!peer.server.voter) continue;
    Heartbeat heartbeat = heartbeat_for(peer);
    heartbeat.quiesce = quiesce;
    send(peer.server.address, heartbeat, hard_state_seq_);
  }
  return read_stamp_;
}

// ---- Reads at followers ----------------------------------------------------------------------

// The id of the client's request shows that an answer was given after the read began, even if this
// process has restarted since.
void Core::ask_read_index(MonotonicTime now, RequestId read, std::uint32_t attempt) {
  now_ = now;
  if (role_ != Role::follower || !leader_) return;
  send(leader_->address, ReadIndex{header_to(*leader_, attempt), read});
}

bool Core::read_index(Address from, const ReadIndex& m) {
  if (liveness_ == nullptr) return false;
  if (role_ != Role::leader) return true;
  const auto known = follower_reads_.find(m.read.client);
  if (known != follower_reads_.end() && known->second.request.read.n > m.read.n) return true;
  const Stamp stamp = begin_read(now_);
  follower_reads_[m.read.client] = {from, m, stamp};
  release_reads();
  return true;
}

bool Core::read_index_response(const ReadIndexResponse& m) {
  if (liveness_ == nullptr) return false;
  ReadIndexResponse& known = own_reads_[m.read.client];
  if (known.read.n < m.read.n) known = m;
  release_reads();
  return true;
}

void Core::release_reads() {
  algo::erase_if(follower_reads_, [this](const auto& each) {
    const FollowerRead& read = each.second;
    if (confirmed() < read.stamp) return false;
    send(read.from, ReadIndexResponse{answer_to(read.request.header), read.request.read, commit_});
    return true;
  });
  algo::erase_if(own_reads_, [this](const auto& each) {
    if (commit_ < each.second.index) return false;
    output_.readable.push_back(each.second.read);
    return true;
  });
}

// ---- Who returns -----------------------------------------------------------------------------

// From a leader, before anything of what it says is taken.
void Core::hear_of(LogIndex commit, LogIndex settled) {
  if (!missed_) missed_ = commit.value - std::min(commit, commit_).value;
  note_settled(settled);
}

void Core::fall_behind() {
  if (liveness_ == nullptr) return;
  output_.fell_behind = true;
  if (std::exchange(caught_up_, false)) settled_target_.reset();
}

// See local::CaughtUp. An index of 0 tells nothing.
void Core::note_settled(LogIndex index) {
  if (index.is_none() || caught_up_) return;
  // The first word of each leader counts: a busy one would move the goal for ever, and the last one
  // may have been deposed long ago.
  if (!settled_target_ || settled_target_->term != term_) {
    settled_target_ = SettledTarget{.term = term_, .index = index};
    if (liveness_ != nullptr) output_.catch_up_target = index;
  }
  look_whether_caught_up();
}

void Core::look_whether_caught_up() {
  if (caught_up_ || !settled_target_ || settled_target_->term != term_) return;
  if (commit_ < settled_target_->index) return;
  caught_up_ = true;
  output_.caught_up = true;
  output_.missed = missed_.value_or(0);
}

}  // namespace rejoin::raft
