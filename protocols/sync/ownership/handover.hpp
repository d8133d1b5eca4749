// This node's part in staged rebalancing (protocols/partitioning/rebalance.hpp): it copies the
// partitions that are moving here, and records on disk which map it has reached.
//
// Invariants:
// 1. local::MoveProgress reports only what is durable.
// 2. A copy counts only for the move during which it began.
// 3. Copies do not depend on the sync mechanisms. Those run when the node has become an owner.
#pragma once

#include "model/tree_map.hpp"
#include "protocols/sync/repair_queue.hpp"

namespace rejoin::sync_detail {

class Handover {
 public:
  Handover(SyncContext& context, RepairQueue& queue) : context_(context), queue_(queue) {}

  void start();
  [[nodiscard]] static bool owns(IoToken token) {
    return token == kReadEpoch || token == kWriteEpoch;
  }
  void on_io(const IoDone& done);
  void on_cluster_changed();
  void on_timer();

 private:
  static constexpr IoToken kReadEpoch{32};
  static constexpr IoToken kWriteEpoch{33};

  void record_epoch();
  void copy(const Move& move);
  void on_copied(PartitionId partition, Epoch epoch, PassEnd end);
  void copy_after(Duration delay);
  void report();

  SyncContext& context_;
  RepairQueue& queue_;
  bool is_busy_ = true;  // the file is being read or written
  Epoch writing_;
  bool is_armed_ = false;
  TreeSet<PartitionId> copying_;
  TreeMap<PartitionId, Epoch> from_others_;  // moves whose first source has lost data
  TreeMap<PartitionId, Epoch> copied_;
};

}  // namespace rejoin::sync_detail
