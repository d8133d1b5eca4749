#include "protocols/sync/transfer/tree_keeper.hpp"

#include <utility>

#include "model/check.hpp"
#include "model/mutant.hpp"

namespace rejoin::sync_detail {

void TreeKeeper::begin_comparison(PartitionId partition, Address asker, std::uint64_t repair) {
  if (!options().scans_each_pass ||
      std::exchange(last_repairs_[{partition, asker}], repair) == repair)
    return;
  if (const auto tree = trees_.find(partition); tree != trees_.end())
    tree->second.is_outdated = true;
}

Duration TreeKeeper::reading_time(PartitionId partition) const {
  if (options().bytes_per_s == 0) return {};
  // Only build() counts as reading the store.
  std::uint64_t& counter = context_.store.use().read_bytes;
  const std::uint64_t before = counter;
  context_.store.scan(partition, "", [](const Record& /*record*/) { return true; });
  const std::uint64_t bytes = std::exchange(counter, before) - before;
  return std::chrono::microseconds(
      std::min<std::uint64_t>(bytes * 1'000'000 / options().bytes_per_s, kNoCap / 1us));
}

MonotonicTime TreeKeeper::ready_at(PartitionId partition) {
  CHECK_THAT(options_.has_value());
  const MonotonicTime now = context_.env.now();
  const auto tree = trees_.find(partition);
  if (tree != trees_.end() && !tree->second.is_outdated &&
      now - tree->second.built < options_->rebuild_after)
    return now;
  auto scan = scans_.find(partition);
  if (scan == scans_.end()) {
    constexpr std::uint64_t kNanoseconds = 1'000'000'000;
    const std::uint64_t records = context_.store.record_count(partition);
    const std::uint64_t rate = options_->records_per_s;
    const std::uint64_t takes = rate == 0 ? 0 : records * kNanoseconds / rate;
    scan = scans_
               .emplace(partition,
                        now + Duration(static_cast<std::int64_t>(takes)) + reading_time(partition))
               .first;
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
  context_.bus.audit(kept.index.tree().root().items == context_.store.record_count(partition),
                     "a Merkle tree has an item for each record",
                     AUDIT_VALUES(partition, kept.index.tree().root().items,
                                  context_.store.record_count(partition)));
  return {.tree = kept.index.tree(),
          .list = [&kept](std::span<const reconcile::LeafRange> ranges,
                          std::vector<reconcile::Item>& out) { kept.index.list(ranges, out); },
          .unfold = [this, partition] { unfold(partition); }};
}

void TreeKeeper::on_change(PartitionId partition, const Key& key, const Record* before,
                           const Record* after) {
  const auto at = trees_.find(partition);
  if (at == trees_.end() || MUTANT("sync-stale-tree")) return;
  const auto fingerprint = [](const Record* record) {
    return record == nullptr ? std::nullopt : std::optional(reconcile::fingerprint_of(*record));
  };
  if (at->second.is_folded) {
    at->second.index.update_root(key, fingerprint(before), fingerprint(after));
  } else if (after == nullptr) {
    at->second.index.erase(key);
  } else {
    at->second.index.put(key, reconcile::fingerprint_of(*after));
  }
}

TreeKeeper::Kept& TreeKeeper::build(PartitionId partition) {
  Kept& kept =
      trees_
          .try_emplace(partition,
                       Kept{reconcile::LeafIndex(options_->shape, context_.options.scale), {}})
          .first->second;
  kept.built = context_.env.now();
  kept.is_folded = true;
  kept.is_outdated = false;
  kept.index.clear();
  context_.store.scan(partition, "", [&kept](const Record& record) {
    kept.index.update_root(record.key, std::nullopt, reconcile::fingerprint_of(record));
    return true;
  });
  if (MUTANT("sync-stale-tree")) unfold(partition);
  return kept;
}

void TreeKeeper::unfold(PartitionId partition) {
  Kept& kept = trees_.at(partition);
  if (!std::exchange(kept.is_folded, false)) return;
  const reconcile::NodeSummary root = kept.index.tree().root();
  const std::uint64_t read_bytes = context_.store.use().read_bytes;
  std::vector<reconcile::Item> items;
  items.reserve(static_cast<std::size_t>(context_.store.record_count(partition)));
  context_.store.scan(partition, "", [&items](const Record& record) {
    items.push_back({record.key, reconcile::fingerprint_of(record)});
    return true;
  });
  kept.index.rebuild(items);
  context_.store.use().read_bytes = read_bytes;
  CHECK_THAT(kept.index.tree().root() == root);
}

}  // namespace rejoin::sync_detail
