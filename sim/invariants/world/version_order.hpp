// The operations of clients, the order of the versions that they wrote, and what a read should have
// seen.
//
// Invariants:
// 1. A preloaded key has a write that was acknowledged before the first fact. The key is in keys()
//    only once a fact could make it matter (preload.cpp).
// 2. The order of versions comes from the history: a is older than b if a's acknowledgement
//    reached its client before b was invoked, or b's context contains a, or by a chain of these.
//    Otherwise they are concurrent. A delete is a version. Acknowledged means that the client
//    received it. "Before" is the order in which the facts happened, so that two facts at one
//    instant of virtual time are still told apart. An operation that reads before it writes is told
//    of when its write is sent; it was invoked when its read was, and stands there in that order.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/world/shadow.hpp"

namespace rejoin::sim {

class VersionOrder {
 public:
  [[nodiscard]] std::uint32_t copies_wanted() const { return copies_; }
  // Whether a read at one level and a write at the other must share a replica: W + R > N.
  [[nodiscard]] bool levels_meet(Consistency write, Consistency read) const;
  [[nodiscard]] PartitionId partition_of_key(const Key& key) const;
  [[nodiscard]] const TreeMap<Key, KeyHistory>& keys() const;
  // The same, in the order in which they were first written; and one of them, or null.
  [[nodiscard]] const std::vector<const KeyHistory*>& histories() const { return histories_; }
  [[nodiscard]] const KeyHistory* history_of(const Key& key) const;
  // Valid until the next absorb, like every pointer to an operation below.
  [[nodiscard]] const Operation* find_write(RequestId id) const;
  [[nodiscard]] bool is_delete(RequestId id) const;
  // Null unless the key was preloaded. Valid until the write of another key is asked for.
  [[nodiscard]] const Operation* preloaded_write(const Key& key) const;
  // Preloaded keys that are not in keys(): all their owners have them.
  [[nodiscard]] std::uint64_t untouched_keys() const {
    return preloaded_ == nullptr ? 0 : preloaded_->untouched;
  }
  [[nodiscard]] std::uint64_t untouched_keys(PartitionId partition) const {
    return preloaded_ == nullptr ? 0 : preloaded_->untouched_in[partition.value];
  }
  // The nodes that hold those keys. Only if there are some.
  [[nodiscard]] const std::vector<NodeId>& first_owners(PartitionId partition) const {
    return preloaded_->map->owners_of(partition);
  }
  // ClusterShape::forgets_reads
  [[nodiscard]] bool forgets_reads() const { return forgets_reads_; }
  [[nodiscard]] const Capabilities& system() const { return system_; }
  // The position of the last fact in the order of all, from 1, and that of an operation's
  // invocation: see invariant 2. Of one whose invocation nobody saw, kNever.
  [[nodiscard]] std::uint64_t order() const { return order_; }
  [[nodiscard]] std::uint64_t invocation(const Operation& operation) const;
  // As it was told at its invocation; none when nobody saw it.
  [[nodiscard]] std::optional<MonotonicTime> invoked_at(RequestId id) const;
  // Invoked, and neither returned nor abandoned yet.
  [[nodiscard]] std::uint64_t open_operations() const { return open_; }
  // a is older than b (see invariant 2). Unknown ids, and writes of two keys, never are. A strict
  // partial order.
  [[nodiscard]] bool older(RequestId a, RequestId b) const;
  // Only by contexts: the writer of b had read a, or what had replaced it. What replicas can know.
  [[nodiscard]] bool seen_by(RequestId a, RequestId b) const;
  // The acknowledged writes and deletes of `key` with an acknowledgement before `time` that no
  // other such one is newer than: what a fresh read invoked at `time` may not be older than.
  // In order of acknowledgement.
  [[nodiscard]] std::vector<const Operation*> newest_acknowledged(const Key& key,
                                                                  MonotonicTime time) const;
  // The acknowledged write that makes an answer stale: one of newest_acknowledged(key, time) that
  // is newer than everything in `observed` (or, when no value was observed, any that is a write,
  // unless a delete is concurrent with or newer than it). Null when the answer was fresh.
  [[nodiscard]] const Operation* missed_write(const Key& key,
                                              const std::vector<RequestId>& observed,
                                              MonotonicTime time) const;
  // The newest acknowledged so far, of a history that is at hand.
  [[nodiscard]] std::vector<const Operation*> newest_acknowledged(const KeyHistory& history) const {
    return operations(history, history.newest);
  }
  // The same two for an operation that was invoked: exact also for acknowledgements at the very
  // instant of its invocation. missed_by is null when `read` has no answer (value or not-found).
  [[nodiscard]] std::vector<const Operation*> newest_acknowledged_before(
      const Operation& operation) const;
  [[nodiscard]] const Operation* missed_by(const Operation& read) const;
  // Of an answered read (value or not-found); of any other, nothing. NOT FOUND without a tombstone
  // is explained in the way that makes it the least stale: by any delete, or by no write at all.
  [[nodiscard]] Staleness staleness(const Operation& read) const;

 protected:
  // Which acknowledgements count: those before both, by at least so many replicas.
  struct Cut {
    MonotonicTime time = kForever;
    std::uint64_t order = KeyHistory::kNever;
    std::uint32_t replicas_min = 0;
    NodeId local_to{};  // if set, so do the local quorums of this node's site
  };

  struct Preloaded {
    NumberedKeys keys;
    std::shared_ptr<const PartitionMap> map;
    std::vector<std::vector<std::uint32_t>> unshadowed;  // by partition: indexes that may be so
    std::vector<std::unique_ptr<ShadowKey>> shadows;     // by index; they are not in stored_
    std::vector<bool> has_shadow;                        // the same, small enough for the cache
    std::uint64_t untouched = 0;
    std::vector<std::uint64_t> untouched_in;  // by partition
    Operation write;                          // of the untouched key that was last asked for

    [[nodiscard]] ShadowKey* shadow_at(std::size_t index) const {
      return has_shadow[index] ? shadows[index].get() : nullptr;
    }
  };
  explicit VersionOrder(const ClusterShape& shape);

  void count_fact() { ++order_; }
  // The operation is invoked now, although its OperationInvoked comes later (invariant 2).
  void begin_early(RequestId id) { begun_[id] = order_ + 1; }
  void absorb_client(MonotonicTime at, const Fact& fact);
  [[nodiscard]] ShadowKey* find_key(const Key& key) const;
  ShadowKey& add_key(const Key& key);
  [[nodiscard]] Preloaded* preloaded() const { return preloaded_.get(); }
  [[nodiscard]] std::uint64_t deletes_invoked() const { return view_; }
  [[nodiscard]] std::optional<std::uint32_t> preloaded_index(const Key& key) const {
    return preloaded_ == nullptr ? std::nullopt : preloaded_->keys.index_of(key);
  }
  [[nodiscard]] std::vector<std::size_t> newest(const KeyHistory& history, const Cut& cut) const;
  [[nodiscard]] std::vector<const Operation*> newest(const Key& key, const Cut& cut) const;
  [[nodiscard]] const Operation* missed(const KeyHistory& history,
                                        std::span<const RequestId> observed,
                                        const std::vector<std::size_t>& newest_writes) const;
  [[nodiscard]] const Operation* missed(const Key& key, const std::vector<RequestId>& observed,
                                        const Cut& cut) const;

 private:
  // An operation that was invoked.
  struct Call {
    KeyHistory* history = nullptr;             // of a write; null of a read or a setting
    std::size_t position = 0;                  // in its `writes`
    std::uint64_t order = KeyHistory::kNever;  // of its invocation; never of a setting
    MonotonicTime invoked{};
    bool open = false;
  };

  // A write's place in the history of its key.
  struct Written {
    const KeyHistory* history = nullptr;
    std::size_t position = 0;
  };

  void begin_preload(const ClusterShape& shape);
  void add_preloaded_write(ShadowKey& key, std::uint32_t index);
  [[nodiscard]] bool is_preloaded(RequestId id) const {
    return id.client.is_none() && preloaded_ != nullptr;
  }
  [[nodiscard]] const Operation* preloaded_write(RequestId id) const;
  [[nodiscard]] KeyHistory* preloaded_history(RequestId id) const;
  [[nodiscard]] Written written(RequestId id) const;
  KeyHistory& begin_history(ShadowKey& key);

  // Of a write in that history; none of anything else.
  [[nodiscard]] std::optional<std::size_t> position_of(RequestId id,
                                                       const KeyHistory& history) const;
  void close(RequestId id);
  [[nodiscard]] const Call* find_call(RequestId id) const;
  void invoke(const Operation& operation);
  void follow_context(KeyHistory& history, std::size_t position) const;
  void acknowledge(MonotonicTime at, const Operation& operation);
  void supersede(KeyHistory& history, std::size_t position, std::uint64_t order);

  [[nodiscard]] bool older(const KeyHistory& history, std::size_t a, std::size_t b) const;
  [[nodiscard]] bool seen_by(const KeyHistory& history, std::size_t a, std::size_t b) const;
  [[nodiscard]] static std::vector<const Operation*> operations(
      const KeyHistory& history, const std::vector<std::size_t>& positions);
  [[nodiscard]] Staleness newer_than(const KeyHistory& history, std::span<const RequestId> shown,
                                     std::uint64_t before) const;
  [[nodiscard]] bool delete_excuses(const KeyHistory& history, std::size_t write) const;

  std::uint32_t partitions_;
  std::uint32_t copies_;
  Capabilities system_;
  std::vector<std::uint32_t> regions_;
  bool forgets_reads_;
  RequestId last_read_;                   // that ended, and is forgotten next
  std::unique_ptr<Preloaded> preloaded_;  // null without preloaded keys
  // New histories wait in `unsorted_` until keys() is called, which most runs do only at their end.
  mutable TreeMap<Key, KeyHistory> keys_;
  mutable std::vector<TreeMap<Key, KeyHistory>::node_type> unsorted_;
  std::vector<const KeyHistory*> histories_;
  FlatMap<std::unique_ptr<ShadowKey>, std::string_view> stored_;
  FlatMap<Call, RequestId> calls_;
  FlatMap<Call, RequestId> reads_;  // if they are forgotten: apart, so that they stay in the cache
  FlatMap<std::uint64_t, RequestId> begun_;  // the orders of changes that still read their context
  std::uint64_t open_ = 0;
  std::uint64_t view_ = 0;
  std::uint64_t order_ = 0;  // of the fact being absorbed, from 1
};

}  // namespace rejoin::sim
