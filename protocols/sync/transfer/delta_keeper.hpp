// The state of the mechanism `delta-log`, after partial resynchronization in Redis (PSYNC): as a
// source, this node's replication id and backlogs; as a replica, its position in each source's log.
//
// Offsets are sequence numbers of the store. A crash, a power loss or a restored disk can cut off
// the end of the store's log, and the next process then reuses those numbers for other changes.
//
// Invariants:
// 1. A replication id and an offset identify one history. Each process draws a new id, and logs it
//    before its first change. As with Redis's secondary id, it still accepts the id that it found
//    on its disk, up to the offset that it recovered. An empty disk has no id. Preloaded data
//    counts as written by the first process, so its id is accepted for as long as that process's.
// 2. If this node has a position for a source, it has merged each record that the source last
//    changed at or before that position. The position is logged after those records, and is cleared
//    before any of them is dropped or overwritten.
// 3. Only writes that change the store enter a backlog. A record that a source gets back from a
//    replica changes nothing, so the echo ends there.
//
// Erasures are not logged, because they leave no version to merge.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/reconcile/backlog.hpp"
#include "protocols/store/preloaded_disk.hpp"
#include "protocols/sync/context.hpp"
#include "protocols/sync/transfer/compare_messages.hpp"

namespace rejoin::sync_detail {

class DeltaKeeper {
 public:
  explicit DeltaKeeper(SyncContext& context) : context_(context) {}

  // Enables it, with this capacity for each partition.
  void keep(std::uint64_t backlog_bytes) { backlog_bytes_ = backlog_bytes; }
  [[nodiscard]] bool keeps() const { return backlog_bytes_ != 0; }

  // Every owner has read the logs of the others to their end.
  static void preload(PreloadedDisk& disk);
  // Call it before anything is written to the recovered store.
  void on_store_ready();
  void on_change(PartitionId partition, const Record* after);

  // Fills in the reply, and returns the sequence that must be durable before it is sent.
  [[nodiscard]] std::uint64_t answer(const DeltaRequest& request, DeltaReply& reply);

  [[nodiscard]] Position position(PartitionId partition, NodeId source) const;
  void advance(PartitionId partition, NodeId source, const Position& reached);
  void forget_positions(PartitionId partition);

 private:
  void draw_id();
  [[nodiscard]] bool is_in_history(const Position& position) const;

  SyncContext& context_;
  RetainedBytes retained_{context_.store.use()};
  std::uint64_t backlog_bytes_ = 0;
  std::vector<reconcile::Backlog> backlogs_;  // by partition
  std::uint64_t id_ = 0;                      // 0 until one is needed
  std::uint64_t id_logged_at_ = 0;
  Position inherited_;  // the id on the disk, and the end of the recovered log
  bool inherits_preload_ = false;
};

}  // namespace rejoin::sync_detail
