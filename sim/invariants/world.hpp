// World: shadow state, rebuilt from facts alone: what each node stores, volatile and durable, who
// is a member, the maps, and the history of every key. Judges and tables read it.
//
// Invariants:
// 1. O(1) amortised a fact; O(log keys) for a new key, O(records) for a wipe, a drop or a crash,
//    O(members) for a list of them.
// 2. The order of versions comes from the history: a is older than b if a's acknowledgement
//    reached its client before b was invoked, or b's context contains a, or by a chain of these.
//    Otherwise they are concurrent. A delete is a version. Acknowledged means that the client
//    received it. "Before" is the order in which the facts happened, so that two facts at one
//    instant of virtual time are still told apart. An operation that reads before it writes is told
//    of when its write is sent; it was invoked when its read was, and stands there in that order.
// 3. What a node holds after a restart is what it says that it read back (StoreRecovered), even
//    when that is less than it had said was durable: its disk had lied.
// 4. A twin (FactSource) is nobody's state: what it stores, leads or applies is not its node's.
//    Only the maps that it applies count, for they are the cluster's.
// 5. Membership is that of the member list applied at the highest log index, on whichever node.
// 6. Members, maps and leaders are those of one cluster (clusters.hpp). A node of another is no
//    member, and only its process and its store are followed.
// 7. A preloaded key has a write that was acknowledged before the first fact. The key is in keys(),
//    and in the records of nodes, only once a fact could make it matter (world_preload.cpp).
//
// Not here: Raft's logs (raft_shadow.hpp), and any verdict.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/facts.hpp"
#include "model/flat_map.hpp"
#include "model/history.hpp"
#include "model/partition_map.hpp"
#include "model/preload.hpp"
#include "model/run_record.hpp"
#include "sim/invariants/clusters.hpp"
#include "sim/invariants/voters.hpp"

namespace rejoin::sim {

// What a node holds for a key: the writes it came from, the newest first. A tombstone has
// `deleted`. When the delete left no tombstone, or the tombstone was dropped, `erased` is set, too:
// the node holds nothing, and only judges remember that it once knew of the delete.
struct ShadowRecord {
  RequestId origin;
  bool deleted = false;
  bool erased = false;
  std::uint64_t seq = 0;
  std::vector<RequestId> others{};  // siblings, or other parts of a merged value

  [[nodiscard]] std::vector<RequestId> origins() const {
    std::vector<RequestId> out{origin};
    out.insert(out.end(), others.begin(), others.end());
    return out;
  }
  template <class Predicate>
  [[nodiscard]] bool any_origin(Predicate is) const {
    return is(origin) || std::any_of(others.begin(), others.end(), is);
  }
};

struct KeyHistory;
struct ShadowNode;

// A key that was written or stored, and what each node that ever stored it holds of it now.
struct ShadowKey {
  struct Holder {
    const ShadowNode* node = nullptr;
    PartitionId partition;  // where that node has put it
    std::optional<ShadowRecord> record;
  };
  Key key;
  PartitionId partition;
  KeyHistory* history = nullptr;  // null: no client has written it
  std::vector<Holder> holders{};

  // Null when the node knows nothing of it; may be `erased`.
  [[nodiscard]] const ShadowRecord* remembered_by(const ShadowNode& node) const {
    for (const Holder& holder : holders) {
      if (holder.node == &node && holder.partition == partition && holder.record)
        return &*holder.record;
    }
    return nullptr;
  }
};

struct ShadowNode {
  // Of one of its records.
  struct Place {
    ShadowKey* of = nullptr;
    std::size_t holder = 0;
    [[nodiscard]] std::optional<ShadowRecord>& record() const { return of->holders[holder].record; }
  };
  // One change of one record, both ways.
  struct Change {
    std::uint64_t seq = 0;
    Place place;
    std::optional<ShadowRecord> before;
    std::optional<ShadowRecord> after;
  };

  NodeId node;
  bool up = false;
  bool member = false;
  bool leader = false;  // of the cluster group, as far as it knows itself
  Term leader_term;     // of its last leadership
  Incarnation incarnation;
  std::uint32_t starts = 0;  // of processes
  bool renewed = false;      // not the life any more, or not the disk, that it began with
  MonotonicTime started{};   // of this process
  // When the members' list first had this incarnation of it, since it last had not.
  MonotonicTime member_since{};
  LogIndex applied;                 // of the cluster group, in this life
  std::set<PartitionId> repairing;  // not by passes of upkeep
  std::uint64_t durable_seq = 0;
  // By partition, each that it ever had. The volatile view; when it is down, what is surely on
  // disk.
  FlatMap<std::vector<Place>> records;
  std::uint64_t live_keys = 0;  // of them, those that hold a value
  std::deque<Change> changes;   // oldest first
  std::size_t volatile_changes =
      0;  // the last of them; of the others a disk may have lied (recover)
  // Rolled back by the last crash. Of these a prefix may have reached the disk all the same; the
  // node says how far when it has read its disk (StoreRecovered).
  std::vector<Change> torn;

  [[nodiscard]] NodeState state() const;
  // Those that it has of the partition, `erased` ones too, in order of their keys.
  [[nodiscard]] std::vector<Place> records_of(PartitionId partition) const;
};

// `unbroken`, `restarted` or `renewed`, as Violation::role has it.
[[nodiscard]] std::string_view role_of(const ShadowNode& node);

// All writes and deletes of a key, in order of invocation; never removed.
struct KeyHistory {
  static constexpr std::uint64_t kNever = std::numeric_limits<std::uint64_t>::max();
  // Positions in the order of all facts.
  struct Order {
    std::uint64_t invoked = 0;
    std::uint64_t acknowledged = kNever;
    // The first acknowledgement of this write or of one whose context (or its context, ...)
    // contains it: whatever is invoked later is newer.
    std::uint64_t superseding = kNever;
  };

  std::size_t number = 0;  // its place in World::histories
  const ShadowKey* stored = nullptr;
  PartitionId partition;
  std::vector<Operation> writes;          // returned is set once acknowledged
  std::vector<Order> orders;              // of `writes`, by position
  std::vector<std::size_t> acknowledged;  // positions in `writes`, in order of acknowledgement
  std::vector<std::size_t> deletes;       // positions in `writes`, in order of invocation
  bool contexts = false;                  // some write has a context
  std::uint32_t replicas_max = 0;         // that an acknowledged write has asked for
  std::vector<std::size_t> newest;        // acknowledged, and none of these is newer
};

// How far an answer lay behind: what had been acknowledged when its read was invoked and is newer
// than everything that it shows.
struct Staleness {
  std::uint64_t versions = 0;
  const Operation* oldest = nullptr;  // of these; valid until the next absorb; null when 0
  Duration time{};                    // since that had been acknowledged
};

// What a reader of one replica would be told.
enum class Copy : std::uint8_t {
  current,
  stale,    // an old value, be it that of a deleted key
  missing,  // NOT FOUND
};

// What a cluster was made of, before anything happened to it. All at least 1.
struct ClusterShape {
  std::uint32_t nodes = 3;
  std::uint32_t partitions = 4;
  std::uint32_t copies = 3;  // of a partition, as asked for: N, of which levels ask for some
  // Every node is a member and owns everything, for good, and no read may be stale: a system that
  // knows no members, partitions or levels.
  bool is_fixed = false;
  Preload preload{};
  std::shared_ptr<const PartitionMap> preloaded_on{};
  // If set, no operation takes this long, and reads are forgotten once they have been checked.
  // Writes are kept, because a hint or a backup can bring back any of them.
  std::optional<Duration> forgets_after{};
  bool disks_may_lie = true;       // otherwise durable changes need not be kept for a rollback
  std::vector<NodeId> replicas{};  // of a fixed cluster, if not all nodes hold data
  // Of several nodes that say that they lead: all do; the last to say so is the leader; or it
  // ends the leadership of the others.
  enum class Leaders : std::uint8_t { all, newest, only_newest };
  Leaders leaders = Leaders::all;
};

class World {
 public:
  explicit World(const ClusterShape& shape);
  // Its parts point at each other: it moves, and is not copied.
  World(World&&) = default;
  World& operator=(World&&) = default;

  // Gives shadow state to the preloaded keys that the fact affects. absorb() does so too.
  void prepare(const FactSource& source, const Fact& fact) {
    if (preloaded_ != nullptr) shadow_affected(source, fact);
  }
  void absorb(MonotonicTime at, std::uint64_t event, const FactSource& source, const Fact& fact);

  // ---- State ----
  [[nodiscard]] const ShadowNode& node(NodeId node) const;
  [[nodiscard]] const std::map<NodeId, ShadowNode>& nodes() const { return nodes_; }
  // The newest map that any node applied; never null (epoch 0, no owners, before the first).
  [[nodiscard]] const PartitionMap& map() const { return *map_; }
  [[nodiscard]] const std::vector<fact::MemberInfo>& members() const { return members_; }
  [[nodiscard]] std::uint32_t partition_count() const { return partitions_; }
  // Of the newest epoch, even if it is down. None if the key has never had one.
  [[nodiscard]] NodeId primary_of(const Key& key) const;
  // Whether partitions have leaders.
  [[nodiscard]] bool has_primaries() const { return !primaries_.empty(); }
  [[nodiscard]] std::uint32_t copies_wanted() const { return copies_; }
  // False while a system has yet to say that any of its nodes stores anything: it need not.
  [[nodiscard]] bool shows_stores() const { return shows_stores_; }
  // Whether a read at one level and a write at the other must share a replica: W + R > N.
  [[nodiscard]] bool levels_meet(Consistency write, Consistency read) const;
  [[nodiscard]] PartitionId partition_of_key(const Key& key) const;
  // Null when the node holds nothing; a tombstone is held.
  [[nodiscard]] const ShadowRecord* stored(NodeId node, const Key& key) const;
  // The same, and also records that are `erased`.
  [[nodiscard]] const ShadowRecord* remembered(NodeId node, const Key& key) const;
  // Owners of the partition by the newest map that are members and up.
  [[nodiscard]] std::vector<NodeId> live_owners(PartitionId partition) const;
  // The node that leads the cluster group in the highest term; none when no node does.
  [[nodiscard]] NodeId leader() const;
  [[nodiscard]] const Voters& voters() const { return voters_; }
  [[nodiscard]] const Clusters& clusters() const { return clusters_; }

  // ---- History ----
  [[nodiscard]] const std::map<Key, KeyHistory>& keys() const;
  // The same, in the order in which they were first written; and one of them, or null.
  [[nodiscard]] const std::vector<const KeyHistory*>& histories() const { return histories_; }
  [[nodiscard]] const KeyHistory* history_of(const Key& key) const;
  // Valid until the next absorb, like every pointer to an operation below.
  [[nodiscard]] const Operation* find_write(RequestId id) const;
  // Null unless the key was preloaded. Valid until the write of another key is asked for.
  [[nodiscard]] const Operation* preloaded_write(const Key& key) const;
  // Preloaded keys that are not in keys(): all their owners have them.
  [[nodiscard]] std::uint64_t untouched_keys() const {
    return preloaded_ == nullptr ? 0 : preloaded_->untouched;
  }
  // ClusterShape::forgets_after
  [[nodiscard]] bool forgets_reads() const { return forgets_after_.has_value(); }
  // ClusterShape::is_fixed
  [[nodiscard]] bool is_fixed() const { return is_fixed_; }
  // The position of the last fact in the order of all, from 1, and that of an operation's
  // invocation: see invariant 2. Of one whose invocation nobody saw, kNever.
  [[nodiscard]] std::uint64_t order() const { return order_; }
  [[nodiscard]] std::uint64_t invocation(const Operation& operation) const;
  // As it was told at its invocation; none when nobody saw it.
  [[nodiscard]] std::optional<MonotonicTime> invoked_at(RequestId id) const;
  // Invoked, and neither returned nor abandoned yet.
  [[nodiscard]] std::uint64_t open_operations() const { return open_; }
  // When a node last stored or dropped data or started or ended a repair, the leader, a membership
  // or a map changed, or an operation was invoked or ended: for `quiet`.
  [[nodiscard]] MonotonicTime last_change() const { return last_change_; }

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
  // is newer than everything in `observed` (or, when nothing was observed, any that is a write,
  // unless a delete is concurrent with or newer than it). Null when the answer was fresh.
  [[nodiscard]] const Operation* missed_write(const Key& key,
                                              const std::vector<RequestId>& observed,
                                              MonotonicTime time) const;
  // The newest acknowledged so far, of a history that is at hand.
  [[nodiscard]] std::vector<const Operation*> newest_acknowledged(const KeyHistory& history) const {
    return operations(history, history.newest);
  }
  // On how many nodes that are up this write of the history, or one that is newer, is stored.
  [[nodiscard]] std::uint64_t copies(const KeyHistory& history, const Operation& write) const;
  // Whether a delete of the history still shows on one of these nodes: durably known there (with a
  // tombstone, or after it was erased or collected), or replaced by what is not older; or none of
  // them has an older value that it would have to hide.
  [[nodiscard]] bool delete_survives(const KeyHistory& history, const Operation& remove,
                                     const std::vector<NodeId>& among) const;
  // The same two for an operation that was invoked: exact also for acknowledgements at the very
  // instant of its invocation. missed_by is null when `read` has no answer (value or not-found).
  [[nodiscard]] std::vector<const Operation*> newest_acknowledged_before(
      const Operation& operation) const;
  [[nodiscard]] const Operation* missed_by(const Operation& read) const;
  // The same, but only what the read was promised to see: everything, when it is direct; else the
  // writes acknowledged by so many owners (W) that W + R > N, the copies asked for.
  [[nodiscard]] const Operation* promise_broken_by(const Operation& read) const;
  // Of an answered read (value or not-found); of any other, nothing. NOT FOUND without a tombstone
  // is explained in the way that makes it the least stale: by any delete, or by no write at all.
  [[nodiscard]] Staleness staleness(const Operation& read) const;
  // False when the read was promised nothing: no acknowledged write of the key is in its reach.
  [[nodiscard]] bool promises_freshness(const Operation& read) const;

  // ---- For tables ----
  // What a node that is down, no member or no owner holds is current: it serves nothing that anyone
  // was promised.
  [[nodiscard]] Copy copy_of(NodeId node, const Key& key) const;
  [[nodiscard]] Copy copy_of(NodeId node, const KeyHistory& history) const;
  [[nodiscard]] NodeSnapshot snapshot(NodeId node, MonotonicTime now) const;
  [[nodiscard]] std::vector<NodeSnapshot> snapshots() const;  // of all nodes, in order
  // Counts up when copy_of may have changed for copies that no fact names: by new members, a new
  // map, or a delete that is under way.
  [[nodiscard]] std::uint64_t view() const { return view_; }

 private:
  // Which acknowledgements count: those before both, by at least so many replicas.
  struct Cut {
    MonotonicTime time = kForever;
    std::uint64_t order = KeyHistory::kNever;
    std::uint32_t replicas_min = 0;
  };

  // An operation that was invoked.
  struct Call {
    KeyHistory* history = nullptr;             // of a write; null of a read or a setting
    std::size_t position = 0;                  // in its `writes`
    std::uint64_t order = KeyHistory::kNever;  // of its invocation; never of a setting
    MonotonicTime invoked{};
    bool open = false;
  };

  // A node's store when its disk was copied. Changes that were not durable are `torn`.
  struct Backup {
    std::string name;
    NodeId node;
    ClusterId cluster;
    std::uint64_t durable_seq = 0;
    std::vector<ShadowNode::Change> records{};  // as `after`
    std::vector<ShadowNode::Change> changes{};
    std::vector<ShadowNode::Change> torn{};
  };

  struct Preloaded {
    NumberedKeys keys;
    std::shared_ptr<const PartitionMap> map;
    std::vector<std::vector<std::uint32_t>> unshadowed;  // by partition: indexes that may be so
    std::vector<std::unique_ptr<ShadowKey>> shadows;     // by index; they are not in stored_
    std::vector<bool> has_shadow;                        // the same, small enough for the cache
    std::uint64_t untouched = 0;
    Operation write;  // of the untouched key that was last asked for

    [[nodiscard]] ShadowKey* shadow_at(std::size_t index) const {
      return has_shadow[index] ? shadows[index].get() : nullptr;
    }
  };
  // A write's place in the history of its key.
  struct Written {
    const KeyHistory* history = nullptr;
    std::size_t position = 0;
  };

  void begin_preload(const ClusterShape& shape);
  void shadow_affected(const FactSource& source, const Fact& fact);
  void shadow_preloaded(PartitionId partition);
  void add_preloaded_write(ShadowKey& key, std::uint32_t index);
  [[nodiscard]] bool is_preloaded(RequestId id) const {
    return id.client.is_none() && preloaded_ != nullptr;
  }
  [[nodiscard]] const Operation* preloaded_write(RequestId id) const;
  [[nodiscard]] KeyHistory* preloaded_history(RequestId id) const;
  [[nodiscard]] Written written(RequestId id) const;
  KeyHistory& begin_history(ShadowKey& key);
  void forget_before(MonotonicTime time, const Operation& ended);

  [[nodiscard]] ShadowNode* find_node(NodeId node) const {
    return node.value < by_id_.size() ? by_id_[node.value] : nullptr;
  }
  ShadowNode& shadow(NodeId node);
  [[nodiscard]] ShadowKey* find_key(const Key& key) const;
  ShadowKey& shadow(const Key& key);
  [[nodiscard]] std::optional<std::uint32_t> preloaded_index(const Key& key) const {
    return preloaded_ == nullptr ? std::nullopt : preloaded_->keys.index_of(key);
  }
  // Of a write in that history; none of anything else.
  [[nodiscard]] std::optional<std::size_t> position_of(RequestId id,
                                                       const KeyHistory& history) const;
  [[nodiscard]] Copy copy_of_owner(NodeId node, const KeyHistory& history) const;
  [[nodiscard]] Copy copy_of(const ShadowRecord* record, const KeyHistory& history) const;
  [[nodiscard]] NodeSnapshot without_copies(const ShadowNode& node) const;
  void lead(ShadowNode& node, bool leads);
  void close(RequestId id);
  [[nodiscard]] const Call* find_call(RequestId id) const;
  void absorb_node(MonotonicTime at, ShadowNode& node, const Fact& fact);
  void absorb_client(MonotonicTime at, const Fact& fact);
  void absorb_record(ShadowNode& node, const fact::RecordWritten& written);
  void set_map(std::shared_ptr<const PartitionMap> map);
  void absorb_map(const fact::MapApplied& applied);
  void absorb_members(MonotonicTime at, const ShadowNode& node,
                      const fact::MembersApplied& applied);
  void drop(ShadowNode& node, const fact::PartitionDropped& dropped);
  void crash(ShadowNode& node);
  void wipe(ShadowNode& node, const fact::DiskWiped& wiped);
  void back_up(ShadowNode& node, const std::string& name);
  void restore(ShadowNode& node, const std::string& name);
  void absorb_cluster(MonotonicTime at, ShadowNode& node, const Fact& fact);
  void recover(ShadowNode& node, std::uint64_t up_to);
  void invoke(MonotonicTime at, const Operation& operation);
  [[nodiscard]] std::uint64_t order_of_call(MonotonicTime at, const Operation& operation) const;
  void acknowledge(MonotonicTime at, const Operation& operation);
  void supersede(KeyHistory& history, std::size_t position, std::uint64_t order);

  [[nodiscard]] bool older(const KeyHistory& history, std::size_t a, std::size_t b) const;
  [[nodiscard]] bool seen_by(const KeyHistory& history, std::size_t a, std::size_t b) const;
  [[nodiscard]] std::optional<Cut> promised(const Operation& read) const;
  [[nodiscard]] static std::vector<const Operation*> operations(
      const KeyHistory& history, const std::vector<std::size_t>& positions);
  [[nodiscard]] std::vector<std::size_t> newest(const KeyHistory& history, const Cut& cut) const;
  [[nodiscard]] std::vector<const Operation*> newest(const Key& key, const Cut& cut) const;
  [[nodiscard]] const Operation* missed(const KeyHistory& history,
                                        std::span<const RequestId> observed,
                                        const std::vector<std::size_t>& newest_writes) const;
  [[nodiscard]] const Operation* missed(const Key& key, const std::vector<RequestId>& observed,
                                        const Cut& cut) const;
  [[nodiscard]] Staleness newer_than(const KeyHistory& history, std::span<const RequestId> shown,
                                     std::uint64_t before) const;
  [[nodiscard]] bool delete_excuses(const KeyHistory& history, std::size_t write) const;

  std::uint32_t partitions_;
  std::uint32_t copies_;
  std::map<PartitionId, std::pair<std::uint64_t, NodeId>> primaries_;  // with their epochs
  bool is_fixed_;
  bool shows_stores_;
  bool keeps_changes_;
  ClusterShape::Leaders leading_;
  std::optional<Duration> forgets_after_;
  RequestId last_read_;                   // that ended, and is forgotten next
  std::unique_ptr<Preloaded> preloaded_;  // null without preloaded keys
  std::map<NodeId, ShadowNode> nodes_;
  std::vector<ShadowNode*> by_id_;
  std::set<NodeId> leaders_;  // as far as they know themselves
  std::shared_ptr<const PartitionMap> map_;
  bool has_ownerless_ = false;  // some partition of map_
  std::vector<fact::MemberInfo> members_;
  LogIndex members_index_;
  Voters voters_;
  Clusters clusters_;
  std::vector<Backup> backups_;
  // New histories wait in `unsorted_` until keys() is called, which most runs do only at their end.
  mutable std::map<Key, KeyHistory> keys_;
  mutable std::vector<std::map<Key, KeyHistory>::node_type> unsorted_;
  std::vector<const KeyHistory*> histories_;
  FlatMap<std::unique_ptr<ShadowKey>, std::string_view> stored_;
  FlatMap<Call, RequestId> calls_;
  FlatMap<Call, RequestId> reads_;  // if they are forgotten: apart, so that they stay in the cache
  struct Return {
    MonotonicTime at{};
    std::uint64_t order = 0;
    ClientId client;
  };
  std::vector<Return> returns_;  // in order
  std::uint64_t open_ = 0;
  std::uint64_t view_ = 0;
  std::uint64_t order_ = 0;  // of the fact being absorbed, from 1
  MonotonicTime last_change_{};
};

}  // namespace rejoin::sim
