// The answering side: tells other nodes what this one holds of a partition, gives them all records
// or those that they ask for, and takes those that they push.
//
// Invariants:
// 1. Records leave only when they are durable here, so that nobody merges what a crash takes back,
//    and a push is answered when all that it brought is. Digests and lists may be ahead of the
//    disk: they say what to look at, and nothing is merged for their sake.
// 2. A node that cannot vouch for its data says so instead of giving it: its store is not read
//    back, its map is older than the asker's (it may have missed that writes go elsewhere), or it
//    is waiting for a repair of that partition itself (unless the asker accepts that; then it says
//    whether it has lost any).
// 3. While its outbox is full the answer is `unable`.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "protocols/sync/transfer/compare_messages.hpp"
#include "protocols/sync/transfer/delta_keeper.hpp"
#include "protocols/sync/transfer/outbox.hpp"
#include "protocols/sync/transfer/tree_keeper.hpp"

namespace rejoin::sync_detail {

class SourceServer {
 public:
  SourceServer(SyncContext& context, TreeKeeper& trees, DeltaKeeper& deltas, SourceStateOf state_of)
      : context_(context), trees_(trees), deltas_(deltas), state_of_(std::move(state_of)) {}

  [[nodiscard]] bool on_freshness(Address from, const FreshnessRequest& request);
  [[nodiscard]] bool on_fetch(Address from, const FetchRequest& request);
  [[nodiscard]] bool on_merkle(Address from, const MerkleAsk& ask);
  [[nodiscard]] bool on_delta(Address from, const DeltaRequest& request);
  [[nodiscard]] bool on_pull(Address from, const PullRequest& request);
  [[nodiscard]] bool on_push(Address from, const PushRequest& request);
  void on_durable();
  // Trees that were asked for may be there.
  void on_tree_timer();
  // None if the request is not for this node.
  [[nodiscard]] std::optional<SourceState> state_for(Address from, const CompareHead& head,
                                                     const Outbox& outbox) const;

 private:
  struct Early {
    Address from;
    MerkleAsk ask;
  };

  // `Head` is a CompareHead, or a request that has its fields.
  template <class Head>
  [[nodiscard]] bool is_for_me(Address from, const Head& head) const;
  template <class Head>
  [[nodiscard]] SourceState state(const Head& head, const Outbox& outbox) const;
  template <class Reply>
  void answer(Address to, const Reply& reply, std::uint64_t seq, std::uint32_t part = 0);

  SyncContext& context_;
  TreeKeeper& trees_;
  DeltaKeeper& deltas_;
  SourceStateOf state_of_;
  Outbox copies_{context_};                // and probes: they wait for every write that was visible
  Outbox comparisons_{context_};           // they wait for their own records alone
  std::vector<Early> early_;               // they asked before the tree was there
  std::optional<MonotonicTime> tree_due_;  // the first of those trees
};

// The items of a partition in order of key, as comparisons by lists read them.
[[nodiscard]] reconcile::OrderedReplica ordered_replica(const SyncContext& context,
                                                        PartitionId partition);

}  // namespace rejoin::sync_detail
