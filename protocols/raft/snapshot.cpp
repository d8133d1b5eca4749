// Log compaction and chunked InstallSnapshot: Raft 7, dissertation 5.
#include <algorithm>
#include <utility>

#include "model/check.hpp"
#include "model/mutant.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

namespace {

// A leader's snapshot larger than this is refused: nothing is allocated for it.
constexpr std::uint64_t kSnapshotBytesMax = 1ULL << 32U;
constexpr std::uint64_t kFirstChunkBytes = 4096;

// The shortest prefix that takes `bytes` on the network, where sized values have their full size.
ByteView first_chunk(ByteView rest, std::uint64_t bytes) {
  auto high = static_cast<std::size_t>(std::min<std::uint64_t>(bytes, rest.size()));
  std::size_t low = full_size(rest.first(high)) == high ? high : 1;
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (full_size(rest.first(middle)) < bytes) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return rest.first(high);
}

bool awaits_snapshot(const Progress& peer, const EntryLog& log) {
  return peer.mode != Progress::Mode::snapshot && peer.next <= log.start_index();
}

}  // namespace

// ---- Compaction ------------------------------------------------------------------------------

bool Core::compaction_due() const {
  if (!saving_.empty()) return false;
  // A dynamic group makes a fresh snapshot for a server that needs one. An old one would have it
  // replay history, and store values again that its node has seen overwritten or deleted.
  if (liveness_ != nullptr && commit_ > snapshot_.index) {
    for (const auto& [node, peer] : peers_) {
      if (awaits_snapshot(peer, log_)) return true;
    }
  }
  return commit_.value - snapshot_.index.value >= options_.snapshot_entries &&
         options_.snapshot_entries != 0 &&
         wal::is_worth_compacting(bytes_since_snapshot_, snapshot_bytes_);
}

void Core::count_committed_bytes(LogIndex first) {
  for (LogIndex index = first; index <= commit_; index = index.next())
    bytes_since_snapshot_ += full_size(log_.at(index).command);
}

void Core::compact(MonotonicTime now, Bytes state) {
  now_ = now;
  CHECK_THAT(compaction_due());
  const auto in_force = std::find_if(configurations_.rbegin(), configurations_.rend(),
                                     [&](const auto& c) { return c.index <= commit_; });
  CHECK_THAT(in_force != configurations_.rend());
  Snapshot snapshot{.index = commit_,
                    .term = log_.term_at(commit_).value(),
                    .configuration = in_force->value,
                    .state = std::move(state)};
  auto encoded = std::make_shared<const Bytes>(encode_snapshot(snapshot));
  share(encoded);
  snapshot.state = Bytes();
  output_.saves.push_back({encoded});
  saving_.push_back({.meta = std::move(snapshot),
                     .encoded = std::move(encoded),
                     .state = {},
                     .request = {},
                     .reply_to = {},
                     .settled = {}});
}

void Core::on_snapshot_saved(MonotonicTime now) {
  now_ = now;
  CHECK_THAT(!saving_.empty());
  Saving saved = std::move(saving_.front());
  saving_.pop_front();
  if (liveness_ != nullptr) snapshot_bytes_ = full_size(*saved.encoded);
  bytes_since_snapshot_ = 0;
  const bool ahead = saved.meta.index > commit_ || MUTANT("raft-snapshot-behind");
  if (saved.state && ahead) {
    finish_install(std::move(saved));
  } else {
    finish_compaction(std::move(saved));
  }
  if (liveness_ == nullptr) return;
  release_reads();
  for (auto& [node, peer] : peers_) {
    if (awaits_snapshot(peer, log_)) begin_snapshot(peer);
  }
}

void Core::finish_compaction(Saving saved) {
  const bool installed = saved.state.has_value();
  snapshot_ = std::move(saved.meta);
  snapshot_encoded_ = std::move(saved.encoded);
  // Entries overtook an installed snapshot while it was being written: it is as good as our own.
  if (installed && saved.request.to == self_) {
    send(saved.reply_to,
         InstallSnapshotResponse{.header = answer_to(saved.request),
                                 .index = snapshot_.index,
                                 .next_offset = snapshot_encoded_->size(),
                                 .installed = true},
         std::max(hard_state_seq_, seq_covering(snapshot_.index)));
  }
  const std::uint64_t kept = std::min(options_.trailing_entries, snapshot_.index.value);
  LogIndex start(snapshot_.index.value - kept);
  if (MUTANT("raft-log-never-cut")) {
    for (const auto& [node, peer] : peers_) start = std::min(start, peer.match);
  }
  if (start <= log_.start_index()) return;
  log_.compact(start);
  // The snapshot's configuration stands for all before it.
  while (configurations_.size() > 1 && configurations_[1].index <= snapshot_.index) {
    configurations_.erase(configurations_.begin());
  }
  output_.facts.emplace_back(fact::LogCompacted{group_, start});
  output_.rewrite_log = true;
}

// ---- Leader ----------------------------------------------------------------------------------

void Core::begin_snapshot(Progress& peer) {
  CHECK_THAT(snapshot_encoded_ != nullptr && snapshot_.index >= log_.start_index());
  peer.mode = Progress::Mode::snapshot;
  peer.snapshot = snapshot_encoded_;
  peer.snapshot_index = snapshot_.index;
  peer.snapshot_term = snapshot_.term;
  peer.offset = peer.sent_offset = 0;
  peer.is_probed = false;
  peer.window = {};
  peer.in_flight.clear();
  peer.awaits_turn = dynamic_.takes_turns && snapshot_bytes_ > kFirstChunkBytes;
  if (peer.awaits_turn) output_.turns_wanted.push_back(peer.server.node);
  send_chunks(peer);
}

void Core::on_turn(MonotonicTime now, NodeId node) {
  now_ = now;
  peers_[node].awaits_turn = false;
  send_chunks(peers_[node]);
}

// The cluster's own snapshot is small, so its chunks go one at a time. Others begin with small
// chunks, because on a slow link a large one would delay heartbeats and cost the leader its term.
void Core::send_chunks(Progress& peer) {
  if (peer.awaits_turn) return;
  const bool is_windowed = liveness_ != nullptr;
  const std::uint64_t bytes =
      std::min(options_.snapshot_chunk_bytes,
               is_windowed ? kFirstChunkBytes + peer.window.extra_bytes() / 2 : UINT64_MAX);
  while (peer.sent_offset < peer.snapshot->size() &&
         (peer.window.empty() || (is_windowed && peer.window.has_room(bytes))) &&
         take_permit(peer)) {
    send_chunk(peer, bytes);
  }
}

void Core::send_chunk(Progress& peer, std::uint64_t bytes) {
  const std::uint64_t size = peer.snapshot->size();
  const std::uint64_t offset = peer.sent_offset;
  const ByteView chunk =
      first_chunk(ByteView(*peer.snapshot).subspan(static_cast<std::size_t>(offset)), bytes);
  peer.sent_offset += chunk.size();
  if (!chunk.empty()) peer.window.on_sent(now_, peer.sent_offset, full_size(chunk));
  peer.in_flight.clear();
  peer.in_flight.push_back({peer.snapshot_index, round_, true});
  send_in_order(peer.server.address,
                InstallSnapshot{.header = header_to(peer.server, peer.resends),
                                .index = peer.snapshot_index,
                                .index_term = peer.snapshot_term,
                                .settled = settled(),
                                .size_bytes = size,
                                .offset = offset,
                                .chunk = Bytes(chunk.begin(), chunk.end())},
                hard_state_seq_);
}

bool Core::install_snapshot_response(Address /*from*/, const InstallSnapshotResponse& m) {
  Progress* peer = answering_peer(m.header);
  if (peer == nullptr || peer->mode != Progress::Mode::snapshot) return true;
  if (m.index != peer->snapshot_index) return true;
  if (m.installed) {
    peer->mode = Progress::Mode::replicate;
    peer->snapshot.reset();
    peer->in_flight.clear();
    peer->resends = peer->stream_resends = 0;
    peer->match = std::max(peer->match, m.index);
    peer->next = peer->match.next();
    advance_commit();
    if (role_ != Role::leader) return true;
    promote_learner();
    if (Progress* still = answering_peer(m.header)) replicate(*still);
    return true;
  }
  if (m.next_offset > peer->snapshot->size()) return false;
  // All sent: it is being written. A lost answer is asked for again after a heartbeat.
  if (m.next_offset == peer->snapshot->size()) return true;
  if (!std::exchange(peer->is_probed, false) && m.next_offset == peer->offset) return true;
  if (MUTANT("raft-snapshot-never-resumes") && m.next_offset < peer->offset) return true;
  // Chunks were lost, or the follower has restarted.
  if (m.next_offset <= peer->offset || m.next_offset > peer->sent_offset) {
    output_.probes.add("raft: snapshot resumed at an earlier chunk");
    peer->window = {};
    peer->sent_offset = m.next_offset;
  }
  peer->window.on_acknowledged(now_, m.next_offset);
  if (peer->window.empty()) peer->in_flight.clear();
  for (Progress::InFlight& sent : peer->in_flight) sent.round = round_;
  peer->offset = m.next_offset;
  peer->resends = peer->stream_resends = 0;
  send_chunks(*peer);
  return true;
}

// ---- Follower --------------------------------------------------------------------------------

bool Core::install_snapshot(Address from, const InstallSnapshot& m) {
  if (role_ == Role::leader && m.header.term == term_) return false;
  if (m.size_bytes > kSnapshotBytesMax || m.offset > m.size_bytes ||
      m.chunk.size() > m.size_bytes - m.offset) {
    return false;
  }
  InstallSnapshotResponse answer{.header = answer_to(m.header), .index = m.index};
  if (!accept_leader(from, m.header)) {
    answer.index = {};  // as in append_entries
    send(from, answer, hard_state_seq_);
    return true;
  }
  answer.header.term = term_;
  if (m.index > commit_) fall_behind();
  hear_of(m.index, m.settled);
  if (m.index <= commit_ && !MUTANT("raft-snapshot-behind")) {
    // Committed entries agree with every leader's (Raft 5.4.3).
    answer.installed = true;
    send(from, answer, std::max(hard_state_seq_, seq_covering(m.index)));
    return true;
  }
  // Being written: the answer follows when that is done.
  if (!saving_.empty() && saving_.back().meta.index >= m.index) return true;

  if (!incoming_ || incoming_->index != m.index || incoming_->term != m.index_term ||
      incoming_->size_bytes != m.size_bytes) {
    incoming_ =
        Incoming{.index = m.index, .term = m.index_term, .size_bytes = m.size_bytes, .bytes = {}};
  }
  Bytes& bytes = incoming_->bytes;
  if (m.offset == bytes.size()) bytes.insert(bytes.end(), m.chunk.begin(), m.chunk.end());
  answer.next_offset = bytes.size();
  if (bytes.size() < m.size_bytes) {
    send(from, answer, hard_state_seq_);
    // An answer that is overtaken would look like a restart.
    output_.messages.back().in_order = liveness_ != nullptr;
    return true;
  }
  auto encoded = std::make_shared<const Bytes>(std::move(bytes));
  incoming_.reset();
  std::optional<Snapshot> snapshot = decode_snapshot(*encoded);
  if (!snapshot || snapshot->index != m.index || snapshot->term != m.index_term) return false;
  share(encoded);
  share(snapshot->configuration.servers);
  std::optional<Bytes> state = std::exchange(snapshot->state, {});
  output_.saves.push_back({encoded});
  saving_.push_back({.meta = std::move(*snapshot),
                     .encoded = std::move(encoded),
                     .state = std::move(state),
                     .request = m.header,
                     .reply_to = from,
                     .settled = m.settled});
  return true;
}

// The snapshot is on disk and newer than what is committed here: it replaces the state.
void Core::finish_install(Saving saved) {
  // A leader has every committed entry already; it became one while this was being written.
  const bool agrees = log_.contains(saved.meta.index, saved.meta.term);
  if (agrees) {
    log_.compact(saved.meta.index);
  } else {
    if (log_.last_index() > commit_) {
      output_.probes.add("raft: snapshot replaces uncommitted entries");
      output_.facts.emplace_back(fact::LogTruncated{group_, commit_.next()});
    }
    log_ = EntryLog(saved.meta.index, saved.meta.term);
  }
  if (role_ != Role::follower) become_follower(term_, std::nullopt);
  configurations_.clear();
  put_in_force(saved.meta.index, saved.meta.configuration);
  for (const Entry& entry : log_.entries()) {
    if (entry.configuration) put_in_force(entry.index, *entry.configuration);
  }
  snapshot_ = std::move(saved.meta);
  snapshot_encoded_ = std::move(saved.encoded);
  commit_ = snapshot_.index;
  durable_ = std::max(std::min(durable_, log_.last_index()), snapshot_.index);
  if (!agrees) durable_ = snapshot_.index;
  for (Unsynced& pending : unsynced_) pending.last = std::min(pending.last, log_.last_index());
  const PersistSeq seq = persist(record::SnapshotMark{group_, snapshot_.index, snapshot_.term});
  output_.facts.emplace_back(fact::SnapshotInstalled{group_, snapshot_.index, snapshot_.term});
  output_.restore = std::move(saved.state);
  output_.rewrite_log = true;
  // What we believe was replaced as a whole: current means as current as the snapshot's sender.
  settled_target_.reset();
  caught_up_ = false;
  if (saved.request.term == term_) note_settled(saved.settled);
  if (saved.request.to != self_) return;
  send(saved.reply_to,
       InstallSnapshotResponse{.header = answer_to(saved.request),
                               .index = snapshot_.index,
                               .next_offset = snapshot_encoded_->size(),
                               .installed = true},
       std::max(hard_state_seq_, seq));
}

}  // namespace rejoin::raft
