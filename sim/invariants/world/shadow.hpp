// The shadow state of nodes, keys and records, which the parts of World share.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <limits>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/facts.hpp"
#include "model/flat_map.hpp"
#include "model/history.hpp"
#include "model/partition_map.hpp"
#include "model/preload.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

struct FactTime {
  MonotonicTime at{};
  std::uint64_t event = 0;
  std::uint64_t order = UINT64_MAX;  // World::order, which tells the facts of one instant apart
};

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
    return is(origin) || algo::any_of(others, is);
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
  LogIndex applied;                         // of the cluster group, in this life
  std::shared_ptr<const PartitionMap> map;  // the last that it has applied; may be null
  TreeSet<PartitionId> repairing;           // not by passes of upkeep
  std::uint64_t durable_seq = 0;
  // By partition, each that it ever had. The volatile view; when it is down, what is surely on
  // disk.
  FlatMap<std::vector<Place>> records;
  std::uint64_t live_keys = 0;  // of them, those that hold a value
  std::deque<Change> changes;   // oldest first
  std::size_t volatile_changes =
      0;                           // the last of them; of the others a disk may have lied (recover)
  MonotonicTime unsynced_since{};  // the last sync, or the first change after it
  // Rolled back by the last crash. Of these a prefix may have reached the disk all the same; the
  // node says how far when it has read its disk (StoreRecovered).
  std::vector<Change> torn;
  TreeSet<PartitionId> fenced{};  // This process rejects reads of these partitions.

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
    // The last invocation of this write or of one in its context (or in that one's, ...): whatever
    // was acknowledged earlier is older.
    std::uint64_t follows = 0;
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
  Capabilities system = kBuiltinCapabilities;
  Preload preload{};
  std::shared_ptr<const PartitionMap> preloaded_on{};
  // Reads are forgotten once they have been checked.
  // Writes are kept, because a hint or a backup can bring back any of them.
  bool forgets_reads = false;
  bool disks_may_lie = true;       // otherwise durable changes need not be kept for a rollback
  std::vector<NodeId> replicas{};  // of a fixed cluster, if not all nodes hold data
  // Of several nodes that say that they lead: all do; the last to say so is the leader; or it
  // ends the leadership of the others.
  enum class Leaders : std::uint8_t { all, newest, only_newest };
  Leaders leaders = Leaders::all;
  bool replays_log = false;              // a log restores whatever a crash takes from a store
  std::vector<std::uint32_t> regions{};  // from node-1 on; empty without sites
  int time_digits = 3;            // decimal places of seconds; an imported history may need more
  std::uint32_t read_quorum = 1;  // the replicas that a client's read needs
};

}  // namespace rejoin::sim
