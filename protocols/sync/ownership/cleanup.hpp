// Drops this node's copies of partitions that it no longer owns, when an operator asks for it.
//
// Invariants:
// 1. A copy stays until the new owners have theirs. Staged rebalancing ensures that by itself.
//    Otherwise a mechanism must fetch it, and every owner must report that it is done.
// 2. The node durably stops vouching for a copy before it drops it, so that no repair takes its
//    empty answer for a complete one.
#pragma once

#include <vector>

#include "model/tree_map.hpp"
#include "protocols/sync/ownership/gate_keeper.hpp"
#include "protocols/sync/transfer/delta_keeper.hpp"

namespace rejoin::sync_detail {

class Cleanup {
 public:
  Cleanup(SyncContext& context, GateKeeper& keeper, DeltaKeeper& deltas)
      : context_(context), keeper_(keeper), deltas_(deltas) {}

  // `owners_fetch`: some mechanism copies a partition to its new owner.
  void begin(bool owners_fetch);
  void on_timer();
  // After the state file was written.
  void drop_released();
  // False if it answers a repair instead.
  [[nodiscard]] bool on_reply(Address from, const FreshnessReply& reply);

 private:
  [[nodiscard]] bool is_former(PartitionId partition) const;
  void release(PartitionId partition);

  SyncContext& context_;
  GateKeeper& keeper_;
  DeltaKeeper& deltas_;
  bool is_ordered_ = false;
  bool owners_fetch_ = false;
  std::uint64_t round_ = 0;
  Epoch epoch_;                                            // of the map when the round began
  TreeMap<PartitionId, std::vector<NodeId>> unconfirmed_;  // the owners that have not reported
  TreeSet<PartitionId> released_;
};

}  // namespace rejoin::sync_detail
