// The snapshots from which this node sends coded symbols: one for each peer and partition.
//
// A peer does not report that it has finished. So a snapshot is dropped when it has been idle for
// as long as a peer keeps retrying, or when it is the least recently used of kSnapshotsMax.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/sync/context.hpp"
#include "protocols/sync/transfer/compare_messages.hpp"

namespace rejoin::sync_detail {

class SymbolSnapshots {
 public:
  static constexpr std::size_t kSnapshotsMax = 256;

  explicit SymbolSnapshots(SyncContext& context) : context_(context) {}

  // The request is well formed. The first one of a repair takes a snapshot of `mine`.
  [[nodiscard]] reconcile::SymbolAnswer answer(Address from, const SymbolQuery& query,
                                               const reconcile::OrderedReplica& mine);
  void on_timer();

 private:
  struct Snapshot {
    Address peer;
    PartitionId partition;
    std::uint64_t repair = 0;
    MonotonicTime expires{};
    reconcile::SymbolEncoder encoder;
  };

  SyncContext& context_;
  std::vector<Snapshot> snapshots_;  // the least recently used first
};

}  // namespace rejoin::sync_detail
