// The causal log of a run: where each write was sent, how each node's copy of a key changed, and
// which copies each read used. `rejoin run` and `rejoin explain` both derive causes from it.
//
// Invariants:
// 1. Nothing is inferred: each entry is a message, a fact, or a change of the shadow state.
// 2. Every list is in the order of the run.
// 3. Messages appear only if the system can interpret them (System::interpret and value_reader).
//
// Not here: the analysis (why.hpp).
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"
#include "sim/run/causes/values/hop_recorder.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

class CausalLog : public TraceSink {
 public:
  static constexpr std::size_t kFactsMax = 500'000;

  struct Scope {
    std::optional<TreeSet<Key>> keys{};          // none: all keys that clients write or read
    TreeSet<Key> preloaded{};                    // These are followed even if no client does.
    std::optional<MonotonicTime> facts_until{};  // none: facts() stays empty
    bool has_data_facts = true;  // those about single operations, records, entries and syncs
  };
  struct Instant {
    MonotonicTime at{};
    std::uint64_t event = 0;
  };
  struct Noted {
    MonotonicTime at{};
    std::uint64_t event = 0;
    NodeId node;      // none for a client or the simulator
    std::string who;  // `node-3`, `twin of node-3`, `client-1`; empty for the simulator
    Fact fact;
    bool is_twin = false;
  };
  // One node's copy of one key, from `cause` on.
  struct Copy {
    Noted cause;
    std::vector<RequestId> writes;  // empty: the node knows nothing of the key
    bool erased = false;            // `writes` is a delete of which no tombstone is left
  };
  using Copies = TreeMap<NodeId, std::vector<Copy>>;
  // A client's request arrives at a coordinator.
  struct Try {
    NodeId coordinator;
    std::uint32_t attempt = 0;
    Instant arrived;
  };

  struct Write {
    std::vector<NodeId> owners;  // according to its coordinator
    Version version{};           // the highest that it was sent with; retries may differ
    MonotonicTime stamped{};     // when it was first sent with that version
    TreeSet<std::pair<NodeId, std::uint32_t>> declined;  // by these replicas, in these tries
    std::vector<Noted> facts;  // replicas that rejected it, twins that stored it, and its hints
    LogIndex entry{};          // in the Raft log of its partition
    std::vector<Try> tries{};
    Instant invoked{};
  };
  struct Node {
    std::vector<Span> down;      // includes the time before its first start
    std::vector<Span> outside;   // not a member; includes the time before it joined
    std::vector<Span> starting;  // from a start until the process first serves, stores or repairs
    TreeMap<PartitionId, std::vector<Noted>> repairs;
    struct RaftLog {
      LogIndex end;
      TreeMap<LogIndex, std::pair<Term, Instant>> appended;
      std::vector<Span> outrun;  // the leader has compacted entries that it lacks
    };
    TreeMap<GroupId, RaftLog> logs{};
    TreeMap<PartitionId, std::vector<Noted>> full_copies{};  // that were begun for it
    std::vector<Instant> wipes{};                            // of all its data
    std::vector<Instant> restores{};
    std::uint32_t recent_repairs = 0;  // a bit for each of its last writes, set if a repair's
    std::vector<MonotonicTime> halts_in_repair{};  // most of its last writes were a repair's
  };
  // A node becomes the primary or the Raft leader of a partition.
  struct Promotion {
    NodeId node;
    std::uint64_t epoch = 0;
    Instant when;
    bool has_preloaded_records = false;  // known only once an owner of the partition has lost some
  };
  // A node reads its copy.
  struct Look {
    Instant when;
    std::uint32_t attempt = 0;
    std::vector<NodeId> owners;  // only if the node is a member and not one of them
    bool is_incoming = false;    // the partition is moving to it
  };
  // The other replicas that had answered when a coordinator decided its latest attempt.
  struct Quorum {
    std::uint32_t attempt = 0;
    TreeSet<NodeId> heard;
    bool decided = false;
  };
  struct Read {
    PartitionId partition;
    TreeMap<NodeId, Look> looks;
    TreeMap<NodeId, Quorum> quorums;  // by coordinator
    Instant returned;
    RequestId missed{};  // the write that it should have returned, if it is stale
  };

  // The first harm of each sort, whatever its key.
  struct Firsts {
    std::optional<Operation> stale_read{};
    std::optional<Operation> missing_read{};
    std::optional<Noted> dropped_hint{};
  };

  // The schedule must outlive the run that is logged.
  CausalLog(const Schedule& schedule, Scope scope);
  CausalLog(const CausalLog&) = delete;
  CausalLog& operator=(const CausalLog&) = delete;

  // Makes it the trace of a run with these options, in place of any other.
  void attach(RunOptions& options);

  [[nodiscard]] const NodeOptions& options() const { return options_; }
  [[nodiscard]] const Params& replication_settings() const { return replication_settings_; }
  [[nodiscard]] bool keeps_hints() const { return keeps_hints_; }
  // As of the last event.
  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] const Firsts& firsts() const { return firsts_; }
  // The facts up to Scope::facts_until. Data facts may be missing before the last kFactsMax / 2.
  [[nodiscard]] const std::deque<Noted>& facts() const { return facts_; }
  // Each is empty if nothing was recorded.
  [[nodiscard]] const Copies& copies(const Key& key) const;
  [[nodiscard]] const Write& write(RequestId id) const;
  [[nodiscard]] const Read& read(RequestId id) const;
  [[nodiscard]] const Node& node(NodeId id) const;
  // The messages by which coordinators sent the write to replicas, as known after that event.
  [[nodiscard]] std::vector<ValueHop> hops(RequestId write, std::uint64_t event = UINT64_MAX) const;
  // Whether its receiver answered that it does not own the key.
  [[nodiscard]] bool was_declined(const ValueHop& hop) const;
  [[nodiscard]] std::span<const Promotion> promotions(PartitionId partition, Instant until) const;
  // Of the last repair of that partition that the node had begun by that event.
  [[nodiscard]] std::string mechanism_at(NodeId id, PartitionId partition,
                                         std::uint64_t event) const;
  // When the node first completed a repair after that time. kForever if it did not.
  [[nodiscard]] MonotonicTime repaired_at(NodeId id, MonotonicTime after) const;
  // Each map, with the time at which a node first applied it.
  using Maps = std::vector<std::pair<MonotonicTime, std::shared_ptr<const PartitionMap>>>;
  [[nodiscard]] const Maps& maps() const { return maps_; }

  void on_event(const TraceEvent& event) override;
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override;
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}

 private:
  [[nodiscard]] NodeId node_at(Address address) const;
  void follow_preloaded(const Key& key);
  void keep(Noted noted);
  void note_firsts(const FactSource& source, const Fact& fact, Instant when);
  void note_look(RequestId id, NodeId node, Instant when, std::uint32_t attempt);
  void note_client(const Noted& noted);
  void note_raft_log(const Noted& noted);
  void note_node(const Noted& noted);
  void note_copy(const Key& key, const Noted& cause);
  void note_write(RequestId id, const Noted& noted);

  NodeOptions options_;
  Scope scope_;
  std::shared_ptr<const System> system_;
  // Copies, because the analysis may outlive the schedule to which the system refers.
  bool keeps_hints_ = system_->keeps_hints();
  Params replication_settings_ = system_->replication_settings();
  World world_;
  std::deque<Noted> facts_;
  std::size_t facts_max_ = kFactsMax;
  Firsts firsts_;
  TreeMap<Key, Copies> copies_;
  TreeMap<RequestId, Write> writes_;
  TreeMap<RequestId, Read> reads_;
  TreeMap<NodeId, Node> nodes_;
  TreeMap<PartitionId, std::vector<Promotion>> promotions_;
  Maps maps_;
  HopRecorder hops_;
  std::uint64_t view_ = 0;     // World::view when membership was last noted
  Quorum* hearing_ = nullptr;  // the one that gets an answer in this event
};

}  // namespace rejoin::sim
