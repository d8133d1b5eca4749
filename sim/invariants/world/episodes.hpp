// What went wrong in each partition, and when. The conditions of guarantees are decided on this.
//
// An episode begins when a replica of the partition crashes or loses something, and ends with a
// complete repair. The setbacks of one episode add up; those of different episodes do not.
//
// Invariant: a repair is complete when the partition has as many owners as before, all of them run
// and are in sync, and each that was affected or is new has reported its repair. Believing such a
// report can only make a guarantee apply again, so it excuses nothing. Replicas without a leader
// need not report: it is enough that their disks are seen to agree.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/world/shadow.hpp"

namespace rejoin::sim {

class World;

struct Setback {
  enum class Kind : std::uint8_t {
    crash,
    unsynced_lost,
    disk_lost,  // wiped, or removed for good with its node
    disk_lied,  // the node has started on damaged data, and may not have noticed
    eviction,   // or replaced at once, together with the rest of a write quorum
    logs_lost,  // by a majority of the partition's Raft group
    twin,       // a second process has followed or led in its name
    promotion,
    rollback,
  };
  Kind kind{};
  NodeId node{};
  FactTime when{};
};

struct Episode {
  std::vector<Setback> setbacks{};  // never empty
  std::size_t replicas = 0;         // at its beginning
  MonotonicTime until = kForever;
  TreeSet<NodeId> repaired{};  // while it lasts: the owners that need no further repair
  MonotonicTime next_comparison{};
};

class Episodes {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::DiskHarmed, fact::DiskWiped, fact::DiskRestored, fact::ProcessStarted,
               fact::StoreRecovered, fact::ProcessCrashed, fact::ProcessHalted, fact::MemberRemoved,
               fact::FaultInjected, fact::GateOpened, fact::RepairCompleted, fact::InSyncChanged,
               fact::MapApplied>();

  // The stores have not absorbed the fact yet, and the rest of the world has.
  void absorb(const World& world, FactTime now, NodeId node, const Fact& fact);
  void absorb_twin(const World& world, FactTime now, NodeId node, const Fact& fact);
  // Call before a write of the partition begins, too.
  void end_if_agreed(const World& world, MonotonicTime at, PartitionId partition);
  // In each partition of which the node is a replica.
  void add(const World& world, const Setback& setback);

  [[nodiscard]] bool has_open() const { return !open_.empty(); }
  [[nodiscard]] const TreeMap<PartitionId, std::vector<Episode>>& all() const { return all_; }

 private:
  void add(const World& world, PartitionId partition, const Setback& setback);
  void absorb_harm(const World& world, FactTime now, NodeId node, fact::DiskHarmed::Kind harm);
  void absorb_map(const World& world, FactTime now, const fact::MapApplied& applied);
  void absorb_rejection(NodeId node, MonotonicTime started);
  void end_if_repaired(const World& world, MonotonicTime at, PartitionId partition);

  TreeMap<PartitionId, std::vector<Episode>> all_;
  TreeSet<PartitionId> open_;
  TreeSet<NodeId> damaged_;                  // on disks that they have not read since
  TreeSet<NodeId> starting_;                 // that have not said yet what they recovered
  TreeMap<NodeId, Setback> promotions_;      // the last of each node
  Epoch epoch_;                              // of the map
  std::shared_ptr<const PartitionMap> map_;  // the newest
};

}  // namespace rejoin::sim
