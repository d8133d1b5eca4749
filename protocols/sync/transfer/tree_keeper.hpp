// The Merkle trees of the partitions that this node owns, kept in step with its store.
//
// Invariants:
// 1. A tree is that of exactly what the store holds of the partition, at every event: each change
//    of the store is one update of the tree (Store::set_change_listener). It is made by one scan
//    when it is first asked for, and again when it is older than `rebuild_after`, so that damage
//    to it does not last (Riak: an hour between builds, a week until expiry). A scan takes its
//    time, in which nobody is compared with.
// 2. Partitions that nobody asks about cost nothing: a tree that was not asked for since the node
//    lost the partition is dropped.
// 3. Most comparisons end at the root, so the rest of a tree is computed when one first descends.
//    That only saves real time and memory: the scan is charged once, when the root is built.
//
// Not here: persistence. A tree is made anew in each life of the process, from the store.
#pragma once

#include <cstdint>
#include <optional>

#include "model/tree_map.hpp"
#include "protocols/reconcile/leaf_index.hpp"
#include "protocols/reconcile/merkle_exchange.hpp"
#include "protocols/sync/context.hpp"

namespace rejoin::sync_detail {

struct TreeOptions {
  reconcile::MerkleShape shape;
  reconcile::MerkleOptions exchange;
  Duration rebuild_after = 24h * 7;
  std::uint64_t records_per_s = 1'000'000;  // of a scan; 0: it takes no time
  bool scans_each_pass = false;
  std::uint64_t bytes_per_s = 0;  // of a scan, in addition; 0: no limit
};

class TreeKeeper {
 public:
  explicit TreeKeeper(SyncContext& context) : context_(context) {}

  // From now on trees of this kind are kept.
  void keep(const TreeOptions& options) {
    constexpr std::uint32_t kItemBytes = 64;
    reconcile::MerkleOptions& sizes = options_.emplace(options).exchange;
    sizes.batch_nodes = context_.page(sizes.batch_nodes);
    sizes.part_bytes = std::max(reconcile::MerkleOptions::kPartBytesMin,
                                context_.page(sizes.part_bytes / kItemBytes) * kItemBytes);
  }
  [[nodiscard]] bool keeps() const { return options_.has_value(); }
  [[nodiscard]] const TreeOptions& options() const { return *options_; }

  // With `scans_each_pass`, the first call for a repair makes the tree out of date.
  void begin_comparison(PartitionId partition, Address asker, std::uint64_t repair);
  // When the tree of the partition is there: now, or when the scan that makes it is done. keeps()
  // and the store is ready.
  [[nodiscard]] MonotonicTime ready_at(PartitionId partition);
  // One side of an exchange about the partition, valid until the next event. ready_at() has said
  // that it is there; if the partition was lost since, it is made anew at once.
  [[nodiscard]] reconcile::MerkleReplica replica(PartitionId partition);

  void on_change(PartitionId partition, const Key& key, const Record* before, const Record* after);

 private:
  struct Kept {
    reconcile::LeafIndex index;
    MonotonicTime built{};
    bool is_folded = true;
    bool is_outdated = false;
  };
  [[nodiscard]] Duration reading_time(PartitionId partition) const;
  Kept& build(PartitionId partition);
  void unfold(PartitionId partition);

  SyncContext& context_;
  std::optional<TreeOptions> options_;
  TreeMap<PartitionId, Kept> trees_;
  TreeMap<PartitionId, MonotonicTime> scans_;  // to when they end
  TreeMap<std::pair<PartitionId, Address>, std::uint64_t> last_repairs_;
};

}  // namespace rejoin::sync_detail
