// Journeys: what became of the writes that reads should have shown: who was sent them, where they
// arrived, who stored them, and what took them away again. Watches a replay as a trace does.
//
// Invariants:
// 1. Nothing is guessed: each entry is a message, a fact, or a difference between two states of the
//    world.
// 2. Only the writes and reads that were named are followed; the rest of the run costs next to
//    nothing.
//
// Not here: sentences (why.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/record.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

// A read that was stale, and the write that it should have shown.
struct WrongRead {
  RequestId read;
  RequestId missed;
  Key key;
};

// One message that brought a write to a replica, or should have.
struct Delivery {
  enum class Fate : std::uint8_t { under_way, arrived, lost };
  NodeId from;
  NodeId to;
  std::uint64_t identity = 0;  // of its tag, as is the next
  std::uint32_t attempt = 0;
  MonotonicTime sent{};
  Fate fate{};
  MonotonicTime ended{};  // when it arrived or was lost
  DropReason reason{};    // of a lost one
};

// A replica has the write from now on, or has it no more. It has it, too, while it holds one that
// is not older.
struct Holding {
  enum class Cause : std::uint8_t { write, repair, collection, crash, recovery, wipe, drop };
  MonotonicTime at{};
  bool holds = false;
  Cause cause{};
  RequestId by;  // what a write or a repair stored then
};

// It arrived, and the replica kept what it had.
struct Refusal {
  MonotonicTime at{};
  RequestId kept;
  bool repair = false;  // it was a repair that brought it
};

struct RepairOfReplica {
  MonotonicTime started{};
  std::vector<NodeId> sources;
  std::optional<MonotonicTime> ended;
  std::string failed;        // why; empty: it has completed, or is under way
  bool sources_had = false;  // at its end one of them had the write
};

struct HintOfWrite {
  NodeId keeper;
  MonotonicTime at{};
  std::optional<MonotonicTime> ended;
  std::string how;
};

// Of one write.
struct Journey {
  struct AtReplica {
    std::vector<Holding> holdings;  // alternating, the first `holds`
    std::vector<Refusal> refusals;
    std::vector<RepairOfReplica> repairs;
    std::vector<HintOfWrite> hints;
    std::optional<MonotonicTime> declined;  // it said that it is no owner
    bool taken_by_twin = false;
  };
  Key key;
  PartitionId partition;
  std::vector<NodeId> owners;  // as its coordinator had them; empty: it was sent to nobody
  std::vector<Delivery> deliveries;
  std::map<NodeId, AtReplica> replicas;
};

// When a node was down, or no member of the cluster.
struct Span {
  MonotonicTime from{};
  std::optional<MonotonicTime> until;
};
struct NodeStory {
  std::vector<Span> down;
  std::vector<Span> removed;  // also while it had not joined yet
};

// Whom a coordinator asked for a read (besides itself), and whose answers it had when it gave its
// own; of its latest try.
struct Asking {
  std::uint32_t attempt = 0;
  std::set<NodeId> asked;
  std::set<NodeId> heard;
  bool answered = false;
};

// A version that a coordinator gave a write, by which clock.
struct Stamp {
  Version version;
  MonotonicTime at{};
};

class Journeys final : public TraceSink {
 public:
  // Whoever wants to know as it happens, when the journeys are as far as that moment.
  class Listener {
   public:
    virtual ~Listener() = default;
    // `node` looks at its copy for the read, directly or for a coordinator.
    virtual void on_look(MonotonicTime at, RequestId read, NodeId node) = 0;
    virtual void on_returned(const Operation& read) = 0;
  };

  // The listener outlives it.
  Journeys(const ClusterShape& shape, const std::vector<WrongRead>& wrong, Listener& listener);

  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] const Journey& of_write(RequestId write) const { return journeys_.at(write); }
  [[nodiscard]] const NodeStory& of_node(NodeId node) const { return nodes_.at(node); }
  [[nodiscard]] Asking of_read(RequestId read, NodeId coordinator) const;
  // None: it had no version, or nobody else was sent it.
  [[nodiscard]] std::optional<Stamp> stamp_of(RequestId write) const;
  // Now.
  [[nodiscard]] bool has(NodeId node, RequestId write) const;

  void on_event(const TraceEvent& event) override;
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override;
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;
  void on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
               DropReason reason) override;

 private:
  [[nodiscard]] NodeId node_at(Address address) const;
  void follow_read(const TraceEvent& event);
  [[nodiscard]] Delivery* under_way(Address from, Address to, const Tag& tag);
  void follow_node(MonotonicTime at, NodeId node, const Fact& fact);
  void follow_members(MonotonicTime at);
  void follow_record(MonotonicTime at, NodeId node, const fact::RecordWritten& written);
  void follow_repair(MonotonicTime at, NodeId node, const Fact& fact);
  void follow_hint(MonotonicTime at, NodeId node, const Fact& fact);
  void end_repair(MonotonicTime at, NodeId node, PartitionId partition, const std::string& failed);
  void look_at_all(MonotonicTime at, NodeId node, Holding::Cause cause);
  void look_at(MonotonicTime at, NodeId node, RequestId write, Holding::Cause cause, RequestId by);

  World world_;
  std::uint64_t view_ = 0;  // World::view, when members were last followed
  Listener& listener_;
  std::map<RequestId, Journey> journeys_;
  std::map<Key, std::vector<RequestId>> of_key_;
  std::map<RequestId, std::map<NodeId, Asking>> reads_;  // by coordinator
  std::map<RequestId, Stamp> stamps_;
  std::map<NodeId, NodeStory> nodes_;
};

}  // namespace rejoin::sim
