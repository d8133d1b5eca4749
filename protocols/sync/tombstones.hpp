// Forgetting that keys were deleted, by the cluster's rule: tombstones that every owner holds, or
// that are old, are collected.
//
// Invariants:
// 1. Only what is nothing but tombstones is collected, and only the very one that the rule allowed,
//    told by a print of all of it: what was written since stays, and so does a delete that has met
//    another since, or has become a later one by a retry.
// 2. grace: by the wall clock, when the delete is so old. Whoever was away for longer and still has
//    the value brings it back: that is the price.
// 3. after-repair: when records went both ways between this node and every other owner after it had
//    the tombstone durably, and the delay has passed since the earliest of these comparisons began.
//    (What a crash could take back is given to nobody, so an earlier one may have passed over it.)
//    Without a mechanism that gives what others lack (direction both or push) it never is.
// 4. all-ack: the first owner of the partition gives its tombstones to every other owner; when all
//    have said that they hold them durably, and the delay has passed, it tells all to collect them.
// 5. A tombstone that was collected here and comes back from who had not collected it yet is known
//    (the last kKnownMax of them) and collected again at once; under all-ack the first owner then
//    tells all once more, for somebody has not heard it.
//
// Not here: rules keep (nothing is ever collected) and none (the store erases at the delete).
// Sources: Cassandra's gc_grace_seconds; ScyllaDB's tombstone_gc mode repair; Garage's table_gc.
#pragma once

#include <deque>
#include <tuple>
#include <vector>

#include "model/message.hpp"
#include "model/tree_map.hpp"
#include "protocols/sync/context.hpp"
#include "protocols/sync/messages.hpp"
#include "protocols/sync/transfer/outbox.hpp"

namespace rejoin::sync_detail {

// From the first owner: these should be held by every owner. The answer says that they are.
struct TombstoneOffer {
  static constexpr MessageKind kind{Channel::sync, 40};
  PartitionId partition{};
  Epoch epoch{};                  // of the asker's map
  std::uint64_t round = 0;        // of the partition, in the asker's process
  std::vector<Record> records{};  // keys ascend; tombstones
  REJOIN_FIELDS(partition, epoch, round, records)
};
struct TombstoneHeld {
  static constexpr MessageKind kind{Channel::sync, 41};
  PartitionId partition{};
  std::uint64_t round = 0;
  NodeId owner{};
  // What it holds instead of some of them, by a later delete or a later try of the same: offered
  // next, or it would stay for ever. Keys ascend.
  std::vector<Record> later{};
  REJOIN_FIELDS(partition, round, owner, later)
};
// Everyone holds them: whoever still holds just these may forget them.
struct TombstoneDrop {
  static constexpr MessageKind kind{Channel::sync, 42};
  PartitionId partition{};
  Epoch epoch{};
  std::uint64_t round = 0;  // counted apart from those of offers
  std::vector<Key> keys{};
  std::vector<std::uint64_t> prints{};  // of the tombstones, as many
  REJOIN_FIELDS(partition, epoch, round, keys, prints)
};

class TombstoneKeeper {
 public:
  static constexpr std::size_t kKnownMax = 100'000;
  static constexpr std::size_t kOfferMax = 1'000;  // tombstones in a round

  explicit TombstoneKeeper(SyncContext& context) : context_(context) {}

  [[nodiscard]] bool collects() const;
  // The store has been read back.
  void on_store_ready();
  void on_change(PartitionId partition, const Key& key, const Record* after);
  // A comparison that began then has given this owner what it lacked.
  void on_met(PartitionId partition, NodeId owner, MonotonicTime began);
  void on_sweep_timer();
  void on_durable();
  [[nodiscard]] bool on_offer(Address from, const TombstoneOffer& offer);
  [[nodiscard]] bool on_held(Address from, const TombstoneHeld& held);
  [[nodiscard]] bool on_drop(Address from, const TombstoneDrop& drop);

 private:
  struct Tombstone {
    std::uint64_t print = 0;
    std::optional<MonotonicTime> since{};  // durable here, in this process
    std::optional<MonotonicTime> acked{};  // by all owners
    bool again = false;                    // it was collected here before
    TreeMap<NodeId, MonotonicTime> met{};  // each owner, first
  };
  struct Round {
    std::uint64_t number = 0;
    std::uint64_t drops = 0;              // that were told
    TreeMap<Key, std::uint64_t> offered;  // to their prints
    TreeSet<NodeId> silent;               // owners that have not answered
  };
  using Partition = TreeMap<Key, Tombstone>;

  void schedule();
  [[nodiscard]] Duration delay() const;
  [[nodiscard]] bool is_ripe(PartitionId partition, const Key& key,
                             const Tombstone& tombstone) const;
  [[nodiscard]] bool all_met(PartitionId partition, const Tombstone& tombstone) const;
  [[nodiscard]] std::vector<NodeId> other_owners(PartitionId partition) const;
  [[nodiscard]] bool leads(PartitionId partition) const;
  void collect(PartitionId partition, const Key& key, std::uint64_t print);
  void offer(PartitionId partition, const Partition& held);
  // Well-formed, of the partition, in order.
  [[nodiscard]] bool are_tombstones(PartitionId partition,
                                    const std::vector<Record>& records) const;
  void drop_acked(PartitionId partition, const Partition& held);
  void collect_again();
  void tell_to_drop(TombstoneDrop& drop);
  void note_durable();
  template <class M>
  void send(NodeId to, const M& message, std::uint64_t round);

  SyncContext& context_;
  TreeMap<PartitionId, Partition> held_;
  TreeMap<PartitionId, Round> rounds_;
  TreeMap<Key, std::uint64_t> known_;  // collected here, to their prints
  std::deque<Key> known_order_;
  Outbox answers_{context_};
  // Of tombstones that are not durable yet.
  struct Fresh {
    PartitionId partition;
    Key key;
    std::uint64_t print = 0;
  };
  wal::DurableQueue<Fresh> fresh_;
  std::vector<std::tuple<PartitionId, Key, std::uint64_t>> again_;  // came back, and go at once
  MonotonicTime next_sweep_{};
};

}  // namespace rejoin::sync_detail
