// Log replication: Raft 5.3 and 5.4.2, pipelining (dissertation 10.2.1), check-quorum (6.2).
#include <algorithm>
#include <functional>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "protocols/node/sending.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

namespace {

// Contiguous from prev_index on, with terms that do not decrease.
bool is_run_of_entries(const AppendEntries& m) {
  LogIndex expected = m.prev_index;
  Term term = m.prev_term;
  for (const Entry& entry : m.entries) {
    expected = expected.next();
    if (!well_formed(entry) || entry.index != expected) return false;
    if (entry.term < term || entry.term > m.header.term) return false;
    term = entry.term;
  }
  return true;
}

// What an append takes at most besides its entries, and an entry besides what it carries.
constexpr std::size_t kAppendHeadBytes = 128;
constexpr std::size_t kEntryHeadBytes = 40;
// Times that the wait for a stream is doubled, at most.
constexpr std::uint32_t kPatienceDoublings = 4;

// At least what the entry takes in a message.
std::size_t size_bytes(const Entry& entry) {
  std::size_t bytes = kEntryHeadBytes + static_cast<std::size_t>(full_size(entry.command));
  if (entry.configuration) bytes += encode(*entry.configuration).size();
  return bytes;
}

}  // namespace

// ---- Follower --------------------------------------------------------------------------------

bool Core::accept_leader(Address from, const Header& header) {
  if (header.term < term_) {
    output_.probes.add("raft: stale leader rejected");
    return false;
  }
  const Server* known = configuration().find(header.from.node);
  Server leader{.node = header.from.node, .incarnation = header.from.incarnation, .address = from};
  if (known != nullptr) leader.voter = known->voter;
  if (role_ != Role::follower || header.term != term_) become_follower(header.term, leader);
  leader_ = leader;
  leader_heard_ = now_;
  election_since_ = now_;
  quiescent_ = false;
  if (dynamic_.leases) promised_until_ = now_ + options_.election.min;
  return true;
}

// Raft 5.4.3: no leader has another entry where one is committed. One that has is broken.
bool Core::contradicts_committed(const AppendEntries& m) const {
  const auto differs = [this](LogIndex index, Term term) {
    return index <= commit_ && log_.term_at(index).value_or(term) != term;
  };
  return differs(m.prev_index, m.prev_term) || algo::any_of(m.entries, [&](const Entry& entry) {
           return differs(entry.index, entry.term);
         });
}

bool Core::append_entries(Address from, const AppendEntries& m) {
  // Two leaders in one term: not a message that a correct server sends.
  if (role_ == Role::leader && m.header.term == term_) return false;
  if (!is_run_of_entries(m)) return false;
  if (contradicts_committed(m)) return false;
  AppendEntriesResponse answer{.header = answer_to(m.header),
                               .success = false,
                               .index = m.prev_index,
                               .hint_index = {},
                               .hint_term = {}};
  if (!accept_leader(from, m.header)) {
    // Raft 5.1: a stale leader learns the term from the answer. Nothing was compared: should it
    // lead again by then, it must not take this for a refusal of what it sends now.
    answer.index = {};
    send(from, answer, hard_state_seq_);
    return true;
  }
  answer.header.term = term_;
  const Purpose purpose = purpose_of(m);
  if (purpose == Purpose::repair &&
      !log_.contains(m.entries.front().index, m.entries.front().term) &&
      m.entries.front().index > commit_) {
    fall_behind();
  }
  hear_of(m.commit, m.settled);

  // What is committed agrees with every later leader (Raft 5.4.3); it need not be compared, and
  // the start of it may be compacted.
  if (m.prev_index > commit_ && !log_.contains(m.prev_index, m.prev_term)) {
    // Raft 5.3: say where the logs may agree, so that one answer skips a whole term.
    const LogIndex last = std::min(m.prev_index, log_.last_index());
    answer.hint_index = log_.last_index_of_term_at_most(last, m.prev_term);
    answer.hint_term = log_.term_at(answer.hint_index).value_or(Term{});
    send(from, answer, hard_state_seq_);
    output_.messages.back().purpose = purpose;
    return true;
  }
  for (const Entry& entry : m.entries) {
    if (entry.index <= commit_ || log_.contains(entry.index, entry.term)) continue;
    if (entry.index <= log_.last_index()) truncate_log(entry.index);
    append_to_log(entry);
  }
  const LogIndex agreed(m.prev_index.value + m.entries.size());
  agreed_ = std::max(agreed_, agreed);
  // The leader does not wait for an answer to the mere news of a commit.
  if (liveness_ != nullptr && m.entries.empty()) {
    commit_to(std::min(m.commit, agreed));
    return true;
  }
  answer.success = true;
  answer.index = agreed;
  const PersistSeq after = MUTANT("raft-entry-not-synced") ? PersistSeq{} : seq_covering(agreed);
  send(from, answer, std::max(hard_state_seq_, after));
  output_.messages.back().purpose = purpose;
  commit_to(std::min(m.commit, agreed));
  return true;
}

// A current follower receives an entry before it is committed. Any other one is being repaired.
Purpose Core::purpose_of(const AppendEntries& m) const {
  if (liveness_ == nullptr) return Purpose::consensus;
  if (!m.entries.empty() && m.entries.front().index <= m.commit) return Purpose::repair;
  const bool has_previous = m.prev_index > log_.start_index() && m.prev_index <= log_.last_index();
  if (m.entries.empty() && !has_previous) return Purpose::consensus;
  const Entry& last = m.entries.empty() ? log_.at(m.prev_index) : m.entries.back();
  return last.type == EntryType::command ? Purpose::foreground : Purpose::consensus;
}

bool Core::heartbeat(Address from, const Heartbeat& m) {
  if (role_ == Role::leader && m.header.term == term_) return false;
  HeartbeatResponse answer{.header = answer_to(m.header), .round = m.round};
  if (accept_leader(from, m.header)) {
    answer.header.term = term_;
    // One heartbeat may overtake an append, so only the previous one shows that entries are
    // missing.
    const LogIndex earlier = std::exchange(commit_heard_, m.commit);
    if (earlier > std::max(commit_, agreed_) && earlier > m.match) fall_behind();
    hear_of(m.commit, m.settled);
    if (m.commit > commit_) commit_to(std::min({m.commit, m.match, log_.last_index()}));
    answer.syncing = syncing();
    answer.stamp = m.stamp;
    quiescent_ = m.quiesce && caught_up_ && commit_ == m.commit && commit_ == log_.last_index();
    answer.is_quiescent = quiescent_;
    if (m.timeout_now && is_voter()) {
      start_election(true);
      return true;
    }
  }
  send(from, answer, hard_state_seq_);
  return true;
}

LogIndex Core::syncing() const {
  // A snapshot that this term's leader has sent, whole.
  if (!saving_.empty() && saving_.back().state && saving_.back().request.term == term_) {
    return saving_.back().meta.index;
  }
  return agreed_ > durable_ ? agreed_ : LogIndex{};
}

void Core::append_to_log(Entry entry) {
  fact::EntryAppended appended{group_, entry.index, entry.term, digest(entry)};
  if (entry.configuration && role_ == Role::leader) {
    appended.voters = voters_of(*entry.configuration);
    appended.outgoing = entry.configuration->outgoing;
    appended.incoming = entry.configuration->incoming;
  }
  output_.facts.emplace_back(std::move(appended));
  if (entry.configuration) {
    put_in_force(entry.index, *entry.configuration);
    entry.configuration = configuration();  // the one that is shared
  }
  log_.append(entry);
  persist(record::Append{group_, std::move(entry)});
}

void Core::truncate_log(LogIndex from) {
  CHECK_THAT(from > commit_);
  output_.facts.emplace_back(fact::LogTruncated{group_, from});
  log_.truncate(from);
  // Dissertation 4.1: a configuration that leaves the log is no longer in force.
  while (configurations_.size() > 1 && configurations_.back().index >= from) {
    output_.probes.add("raft: configuration truncated");
    configurations_.pop_back();
  }
  const LogIndex last = log_.last_index();
  durable_ = std::min(durable_, last);
  agreed_ = std::min(agreed_, last);
  for (Unsynced& pending : unsynced_) pending.last = std::min(pending.last, last);
  persist(record::Truncate{group_, from});
}

void Core::commit_to(LogIndex index) {
  if (index <= commit_) return;
  CHECK_THAT(index <= log_.last_index());
  const LogIndex first = commit_.next();
  commit_ = index;
  fact::Committed committed{.group = group_, .term = term_, .index = commit_};
  if (role_ == Role::leader) committed.holders = holders(commit_);
  output_.facts.emplace_back(std::move(committed));
  output_.committed.push_back({first, commit_, role_ == Role::leader});
  if (role_ == Role::leader && first <= term_start_ && liveness_ != nullptr)
    output_.confirmed = true;
  if (liveness_ != nullptr) {
    count_committed_bytes(first);
    release_reads();
  }
  look_whether_caught_up();
}

std::vector<fact::RaftServer> Core::holders(LogIndex index) const {
  std::vector<fact::RaftServer> out;
  for (const Server& server : voters()) {
    const Progress* const peer = peers_.find(server.node);
    const LogIndex copy = peer == nullptr ? durable_ : peer->match;
    if (copy >= index) out.push_back({server.node, server.incarnation});
  }
  return out;
}

// ---- Leader ----------------------------------------------------------------------------------

void Core::append_entry(EntryType type, Bytes command, std::optional<Configuration> configuration) {
  CHECK_THAT(role_ == Role::leader);
  stay_awake();
  append_to_log({.index = log_.last_index().next(),
                 .term = term_,
                 .type = type,
                 .command = std::move(command),
                 .configuration = std::move(configuration)});
}

Proposed Core::propose(MonotonicTime now, Bytes command) {
  now_ = now;
  if (role_ != Role::leader || is_transferring())
    return {.index = {}, .refusal = Refusal::not_leader};
  if (exceeds_uncommitted(command)) return {.index = {}, .refusal = Refusal::too_much_uncommitted};
  append_entry(EntryType::command, std::move(command), std::nullopt);
  broadcast();
  return {.index = log_.last_index(), .refusal = {}};
}

void Core::broadcast() {
  for (auto& [node, peer] : peers_) replicate(peer);
}

// Sends what the peer lacks as far as its window allows.
void Core::replicate(Progress& peer) {
  if (peer.pause != Duration::zero()) return;
  while (peer.mode != Progress::Mode::snapshot && peer.next <= log_.last_index()) {
    if (!has_room(peer)) return;
    if (peer.next <= log_.start_index()) {
      // See compaction_due.
      if (liveness_ != nullptr && commit_ > snapshot_.index) return;
      begin_snapshot(peer);
    } else {
      // A probe may be the first message to a follower that is not behind at all.
      if (peer.mode == Progress::Mode::replicate && peer.next <= commit_ && !take_permit(peer))
        return;
      send_entries(peer);
    }
  }
}

// A probe leaves `next` where it is; a pipelined append moves it on, expecting success.
void Core::send_entries(Progress& peer) {
  const LogIndex prev(peer.next.value - 1);
  const std::optional<Term> prev_term = log_.term_at(prev);
  CHECK_THAT(prev_term.has_value());
  AppendEntries m{.header = header_to(peer.server, peer.first_attempt + peer.resends),
                  .prev_index = prev,
                  .prev_term = *prev_term,
                  .commit = commit_,
                  .settled = settled(),
                  .entries = {}};
  std::uint64_t bytes = kAppendHeadBytes;
  const std::uint64_t bytes_max =
      std::min(options_.snapshot_chunk_bytes,
               options_.in_flight_bytes == 0 ? UINT64_MAX : options_.in_flight_bytes);
  LogIndex last = prev;
  while (last < log_.last_index() && m.entries.size() < options_.entries_per_append) {
    const Entry& entry = log_.at(last.next());
    const std::uint64_t with_entry = bytes + size_bytes(entry);
    // An entry that is larger than any message should be travels alone.
    if (!m.entries.empty() && with_entry > bytes_max) break;
    bytes = with_entry;
    m.entries.push_back(entry);
    last = entry.index;
  }
  // A datagram that overtook an append on a stream would be refused, and all would be sent again.
  const Purpose purpose = purpose_of(m);
  // The datagrams of a backlog leave together and overtake each other, so that each round trip
  // would repeat most of them.
  const bool is_backlog = purpose == Purpose::repair && peer.mode == Progress::Mode::replicate &&
                          (last < log_.last_index() || !peer.in_flight.empty());
  const bool in_order = bytes > kDatagramBytesMax || is_backlog || prev < peer.resent_until ||
                        algo::any_of(peer.in_flight, &Progress::InFlight::in_order);
  if (!m.entries.empty()) {
    peer.in_flight.push_back({last, round_, in_order, bytes});
    if (peer.mode == Progress::Mode::replicate) peer.next = last.next();
  }
  peer.commit_told = std::min(commit_, last);
  send(peer.server.address, std::move(m), hard_state_seq_);
  output_.messages.back().in_order = in_order;
  output_.messages.back().purpose = purpose;
}

// Whether something was sent so long before the heartbeat that is answered now that it would be
// there if it were to come.
bool Core::is_lost(const Progress& peer, std::uint64_t round) const {
  // A stream sends again what it has lost, and a heartbeat overtakes it meanwhile. A second copy
  // waits behind the first. So it is waited for, twice as long each time.
  const auto election = static_cast<std::uint64_t>(options_.election.max / options_.heartbeat);
  const std::uint64_t patience = election << std::min(peer.stream_resends, kPatienceDoublings);
  return algo::any_of(peer.in_flight, [&](const auto& sent) {
    return sent.round + (sent.in_order ? patience : 0) < round;
  });
}

// The window starts anew.
void Core::resend(Progress& peer, LogIndex syncing) {
  output_.probes.add("raft: entries sent again");
  ++peer.resends;
  if (algo::any_of(peer.in_flight, &Progress::InFlight::in_order)) ++peer.stream_resends;
  peer.in_flight.clear();
  if (peer.mode == Progress::Mode::snapshot) {
    // The stream may only be slow. A probe behind the chunks finds out without sending them again.
    peer.is_probed = liveness_ != nullptr;
    if (peer.is_probed) return send_chunk(peer, 0);
    peer.window = {};
    peer.sent_offset = peer.offset;
    return send_chunks(peer);
  }
  // A probe is repeated as it was; what was pipelined is sent again from where the logs agree.
  if (peer.mode == Progress::Mode::replicate) peer.next = std::max(peer.match, syncing).next();
  peer.mode = Progress::Mode::probe;
  replicate(peer);
}

// A follower that has all entries hears at once that more of them are committed.
void Core::tell_commit(Progress& peer) {
  if (peer.mode != Progress::Mode::replicate || peer.next <= log_.last_index()) return;
  if (peer.commit_told < std::min(commit_, peer.match)) send_entries(peer);
}

Progress* Core::answering_peer(const Header& header) {
  if (header.term > term_) {
    become_follower(header.term, std::nullopt);
    return nullptr;
  }
  if (role_ != Role::leader || header.term < term_) return nullptr;
  Progress* const peer = peers_.find(header.from.node);
  if (peer == nullptr || peer->server.incarnation != header.from.incarnation) return nullptr;
  peer->heard = now_;
  peer->has_answered = true;
  return peer;
}

bool Core::append_entries_response(Address /*from*/, const AppendEntriesResponse& m) {
  Progress* peer = answering_peer(m.header);
  if (peer == nullptr || peer->mode == Progress::Mode::snapshot) return true;
  if (m.success) {
    if (m.index > log_.last_index()) return false;
    if (m.index > peer->match) {
      peer->match = m.index;
      peer->resends = peer->stream_resends = 0;
    }
    while (!peer->in_flight.empty() && peer->in_flight.front().last <= peer->match) {
      peer->in_flight.erase(peer->in_flight.begin());
    }
    if (peer->mode == Progress::Mode::probe) {
      peer->mode = Progress::Mode::replicate;
      // An answer to what came before the probe, which is still under way.
      if (!peer->in_flight.empty()) peer->next = peer->in_flight.back().last.next();
    }
    peer->next = std::max(peer->next, peer->match.next());
    advance_commit();
    if (role_ != Role::leader) return true;
    promote_learner();
    // The change may have replaced the peer.
    if (Progress* still = answering_peer(m.header)) {
      replicate(*still);
      tell_commit(*still);
      if (still->server.node == transfer_to_) continue_transfer();
    }
    return true;
  }
  // A refusal that was overtaken: pipelined appends behind a lost one are refused one by one.
  const bool stale = peer->mode == Progress::Mode::replicate ? m.index <= peer->match
                                                             : m.index.next() != peer->next;
  if (stale || m.header.attempt < peer->first_attempt) return true;
  output_.probes.add("raft: append rejected by a follower");
  if (liveness_ != nullptr && peer->mode == Progress::Mode::replicate) {
    peer->first_attempt += peer->resends + 1;
    peer->resent_until = LogIndex(peer->next.value - 1);
  }
  // Skip our entries of terms that the follower cannot have there (Raft 5.3).
  const LogIndex hint = std::min(m.hint_index, log_.last_index());
  const LogIndex agree = log_.last_index_of_term_at_most(hint, m.hint_term);
  peer->next = std::min(m.index, hint < log_.start_index() ? hint.next() : agree.next());
  peer->next = std::max(peer->next, LogIndex(1));
  // A follower that lost what it had acknowledged (a damaged log) is given it again.
  if (peer->match >= peer->next) peer->match = LogIndex(peer->next.value - 1);
  peer->mode = Progress::Mode::probe;
  peer->in_flight.clear();
  replicate(*peer);
  return true;
}

bool Core::heartbeat_response(Address /*from*/, const HeartbeatResponse& m) {
  Progress* peer = answering_peer(m.header);
  if (peer == nullptr) return true;
  // An answer to an earlier leadership of this server says nothing about this one.
  if (m.round < first_round_ || m.round > round_) return true;
  if (m.syncing > log_.last_index() || m.stamp > stamp_) return false;
  if (m.is_quiescent) peer->quiescent_since = std::max(peer->quiescent_since, m.stamp);
  if (m.stamp > peer->answered) {
    peer->answered = m.stamp;
    count_stamps();
  }
  if (peer->pause != Duration::zero()) return true;
  if (peer->in_flight.empty() && peer->next > log_.last_index()) return true;  // it has all
  // The answer to what is being synced may come after that to the next heartbeat.
  for (Progress::InFlight& sent : peer->in_flight) {
    if (sent.last <= m.syncing) sent.round = m.round + 1;
  }
  if (is_lost(*peer, m.round)) {
    if (!MUTANT("raft-no-resend")) resend(*peer, m.syncing);
  } else {
    replicate(*peer);
  }
  return true;
}

// At each beat. As hashicorp/raft has it, an attempt is made when its time has come, whether or not
// the follower has answered heartbeats since; the first one that finds it back ends the pauses.
void Core::review_pause(Progress& peer) const {
  // Besides the pause it waits for CommitTimeout, between 50 and 100 ms, before each attempt.
  constexpr Duration kCommitTimeout = 75ms;
  if (options_.append_backoff == Duration::zero()) return;
  const bool answers = now_ - peer.heard <= options_.heartbeat;
  if (peer.pause == Duration::zero()) {
    if (answers) return;
    peer.pause = options_.append_backoff;
    peer.retry_at = peer.heard + kCommitTimeout + peer.pause;
  }
  while (peer.retry_at <= now_) {
    if (answers) {
      peer.pause = Duration::zero();
      return;
    }
    peer.pause = std::min(2 * peer.pause, options_.append_backoff_max);
    peer.retry_at += kCommitTimeout + peer.pause;
  }
}

void Core::beat() {
  const Duration lately = kHeardBeats * options_.heartbeat;
  const bool is_followed = quorum_is_heard(lately);
  const bool is_reached =
      (is_followed && lately <= options_.election.max) || quorum_is_heard(options_.election.max);
  // Dissertation 6.2: a leader that cannot reach a quorum makes way for clients to find another.
  if (options_.check_quorum && !is_reached && !MUTANT("raft-no-check-quorum")) {
    output_.probes.add("raft: leader steps down without a quorum");
    become_follower(term_, std::nullopt);
    return;
  }
  leader_heard_ = now_;
  followed_ = is_followed;
  next_beat_ = next_multiple_of_heartbeat();
  bool quiesce = false;
  if (liveness_ != nullptr) {
    ++idle_beats_;
    quiesce = is_idle();
    quiescent_ = quiesce && followers_are_quiescent();
    if (quiescent_) return;
    next_stamp();
    if (!quiesce) active_stamp_ = stamp_;
  }
  ++round_;
  for (auto& [node, peer] : peers_) {
    review_pause(peer);
    Heartbeat heartbeat = heartbeat_for(peer);
    heartbeat.quiesce = quiesce;
    send(peer.server.address, heartbeat, hard_state_seq_);
  }
  if (is_transferring()) continue_transfer();
  if (voters().size() != configuration().servers.size() || configuration().is_joint())
    promote_learner();
}

// The heartbeats of all groups are sent at the same moments, so that they share their frames.
MonotonicTime Core::next_multiple_of_heartbeat() const {
  const std::int64_t interval = options_.heartbeat.count();
  return MonotonicTime(Duration((now_.time_since_epoch().count() / interval + 1) * interval));
}

Heartbeat Core::heartbeat_for(const Progress& peer) const {
  // Without the match it commits nothing by a heartbeat.
  return {.header = header_to(peer.server, 0),
          .commit = commit_,
          .match = peer.pause == Duration::zero() ? peer.match : LogIndex{},
          .settled = settled(),
          .round = round_,
          .stamp = stamp_};
}

bool Core::answers_lately(NodeId node) const {
  const Progress* const peer = peers_.find(node);
  return peer == nullptr ||
         (peer->has_answered && is_heard(node, kHeardBeats * options_.heartbeat));
}

bool Core::is_heard(NodeId node, Duration within) const {
  const Progress* const peer = peers_.find(node);
  return peer == nullptr || now_ - peer->heard < within;
}

bool Core::quorum_is_heard(Duration within) const {
  return has_quorum([&](NodeId node) { return is_heard(node, within); });
}

void Core::advance_commit() {
  const LogIndex held = reached_by_quorum(configuration(), voters(), [this](NodeId node) {
    if (MUTANT("raft-joint-commit-incoming") && configuration().is_joint() &&
        algo::count(configuration().incoming, node) == 0)
      return log_.last_index();
    const Progress* const peer = peers_.find(node);
    // Invariant 3: the leader's own copy counts once it is durable, and only if it is a voter
    // (a leader that removes itself does not count: dissertation 4.2.2).
    return peer == nullptr ? durable_ : peer->match;
  });
  if (held <= commit_) return;
  if (log_.term_at(held) != term_)
    output_.probes.add("raft: entry of an earlier term held by a majority");
  // Raft 5.4.2: only entries of the current term commit by counting, those before them with them.
  if (log_.term_at(held) != term_ && !MUTANT("raft-commit-old-term")) return;
  commit_to(held);
  for (auto& [node, peer] : peers_) tell_commit(peer);
  // Dissertation 4.2.2: a leader that is no voter any more steps down once that is committed.
  if (configurations_.back().index <= commit_ && !is_voter()) {
    become_follower(term_, std::nullopt);
    return;
  }
  promote_learner();
}

}  // namespace rejoin::raft
