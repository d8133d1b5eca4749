#include "protocols/sync/transfer/symbol_snapshots.hpp"

#include <algorithm>

namespace rejoin::sync_detail {

reconcile::SymbolAnswer SymbolSnapshots::answer(Address from, const SymbolQuery& query,
                                                const reconcile::OrderedReplica& mine) {
  const CompareHead& head = query.head;
  const MonotonicTime expires =
      context_.env.now() + context_.options.fetch_timeout * context_.options.fetch_attempts;
  if (snapshots_.empty()) context_.env.arm(kSnapshotTimer, expires);
  const auto at = std::find_if(snapshots_.begin(), snapshots_.end(), [&](const Snapshot& each) {
    return each.peer == from && each.partition == head.partition;
  });
  if (at != snapshots_.end() && at->repair == head.repair) {
    std::rotate(at, at + 1, snapshots_.end());
  } else {
    if (at != snapshots_.end()) snapshots_.erase(at);
    if (snapshots_.size() == kSnapshotsMax) snapshots_.erase(snapshots_.begin());
    snapshots_.push_back({from, head.partition, head.repair, {}, reconcile::SymbolEncoder(mine)});
  }
  snapshots_.back().expires = expires;
  return snapshots_.back().encoder.answer(query.request);
}

void SymbolSnapshots::on_timer() {
  const MonotonicTime now = context_.env.now();
  const auto live = std::find_if(snapshots_.begin(), snapshots_.end(),
                                 [now](const Snapshot& each) { return each.expires > now; });
  snapshots_.erase(snapshots_.begin(), live);
  if (!snapshots_.empty()) context_.env.arm(kSnapshotTimer, snapshots_.front().expires);
}

}  // namespace rejoin::sync_detail
