// The one definition of what became of an acknowledged write, for invariants, metrics and tables.
//
// A write is *held* while a running owner has it, or a version that may have replaced it. It is
// *unavailable* while its only copies, in stores, logs or hints, are on other nodes that may
// return, or in backups. It is *lost* once no copy can return, or the cluster has moved on without
// it.
//
// Invariants:
// 1. A write is *missing* while no running node stores it. A write that was invoked after that does
//    not stand in for it, so later writes cannot hide a loss.
// 2. Any earlier write that is newer or concurrent does stand in, even if its outcome is unknown.
//    The exception is one that was stored and given up before the missing write began.
// 3. The cluster has moved on when the partition's newest primary lacks the write and commits
//    another, or if the owners serve the key without it at the end of recovery.
// 4. An external system may hold more than it shows, so a write of it is missing only if a read
//    confirms that, or if the copies that it did show are gone.
// 5. A copy on a former owner counts only if a repair of its partition follows.
// 6. An update of a counter or a set replaces only those that its client knew.
// 7. A message in flight can bring back a write of which no node has a copy. If none does, the loss
//    dates from when the last copy went.
// 8. A twin's copy is not its node's. If a twin leads, its own store decides whether the cluster
// has
//    moved on, and not that of the original.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/world/shadow.hpp"

namespace rejoin::sim {

class World;

struct WriteFate {
  enum class State : std::uint8_t { held, unavailable, lost };
  State state = State::held;
  // If it is held, this is null, unless only a concurrent delete explains why no owner has it.
  const Operation* write = nullptr;
  std::optional<FactTime> when{};  // of a loss before the end of the run
  NodeId skipped_by{};             // the primary of invariant 3
  RequestId hidden_by{};           // the first write that was stored in its absence
};

// Counts keys.
struct WriteTally {
  std::uint64_t lost = 0;
  std::uint64_t unavailable = 0;
  const Operation* first_unavailable = nullptr;

  void add(const WriteFate& fate) {
    if (fate.state == WriteFate::State::lost) ++lost;
    if (fate.state == WriteFate::State::unavailable && unavailable++ == 0)
      first_unavailable = fate.write;
  }
};

class Durability {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
               fact::DiskBackedUp, fact::DiskRestored, fact::StoreRecovered, fact::PartitionDropped,
               fact::RecordRemoved, fact::BecamePrimary, fact::HintStored, fact::HintsDurable,
               fact::HintEnded, fact::RepairCompleted, fact::MapApplied, fact::CommandApplied>();

  struct Hint {
    RequestId write{};
    NodeId holder{};
    NodeId owner{};
    friend auto operator<=>(const Hint&, const Hint&) = default;
  };

  explicit Durability(const ClusterShape& shape) : read_quorum_(shape.read_quorum) {}

  // Of the key's worst write. `is_over`: recovery has ended, so what the owners serve is final.
  [[nodiscard]] WriteFate fate_of(const World& world, const KeyHistory& history,
                                  bool is_over) const;
  // Of each write that is not simply held, the worst first.
  [[nodiscard]] std::vector<WriteFate> fates_of(const World& world, const KeyHistory& history,
                                                bool is_over) const;
  [[nodiscard]] WriteTally tally(const World& world, bool is_over) const;
  // Whether the partition has a running primary, or else at least half of its owners run without
  // a closed read fence, and enough of them for a read.
  [[nodiscard]] bool is_served(const World& world, PartitionId partition) const;
  // The nodes that have a copy of the write, and may return with it.
  [[nodiscard]] std::vector<NodeId> holders_of(const World& world, const Operation& write) const;
  // The hints that have not ended, with their positions in their holders' logs.
  [[nodiscard]] const TreeMap<Hint, std::uint64_t>& hints() const { return hints_; }

  // Except in before_stored, the world has absorbed the fact.
  void before_stored(const World& world, FactTime now, const ShadowNode& node, const ShadowKey& key,
                     const fact::RecordWritten& written);
  void on_stored(const World& world, FactTime now, const ShadowKey& key,
                 const fact::RecordWritten& written);
  void on_rejected(const World& world, const fact::RecordWritten& written);
  void on_operation(const World& world, FactTime now, const Fact& fact);
  void on_fact(const World& world, FactTime now, const ShadowNode& node, const Fact& fact);
  void on_twin(NodeId node, const Fact& fact);
  void on_gone(const World& world, FactTime now, const ShadowNode& node) {
    review_node(world, now, node, UINT64_MAX);
  }

 private:
  struct Missing {
    RequestId write{};
    std::uint64_t since = 0;  // World::order
    bool is_confirmed = true;
    bool was_on_disk = false;
    bool is_stranded = false;  // on former owners
    bool is_final = false;     // a primary has committed without it
    bool is_undone = false;    // a delete whose value outlived its last copy
    std::optional<FactTime> gone{};
    NodeId skipped_by{};
    RequestId hidden_by{};
  };
  struct TwinWrite {
    NodeId node;
    std::optional<RequestId> replaced;
  };
  struct Copies {
    bool is_in_reach = false;
    std::vector<NodeId> holders{};
  };

  // The acknowledged increments and additions that no running owner's value includes.
  [[nodiscard]] static std::vector<const Operation*> unmerged_updates(const World& world,
                                                                      const KeyHistory& history);
  [[nodiscard]] Copies locate(const World& world, const KeyHistory& history,
                              const Missing& missing) const;
  [[nodiscard]] bool precedes(const World& world, RequestId version, RequestId write) const;
  [[nodiscard]] bool covers(const World& world, RequestId version, const Missing& missing) const;
  [[nodiscard]] bool may_be_deleted(const World& world, const KeyHistory& history, RequestId write,
                                    RequestId except = {}) const;
  // Whether the node has the write or a successor. A delete needs no record where there is no
  // value.
  [[nodiscard]] bool has(const World& world, const ShadowNode& node, const KeyHistory& history,
                         const Operation& write) const;
  [[nodiscard]] bool is_held(const World& world, const KeyHistory& history,
                             const Operation& write) const;
  Missing& skip(const World& world, FactTime now, const KeyHistory& history,
                const Operation& write);
  void find_stranded(const World& world, const Operation& next);
  void find_skipped(const World& world, FactTime now, const KeyHistory& history);
  void on_committed(const World& world, FactTime now, const KeyHistory& history,
                    const Operation& write);
  void on_committed_by_twin(const World& world, FactTime now, const KeyHistory& history,
                            const Operation& write, const TwinWrite& stored);
  void on_returned(const World& world, FactTime now, const Operation& operation);
  Missing& add(const KeyHistory& history, const Missing& missing);
  void review(const World& world, FactTime now, const KeyHistory* history);
  void review_node(const World& world, FactTime now, const ShadowNode& node,
                   std::uint64_t hints_kept);
  void review_missing(const World& world, FactTime now);

  std::uint32_t read_quorum_;
  TreeMap<std::size_t, std::vector<Missing>> missing_;  // by KeyHistory::number
  TreeMap<Hint, std::uint64_t> hints_;
  TreeMap<NodeId, std::uint64_t> hints_durable_;
  TreeMap<RequestId, std::uint64_t> given_up_;  // stored writes, and the order of their timeout
  TreeSet<RequestId> outranked_;  // rejected by some store in favour of an older version
  TreeSet<RequestId> backed_up_;
  FlatMap<bool, RequestId> applied_deletes_;
  TreeMap<RequestId, TwinWrite> twin_writes_;
  TreeSet<PartitionId> led_by_twin_;  // whose newest primary is a twin
  TreeSet<PartitionId> unverified_;   // whose primary may lack what another one has acknowledged
};

}  // namespace rejoin::sim
