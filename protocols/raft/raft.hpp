// The driver: joins the pure cores of all groups of a host to its Env, its log file and the node.
//
// Invariants:
// 1. It takes part only after its files were read and it knows its identity (node, incarnation).
// 2. After each input it carries out the core's Output in this order: facts, restore, apply,
//    records, messages, snapshots. A message waits until its record is durable.
// 3. One log file, one sync under way, one frame of heartbeats a peer (or as many datagrams as they
//    fill), for all groups.
// 4. A failed write or read halts the node, and is never tried again. So does damage that no crash
//    explains, or a file that must be there and is not: what this server voted and acknowledged is
//    not known any more, so it must not go on as the same server (log.hpp). An operator restarts
//    the machine with an empty disk, which makes it another one.
// 5. The log is rewritten at each start: what was read may have been in a cache only, even after a
//    sync that failed (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020).
// 6. The work of an event is proportional to the groups that it concerns or that are awake.
//
// Fixed groups are added before the start, and their servers are the cluster's members. Dynamic
// groups are opened and removed at any time, and differ as follows:
// 7. A server's incarnation is in the log, not that of the member. So it outlasts an eviction, and
//    is a new one after the log was lost or the group was removed.
// 8. Configurations hold Address(node), which the driver translates to where the node is now.
// 9. An idle group is quiescent (quiescence.cpp), and the nodes watch each other (node_links.hpp).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "model/env.hpp"
#include "model/fields.hpp"
#include "model/options.hpp"
#include "model/tree_map.hpp"
#include "protocols/audit/raft_steps.hpp"
#include "protocols/log/durable_queue.hpp"
#include "protocols/node/component.hpp"
#include "protocols/node/storage_use.hpp"
#include "protocols/raft/consensus.hpp"
#include "protocols/raft/core.hpp"
#include "protocols/raft/log.hpp"
#include "protocols/raft/node_links.hpp"

namespace rejoin::raft {

// The component that runs the dynamic groups. None of these may call an input of Raft.
class GroupOwner {
 public:
  virtual ~GroupOwner() = default;
  // Groups may be opened from now on.
  virtual void on_raft_ready() = 0;
  // Output::fell_behind. It comes before the entries that end it.
  virtual void on_behind(GroupId group) = 0;
  // Output::confirmed, with all committed entries applied.
  virtual void on_confirmed(GroupId group) = 0;
  // Output::readable, likewise.
  virtual void on_readable(RequestId /*read*/) {}
};

class Raft final : public Component, public Consensus {
 public:
  Raft(Env& machine, NodeBus& bus, NodeId self, const RaftOptions& options);

  // Before start(). The state machine must outlive this; it is restored before it applies.
  void add_group(GroupId group, StateMachine& machine);

  // ---- Dynamic groups: dynamic_groups.cpp ----
  // Before start(). The owner outlives all inputs.
  void set_owner(GroupOwner& owner, DynamicOptions options);
  // Null unless this node has a server of the group, open or only recovered.
  [[nodiscard]] const Core* core_of(GroupId group) const;
  // Of the last server of the group on this log.
  [[nodiscard]] Incarnation incarnation_in(GroupId group) const {
    return this->group(group).incarnation;
  }
  // Starts the recovered server, or else an empty one with an incarnation above `after`.
  void open_group(GroupId group, StateMachine& machine, Incarnation after = {});
  // The server must not lead.
  void remove_group(GroupId group);
  // As in Core.
  [[nodiscard]] Stamp begin_read(GroupId group);
  bool transfer_leadership(GroupId group, const std::vector<NodeId>& candidates) override;
  void ask_read_index(GroupId group, RequestId read, std::uint32_t attempt);
  void wake(GroupId group);
  [[nodiscard]] NodeLinks& links() { return links_; }

  // ---- Component ----
  [[nodiscard]] Channel channel() const override { return Channel::raft; }
  void start() override;
  [[nodiscard]] bool on_message(Address from, MessageKind kind, ByteView body) override;
  void on_timer(TimerId timer) override;
  void on_io(const IoDone& done) override;
  void on_local(const LocalEvent& event) override;
  void audit_state(const ArmedTimers& timers) const override;

  // ---- Consensus: of a group that was added. Nothing but defaults before the files were read ----
  [[nodiscard]] bool leads(GroupId group) const override;
  [[nodiscard]] Term term(GroupId group) const override;
  [[nodiscard]] std::optional<Server> leader(GroupId group) const override;
  [[nodiscard]] const Configuration& configuration(GroupId group) const override;
  [[nodiscard]] LogIndex applied(GroupId group) const override;
  [[nodiscard]] std::optional<MonotonicTime> leader_heard(GroupId group) const override;
  [[nodiscard]] bool is_stranded(GroupId group) const override;
  Proposed propose(GroupId group, Bytes command) override;
  Proposed propose_member(GroupId group, const MemberChange& change, Bytes command) override;
  [[nodiscard]] bool is_ready() const override { return ready_; }
  void on_seen(const Server& server) override;

 private:
  struct LeaderView {
    Term term;
    ServerId leader;  // may be none
    [[nodiscard]] static LeaderView of(const Core& core) {
      const std::optional<Server>& known = core.leader();
      return {core.term(), known ? ServerId{known->node, known->incarnation} : ServerId{}};
    }
    friend bool operator==(const LeaderView&, const LeaderView&) = default;
  };
  struct GroupTimer {
    MonotonicTime listed = kForever;  // in deadlines_
    std::uint64_t rank = 0;           // in the order of waking; 0 while the group sleeps
    bool is_changed = false;          // in changed_timers_
  };
  struct Group {
    StateMachine* machine = nullptr;
    std::unique_ptr<Core> core;        // null until the files were read
    Bytes snapshot_file;               // until then
    std::unique_ptr<StepAudit> steps;  // of that core, in an audited run
    LogIndex applied;
    PersistSeq handed;   // the last record that the core has handed over
    PersistSeq written;  // the last one of the sync or rewrite under way
    PersistSeq durable;
    LeaderView told;                      // what LeaderChanged said last
    wal::DurableQueue<Outgoing> waiting;  // for their records
    GroupTimer timer;
    bool is_unwritten = false;  // in unwritten_groups_
    // Of a dynamic group.
    Incarnation incarnation;
    std::shared_ptr<const Bytes> image;       // the newest snapshot that the core has handed over
    std::uint32_t images_handed = 0;          // since the last sync began
    std::uint32_t images_written = 0;         // by the sync under way
    std::unique_ptr<RetainedBytes> retained;  // by its log

    [[nodiscard]] bool is_dynamic() const { return !incarnation.is_none(); }
  };

  // Heartbeats or their answers. All of it keeps its memory from event to event.
  template <class Frame>
  struct Beats {
    using Beat = typename decltype(Frame::beats)::value_type;
    using Addressed = std::pair<Address, Beat>;
    std::vector<Addressed> due;  // at the end of the event being handled, in a frame for each peer
    Frame frame;                 // being received, or sent
  };

  void on_read(IoToken token, const IoDone& done);
  void recover();
  [[nodiscard]] bool recover_group(GroupId id, Group& group, GroupLog log);
  void corrupt(std::string_view file, std::uint64_t offset, const std::string& what);
  void enter();
  void on_log_durable();
  void mark_unwritten(GroupId id, Group& group);
  [[nodiscard]] Group& insert(GroupId id);
  [[nodiscard]] bool recover_dynamic(GroupId id, GroupLog log);
  [[nodiscard]] bool make_dynamic_core(GroupId id, Group& group, GroupLog log);
  [[nodiscard]] bool on_node_heartbeat(Address from, const NodeHeartbeat& message);
  void hear(NodeId node, Address from, std::uint32_t process);
  void on_liveness(NodeId node);
  void send_node_heartbeats();
  void expire_links();
  void ask_for_permit(GroupId id, NodeId node);
  void give_turns();
  [[gnu::noinline]] void audit(const Group& group);
  [[gnu::noinline]] void give_reason(const Core& core, fact::Waiting::For what,
                                     std::vector<NodeId> on);
  [[gnu::noinline]] void time_out_with_reason(Core& core);
  void report_recovered(const Core& core);
  void report_configuration(const Core& core);
  void arm_node_heartbeats();
  void drain(GroupId id, Group& group);
  void apply(GroupId id, Group& group, const CommittedRange& range);
  // False when it has halted.
  [[nodiscard, gnu::noinline]] bool take_state(GroupId id, Group& group);
  [[gnu::noinline]] void take_rest(GroupId id, Group& group);
  [[gnu::noinline]] void send_now(Address to, const Outgoing& out, Purpose purpose);
  void transmit(const Outgoing& out);
  void finish();
  [[gnu::noinline]] void write_log();
  template <class Frame>
  [[gnu::noinline]] void send_beats(Beats<Frame>& beats);
  template <class Frame>
  void send_frame(Frame& frame, std::span<const typename Beats<Frame>::Addressed> due);
  void arm_timer();
  void mark_timer(GroupId id, Group& group);
  void list_deadlines();
  void expire_groups();
  template <class M>
  [[nodiscard]] bool receive(Address from, M&& message);
  template <class Frame>
  [[nodiscard, gnu::noinline]] REJOIN_FLATTEN bool receive_beats(Address from, ByteView body,
                                                                 Frame& frame);
  [[nodiscard, gnu::noinline]] bool receive_other(Address from, MessageKind kind, ByteView body);
  template <class M>
  [[nodiscard]] bool deliver(Address from, GroupId id, const M& message);
  [[nodiscard]] Group* find(GroupId id);
  [[nodiscard]] const Group& group(GroupId id) const;
  [[nodiscard]] Group& group(GroupId id);
  void halt(HaltCode code, std::string_view reason);

  SubEnv env_;
  NodeBus& bus_;
  StorageUse& use_ = bus_.commons().of<StorageUse>();
  NodeId self_;
  RaftOptions options_;
  wal::Log<LogFormat> log_;
  std::vector<Record> unwritten_;  // wait until the log is free, and go out together
  std::vector<std::pair<GroupId, Group>> groups_;  // ascending
  std::size_t reads_left_ = 0;
  Bytes log_file_;
  bool log_found_ = false;
  bool identity_found_ = false;  // on the disk, so this server is older than this process
  bool rewrite_wanted_ = false;
  bool ready_ = false;  // the files were read, and the log is durable
  bool halted_ = false;
  std::optional<ServerId> identity_;
  bool evicted_ = false;
  std::optional<MonotonicTime> armed_;
  MonotonicTime due_ = kForever;  // the earliest deadline of the groups that this event drained
  TreeSet<std::pair<MonotonicTime, GroupId>> deadlines_;    // as of the last timer
  std::vector<GroupId> changed_timers_;                     // since then
  std::vector<std::pair<std::uint64_t, GroupId>> expired_;  // by rank; keeps its memory
  std::uint64_t wakings_ = 0;
  std::vector<GroupId> unwritten_groups_;
  std::vector<GroupId> writing_groups_;  // of the sync or rewrite under way
  std::uint64_t rewritten_bytes_ = 0;
  GroupOwner* owner_ = nullptr;
  DynamicOptions dynamic_;
  MonotonicTime next_node_heartbeats_{};
  // By the address in the configuration: where a server of a fixed group has been seen since.
  // A late message can leave a wrong entry, so it applies only to that incarnation.
  TreeMap<Address, Server> moved_;
  wal::TailCheck tail_check_;
  NodeLinks links_;
  TreeMap<NodeId, std::vector<GroupId>> snapshot_queues_;  // by receiver, oldest first
  bool links_are_stale_ = false;                           // a configuration may have changed
  std::uint32_t process_ = 0;  // see NodeHeartbeat; 0 until the first group is opened
  Beats<Heartbeats> beats_;
  Beats<HeartbeatResponses> beat_answers_;
};

// The files, with their full names, of a founding member of `group`: one snapshot at index 1 of
// term 1, and an empty log, identical on all founders. `state` is what StateMachine::restore takes.
[[nodiscard]] std::vector<DiskFile> bootstrap_files(GroupId group,
                                                    const Configuration& configuration,
                                                    ByteView state);
// Takes the place of the log among those files, and keeps the dynamic groups that `founded` has.
[[nodiscard]] DiskFile initial_log_file(GroupId group, const InitialLog& log,
                                        ByteView founded = {});

struct FoundedGroup {
  GroupId group;
  std::vector<NodeId> voters;  // ascending
  Bytes state{};               // its own, instead of the common one
};
// Takes the place of the empty log on a founder that is a voter of these dynamic groups.
[[nodiscard]] DiskFile founding_log_file(const std::vector<FoundedGroup>& groups, ByteView state);
// Replaces the log `file`, which must be sound, so that `self` is the only voter of these dynamic
// groups. One that it has no snapshot of starts anew from `state`, in `new_term`.
[[nodiscard]] DiskFile forced_log_file(ByteView file, NodeId self,
                                       const std::vector<GroupId>& groups, ByteView state,
                                       Term new_term);

}  // namespace rejoin::raft
