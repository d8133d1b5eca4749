#include "protocols/sync/tree_keeper.hpp"

#include "model/check.hpp"
#include "model/mutant.hpp"

namespace rejoin::sync_detail {

MonotonicTime TreeKeeper::ready_at(PartitionId partition) {
  CHECK_THAT(options_.has_value());
  const MonotonicTime now = context_.env.now();
  const auto tree = trees_.find(partition);
  if (tree != trees_.end() && now - tree->second.built < options_->rebuild_after) return now;
  auto scan = scans_.find(partition);
  if (scan == scans_.end()) {
    constexpr std::uint64_t kNanoseconds = 1'000'000'000;
    const std::uint64_t records = context_.store.record_count(partition);
    const std::uint64_t rate = options_->records_per_s;
    const std::uint64_t takes = rate == 0 ? 0 : records * kNanoseconds / rate;
    scan = scans_.emplace(partition, now + Duration(static_cast<std::int64_t>(takes))).first;
  }
  if (scan->second > now) return scan->second;
  scans_.erase(scan);
  (void)build(partition);
  return now;
}

reconcile::MerkleReplica TreeKeeper::replica(PartitionId partition) {
  CHECK_THAT(options_.has_value());
  const auto at = trees_.find(partition);
  Kept& kept = at == trees_.end() ? build(partition) : at->second;
  return {.tree = kept.index.tree(),
          .list = [&kept](std::span<const reconcile::LeafRange> ranges,
                          std::vector<reconcile::Item>& out) { kept.index.list(ranges, out); }};
}

void TreeKeeper::on_change(PartitionId partition, const Key& key, const Record* after) {
  const auto at = trees_.find(partition);
  if (at == trees_.end() || MUTANT("sync-stale-tree")) return;
  if (after == nullptr) {
    at->second.index.erase(key);
  } else {
    at->second.index.put(key, reconcile::fingerprint_of(*after));
  }
}

TreeKeeper::Kept& TreeKeeper::build(PartitionId partition) {
  Kept& kept =
      trees_.try_emplace(partition, Kept{reconcile::LeafIndex(options_->shape), {}}).first->second;
  kept.built = context_.env.now();
  std::vector<reconcile::Item> items;
  items.reserve(static_cast<std::size_t>(context_.store.record_count(partition)));
  context_.store.scan(partition, "", [&items](const Record& record) {
    items.push_back({record.key, reconcile::fingerprint_of(record)});
    return true;
  });
  kept.index.rebuild(items);
  return kept;
}

}  // namespace rejoin::sync_detail
