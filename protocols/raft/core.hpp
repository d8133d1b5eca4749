// Raft for one group as a pure state machine: a message, a timer or a completion goes in, an Output
// comes out. It follows Ongaro's paper ("Raft", sections 5, 7, 8) and dissertation ("dissertation",
// chapters 4, 6, 9), and his 2015 correction of single-server changes.
//
// Invariants:
// 1. No I/O, no clock, no callback: time is passed in, everything else is in the Output, which the
//    driver takes after each input and carries out in the order of its fields.
// 2. A message leaves only when its `after` is durable. Records are numbered from 1 in the order
//    in which they are emitted; 0 waits for nothing.
// 3. This server counts towards a quorum (its own vote, its own copy) only after its own sync.
// 4. commit_ never decreases and no entry at or below it is ever truncated.
// 5. The configuration in force is the latest in the log (dissertation 4.1).
// 6. Wrong messages are refused and change nothing. They never reach a CHECK.
//
// Reads and quiescence are for dynamic groups only (make_dynamic).
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "model/facts.hpp"
#include "model/options.hpp"
#include "model/probes.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"
#include "protocols/node/send_window.hpp"
#include "protocols/raft/consensus.hpp"
#include "protocols/raft/entry_log.hpp"
#include "protocols/raft/log.hpp"
#include "protocols/raft/messages.hpp"
#include "protocols/raft/quorum.hpp"

namespace rejoin::raft {

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };
[[nodiscard]] std::string_view to_name(Role role);

struct Outgoing {
  // Not an aggregate, of which the whole variant would be zeroed first.
  template <class M>
  Outgoing(Address address, M&& what, PersistSeq record)
      : to(address), message(std::forward<M>(what)), after(record) {}

  Address to;
  Message message;
  PersistSeq after;
  // Goes by stream whatever its size: it is large, or must not overtake what is.
  bool in_order = false;
  Purpose purpose = Purpose::consensus;
};

// Entries to apply. `leading`: this server led the group when they committed.
struct CommittedRange {
  LogIndex first;
  LogIndex last;
  bool leading = false;
};

// A snapshot to write. Completion is told by on_snapshot_saved, in order.
struct SnapshotToSave {
  std::shared_ptr<const Bytes> encoded;
};

struct Output {
  std::vector<Fact> facts;
  std::optional<Bytes> restore;  // replaces the whole state, before anything is applied
  std::vector<CommittedRange> committed;
  std::vector<Record> records;
  std::vector<Outgoing> messages;
  std::vector<SnapshotToSave> saves;
  bool rewrite_log = false;  // the log was compacted: the file holds records that nobody needs
  bool caught_up = false;    // see local::CaughtUp
  std::uint64_t missed = 0;  // likewise
  bool fell_behind = false;  // it may lack committed entries until the next `caught_up`
  bool confirmed = false;    // Core::confirmed() has reached a read that waits

  std::vector<RequestId> readable;     // see Core::ask_read_index
  std::vector<NodeId> permits_wanted;  // see Core::on_permit
  std::vector<NodeId> turns_wanted;    // see Core::on_turn
  ProbeSet probes;
  LogIndex catch_up_target;  // see fact::CatchUpTargetSet

  [[nodiscard]] bool has_only_messages() const {
    return facts.empty() && !restore && committed.empty() && records.empty() && saves.empty() &&
           !rewrite_log && !caught_up && !fell_behind && !confirmed && readable.empty() &&
           permits_wanted.empty() && turns_wanted.empty() && probes.bits == 0 &&
           catch_up_target.is_none();
  }
  // Keeps the memory: most events ask for one message.
  void clear();
};

// A draw that the core needs for its next election timeout: fresh for each term and campaign.
struct ElectionDraw {
  Term term;
  std::uint64_t attempt = 0;
};

// What a leader knows about one other server (dissertation 10.1.3; etcd's Progress).
struct Progress {
  enum class Mode : std::uint8_t {
    probe,      // where the logs agree is unknown: one append at a time
    replicate,  // it is known: appends are pipelined
    snapshot,   // what it needs is compacted: chunks, in a window
  };
  // Sent and unanswered. `last`: the last entry in it; `round`: the last heartbeat whose answer
  // tells nothing about it.
  struct InFlight {
    LogIndex last;
    std::uint64_t round = 0;
    bool in_order = false;
    std::uint64_t bytes = 0;
  };

  Server server;
  Mode mode = Mode::probe;
  LogIndex match;
  LogIndex next;
  LogIndex commit_told;
  MonotonicTime heard{};
  bool has_answered = false;  // until then, `heard` is only the start of a grace period
  std::vector<InFlight> in_flight;
  std::uint32_t resends = 0;         // since the last progress
  std::uint32_t stream_resends = 0;  // those of them that repeated a message on a stream
  // After a pipelined append of a partition's group was rejected: the lowest Header::attempt of the
  // appends sent since, and the end of the entries that are sent again.
  std::uint32_t first_attempt = 0;
  LogIndex resent_until;
  // RaftOptions::append_backoff: while it is not 0, nothing but heartbeats is sent before retry_at.
  Duration pause{};
  MonotonicTime retry_at{};
  std::shared_ptr<const Bytes> snapshot;
  LogIndex snapshot_index;
  Term snapshot_term;
  std::uint64_t offset = 0;  // acknowledged
  std::uint64_t sent_offset = 0;
  bool is_probed = false;  // it was asked for its offset, by an empty chunk
  bool awaits_turn = false;
  SendWindow window;
  Permit permit;
  Stamp answered;         // the newest heartbeat that it has accepted
  Stamp quiescent_since;  // the newest one that left it quiescent
};

// Which other nodes the host has heard from lately, in any group.
class Liveness {
 public:
  virtual ~Liveness() = default;
  [[nodiscard]] virtual bool is_live(NodeId node) const = 0;
};

struct DynamicOptions {
  bool leases = false;            // all servers must agree on it
  bool promotes_learners = true;  // otherwise the owner does, with MemberChange::voters
  bool is_throttled = false;      // each message that repairs a follower needs a permit
  bool takes_turns = false;       // a snapshot of several chunks waits for Core::on_turn
};

// So many heartbeats ago a server must have answered to count as one that follows.
inline constexpr int kHeardBeats = 2;

[[nodiscard]] std::vector<fact::RaftServer> voters_of(const Configuration& configuration);

class Core {
 public:
  // Configurations and snapshots are shared in `commons`, if there are any; they outlive it.
  Core(GroupId group, const RaftOptions& options, Restored restored, MonotonicTime now,
       Commons* commons = nullptr);

  // ---- Inputs --------------------------------------------------------------------------------
  // Before the first, every message is dropped. Another incarnation is another server.
  void set_identity(MonotonicTime now, ServerId self);
  // The cluster removed this server: it goes on answering but does not campaign.
  void evict(MonotonicTime now);
  // False when the sender may not send this. `from` is where an answer goes.
  [[nodiscard]] bool on_message(MonotonicTime now, Address from, const Message& message);
  // The same without a variant, for what is most of all messages.
  [[nodiscard]] bool on_message(MonotonicTime now, Address from, const Heartbeat& message);
  [[nodiscard]] bool on_message(MonotonicTime now, Address from, const HeartbeatResponse& message);
  // Does nothing before deadline().
  void on_timer(MonotonicTime now);
  // All records up to this one are durable.
  void on_persisted(MonotonicTime now, PersistSeq up_to);
  // The oldest snapshot that was given out and not yet completed is durable.
  void on_snapshot_saved(MonotonicTime now);
  // Answers election_draw().
  void supply_draw(std::uint64_t bits);
  Proposed propose(MonotonicTime now, Bytes command);
  Proposed propose_member(MonotonicTime now, const MemberChange& change, Bytes command);
  // `state` is the state machine's after the last committed entry. Only when compaction_due().
  void compact(MonotonicTime now, Bytes state);

  // ---- Inputs of dynamic groups --------------------------------------------------------------
  // Before set_identity. `liveness` outlives the core.
  void make_dynamic(const Liveness& liveness, DynamicOptions options);
  // Leader only. The state machine may answer the read once confirmed() has reached the result.
  [[nodiscard]] Stamp begin_read(MonotonicTime now);
  // Leader only. Proposals are rejected until another server leads, or an election timeout passes.
  // False if none of the candidates is another voter on a live node.
  bool transfer_leadership(MonotonicTime now, const std::vector<NodeId>& candidates);
  // The node has gone silent, is heard again, or has restarted.
  void on_liveness(MonotonicTime now, NodeId node);
  void wake(MonotonicTime now);
  // On a follower that knows a leader. The read appears in Output::readable once the state machine
  // may answer it. The caller repeats this, with another `attempt`, in case a message was lost.
  void ask_read_index(MonotonicTime now, RequestId read, std::uint32_t attempt);
  // Answers Output::permits_wanted.
  void on_permit(MonotonicTime now, NodeId node);
  // Answers Output::turns_wanted: the snapshot for that node may be sent now.
  void on_turn(MonotonicTime now, NodeId node);

  // What the inputs since the last clear() ask for. Whoever carries it out clears it.
  [[nodiscard]] Output& output() { return output_; }

  // ---- What it is ----------------------------------------------------------------------------
  [[nodiscard]] GroupId group() const { return group_; }
  [[nodiscard]] Role role() const { return role_; }
  [[nodiscard]] Term term() const { return term_; }
  [[nodiscard]] ServerId vote() const { return vote_; }
  [[nodiscard]] LogIndex commit() const { return commit_; }
  [[nodiscard]] const EntryLog& log() const { return log_; }
  [[nodiscard]] LogIndex snapshot_index() const { return snapshot_.index; }
  [[nodiscard]] const std::optional<Server>& leader() const { return leader_; }
  [[nodiscard]] std::optional<MonotonicTime> leader_heard() const { return leader_heard_; }
  [[nodiscard]] const Configuration& configuration() const { return configurations_.back().value; }
  [[nodiscard]] const NodeMap<Progress>& peers() const { return peers_; }
  // When on_timer must be called; kForever when never.
  [[nodiscard]] MonotonicTime deadline() const;
  [[nodiscard]] std::optional<ElectionDraw> election_draw() const { return draw_wanted_; }
  [[nodiscard]] bool compaction_due() const;
  [[nodiscard]] PersistSeq last_seq() const { return last_seq_; }
  [[nodiscard]] bool is_voter() const;
  [[nodiscard]] bool is_caught_up() const { return caught_up_; }
  [[nodiscard]] bool was_followed() const { return followed_; }
  [[nodiscard]] bool is_quiescent() const { return quiescent_; }
  // Those that have not answered this campaign, or the last heartbeat of this leader.
  [[nodiscard]] std::vector<NodeId> silent_voters() const;
  [[nodiscard]] bool is_transferring() const { return !transfer_to_.is_none(); }
  // Why a change of the configuration would be rejected now.
  [[nodiscard]] std::optional<Refusal> refuse_change() const;
  // A majority has followed this leader since then, and it has applied all earlier terms.
  [[nodiscard]] Stamp confirmed() const;
  // Leader only.
  [[nodiscard]] bool has_lease() const;
  // Leader only: it answers, and has been sent the whole log.
  [[nodiscard]] bool is_current(NodeId node) const;

 private:
  friend class StepAudit;

  struct LoggedConfiguration {
    LogIndex index;
    Configuration value;
    std::vector<Server> voters;  // a handful, among thousands who learn
  };
  // To be applied before we are caught up, said by the leader of that term.
  struct SettledTarget {
    Term term;
    LogIndex index;
  };
  // A record that is not durable yet and the log's end when it was emitted.
  struct Unsynced {
    PersistSeq seq;
    LogIndex last;
  };
  // Told of once it is durable, although a later term may have come by then.
  struct UnsyncedVote {
    PersistSeq seq;
    Term term;
    ServerId candidate;
  };
  struct Saving {
    Snapshot meta;  // without state
    std::shared_ptr<const Bytes> encoded;
    std::optional<Bytes> state;  // set: installed from a leader, to be restored
    Header request;              // then: whom to tell
    Address reply_to;
    LogIndex settled;
  };
  struct FollowerRead {
    Address from;
    ReadIndex request;
    Stamp stamp;
  };
  struct Incoming {
    LogIndex index;
    Term term;
    std::uint64_t size_bytes = 0;
    Bytes bytes;
  };

  // ---- core.cpp: identity, persistence ----
  [[nodiscard]] bool is_for_me(const Header& header) const;
  template <class Table>
  void share(Table& table) {
    if (commons_ != nullptr) commons_->share(table);
  }
  void put_in_force(LogIndex index, Configuration configuration);
  [[nodiscard]] const std::vector<Server>& voters() const { return configurations_.back().voters; }
  [[nodiscard]] const Server* self_in_configuration() const;
  // This server, in the latest configuration that lets it campaign. Null if it may not.
  [[nodiscard]] const Server* self_as_candidate() const;
  template <class Predicate>
  [[nodiscard]] bool has_quorum(Predicate agrees) const {
    return is_quorum(configuration(), voters(), agrees);
  }
  PersistSeq persist(Record record);
  void set_term(Term term, ServerId vote);
  template <class M>
  void send(Address to, M&& message, PersistSeq after = {}) {
    output_.messages.emplace_back(to, std::forward<M>(message),
                                  after <= synced_ ? PersistSeq{} : after);
  }
  void send_in_order(Address to, Message message, PersistSeq after);
  [[nodiscard]] Header header_to(const Server& server, std::uint32_t attempt) const;
  [[nodiscard]] Header answer_to(const Header& request) const;
  // The record that makes the log durable up to `index`; none when it is.
  [[nodiscard]] PersistSeq seq_covering(LogIndex index) const;
  void want_draw();

  // ---- election.cpp ----
  [[gnu::noinline]] void campaign();
  void start_pre_vote();
  void start_election(bool is_transfer = false);
  void request_votes(bool pre, bool is_transfer = false);
  void count_votes();
  void become_leader();
  [[gnu::noinline]] void become_follower(Term term, const std::optional<Server>& leader);
  [[nodiscard]] bool heard_leader_recently() const;
  [[nodiscard]] bool log_is_behind_mine(const RequestVote& m) const;
  bool request_vote(Address from, const RequestVote& m);
  bool request_vote_response(Address from, const RequestVoteResponse& m);

  // ---- replication.cpp ----
  // Of a message that only a leader sends. False: stale; the caller answers with our term.
  [[nodiscard]] bool accept_leader(Address from, const Header& header);
  [[nodiscard]] bool contradicts_committed(const AppendEntries& m) const;
  // See HeartbeatResponse::syncing.
  [[nodiscard]] LogIndex syncing() const;
  bool append_entries(Address from, const AppendEntries& m);
  bool append_entries_response(Address from, const AppendEntriesResponse& m);
  bool heartbeat(Address from, const Heartbeat& m);
  bool heartbeat_response(Address from, const HeartbeatResponse& m);
  // The peer that answered; null when the answer is not for what we are now.
  [[nodiscard]] Progress* answering_peer(const Header& header);
  void append_entry(EntryType type, Bytes command, std::optional<Configuration> configuration);
  void append_to_log(Entry entry);
  void truncate_log(LogIndex from);
  [[gnu::noinline]] void replicate(Progress& peer);
  void send_entries(Progress& peer);
  [[nodiscard]] bool is_lost(const Progress& peer, std::uint64_t round) const;
  [[gnu::noinline]] void resend(Progress& peer, LogIndex syncing);
  void tell_commit(Progress& peer);
  void review_pause(Progress& peer) const;
  void broadcast();
  void beat();
  [[nodiscard]] MonotonicTime next_multiple_of_heartbeat() const;
  [[nodiscard]] Heartbeat heartbeat_for(const Progress& peer) const;
  [[nodiscard]] Purpose purpose_of(const AppendEntries& m) const;
  [[nodiscard]] bool is_heard(NodeId node, Duration within) const;
  [[nodiscard]] bool answers_lately(NodeId node) const;
  [[nodiscard]] bool quorum_is_heard(Duration within) const;
  [[nodiscard]] bool has_room(const Progress& peer) const;
  [[nodiscard]] bool take_permit(Progress& peer);
  [[nodiscard]] bool exceeds_uncommitted(ByteView command) const;
  void advance_commit();
  [[gnu::noinline]] void commit_to(LogIndex index);
  // The voters whose durable copies of the log up to `index` this leader counts.
  [[nodiscard]] std::vector<fact::RaftServer> holders(LogIndex index) const;

  // ---- read_index.cpp ----
  // What every message of a leader tells (messages.hpp); none when it may have been deposed.
  [[nodiscard]] LogIndex settled() const;
  void note_settled(LogIndex index);
  void hear_of(LogIndex commit, LogIndex settled);
  [[gnu::noinline]] void look_whether_caught_up();

  void fall_behind();
  void next_stamp();
  [[gnu::noinline]] void count_stamps();
  [[nodiscard]] Duration since_confirmed() const;

  bool read_index(Address from, const ReadIndex& m);
  bool read_index_response(const ReadIndexResponse& m);
  void release_reads();

  // ---- transfer.cpp ----
  void continue_transfer();

  // ---- quiescence.cpp ----
  void stay_awake();
  [[nodiscard]] bool quorum_is_live() const;
  [[nodiscard]] bool is_idle() const;
  [[nodiscard]] bool followers_are_quiescent() const;
  // Wakes this server, unless the candidate is to be ignored.
  [[nodiscard]] bool wakes_for(const RequestVote& m);

  // ---- configuration.cpp ----
  void append_configuration(Configuration next, Bytes command);
  void follow_configuration();
  [[nodiscard]] Proposed enter_joint(const std::vector<NodeId>& wanted, Bytes command);
  void leave_joint();
  [[gnu::noinline]] void promote_learner();
  [[nodiscard]] bool may_vote_now(const Server& learner) const;

  // ---- snapshot.cpp ----
  void begin_snapshot(Progress& peer);
  void send_chunks(Progress& peer);
  void send_chunk(Progress& peer, std::uint64_t bytes);
  void count_committed_bytes(LogIndex first);
  bool install_snapshot(Address from, const InstallSnapshot& m);
  bool install_snapshot_response(Address from, const InstallSnapshotResponse& m);
  void finish_install(Saving saved);
  void finish_compaction(Saving saved);

  GroupId group_;
  RaftOptions options_;
  Commons* commons_;
  MonotonicTime now_;
  std::optional<ServerId> self_;
  bool evicted_ = false;

  // Persistent (Raft, figure 2).
  Term term_;
  ServerId vote_;
  EntryLog log_;
  std::vector<LoggedConfiguration> configurations_;  // the snapshot's, then those of the log
  Snapshot snapshot_;                                // without state
  std::shared_ptr<const Bytes> snapshot_encoded_;

  // Volatile.
  Role role_ = Role::follower;
  LogIndex commit_;
  std::optional<Server> leader_;
  std::optional<MonotonicTime> leader_heard_;
  MonotonicTime election_since_;
  Duration election_timeout_;
  std::optional<ElectionDraw> draw_wanted_;
  std::uint64_t draw_attempt_ = 0;
  std::optional<SettledTarget> settled_target_;
  bool caught_up_ = false;
  // Entries that a leader had committed, and this server not, when it first heard of one.
  std::optional<std::uint64_t> missed_;
  LogIndex agreed_;  // the log agrees with that of this term's leader up to here, durable or not

  // Persistence.
  PersistSeq last_seq_;
  PersistSeq synced_;
  PersistSeq hard_state_seq_;
  std::deque<UnsyncedVote> unsynced_votes_;
  LogIndex durable_;
  std::deque<Unsynced> unsynced_;

  // Candidate.
  TreeMap<NodeId, bool> votes_;
  std::uint32_t campaign_attempt_ = 0;

  // Leader.
  NodeMap<Progress> peers_;
  LogIndex term_start_;            // the no-op of this leader
  std::uint64_t round_ = 0;        // of heartbeats, across terms
  std::uint64_t first_round_ = 0;  // of this leadership
  bool followed_ = false;          // at the last beat a majority had answered lately
  MonotonicTime next_beat_;

  // Dynamic groups.
  const Liveness* liveness_ = nullptr;  // null in any other group
  DynamicOptions dynamic_;
  // By client, which has one read at a time: as the leader, and as a follower.
  TreeMap<ClientId, FollowerRead> follower_reads_;
  TreeMap<ClientId, ReadIndexResponse> own_reads_;
  MonotonicTime promised_until_{};  // a leader may hold a lease by this server's answer
  bool quiescent_ = false;
  LogIndex commit_heard_;  // in the last heartbeat
  std::uint32_t idle_beats_ = 0;
  Stamp stamp_;         // the last one given out
  Stamp active_stamp_;  // `stamp_` when the group was last busy
  Stamp quorum_stamp_;  // a majority has accepted it, or a later one
  Stamp read_stamp_;    // of the newest read that has waited
  NodeId transfer_to_;
  MonotonicTime transfer_until_{};
  Term transferred_in_;  // the last term in which this server sent `timeout_now`

  // Snapshots.
  std::deque<Saving> saving_;
  std::uint64_t snapshot_bytes_ = 0;  // of the last one, with sized values at their full size
  std::uint64_t bytes_since_snapshot_ = 0;
  std::optional<Incoming> incoming_;

  Output output_;
};

}  // namespace rejoin::raft
