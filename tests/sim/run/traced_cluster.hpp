// A model of a cluster, rebuilt from the facts of a trace, to check the metrics of a run against.
// It shares no code with sim/invariants or sim/run, and prefers the obvious way to the fast one: a
// store is a log that is replayed, and the order of writes is a transitive closure.
#pragma once

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/facts.hpp"
#include "model/tree_map.hpp"

namespace rejoin::test {

// The writes and deletes of one key, in order of invocation.
struct TracedKey {
  static constexpr std::size_t kWritesMax = 512;
  using Set = std::bitset<kWritesMax>;  // of positions in `writes`

  std::vector<Operation> writes;
  std::vector<Set> acknowledged_before;  // by write
  std::vector<Set> older;                // by write
  Set acknowledged;

  [[nodiscard]] std::optional<std::size_t> find(RequestId id) const {
    const auto found = algo::find(writes, id, &Operation::id);
    if (found == writes.end()) return std::nullopt;
    return static_cast<std::size_t>(found - writes.begin());
  }
  [[nodiscard]] bool is_older(RequestId a, RequestId b) const {
    const auto first = find(a);
    const auto second = find(b);
    return first && second && older[*second][*first];
  }
  [[nodiscard]] bool all_older(const std::vector<RequestId>& ids, const Operation& write) const {
    return algo::all_of(ids, [&](RequestId id) { return is_older(id, write.id); });
  }
  [[nodiscard]] bool any_not_older(const std::vector<RequestId>& ids,
                                   const Operation& write) const {
    return algo::any_of(ids, [&](RequestId id) { return find(id) && !is_older(id, write.id); });
  }
  // The last acknowledged first.
  [[nodiscard]] std::vector<const Operation*> list(const Set& set) const {
    std::vector<const Operation*> out;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      if (set[i]) out.push_back(&writes[i]);
    }
    algo::stable_sort(out, std::greater(), &Operation::returned);
    return out;
  }
  [[nodiscard]] std::vector<const Operation*> newest(const Set& among) const {
    Set out = among;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      if (among[i]) out &= ~older[i];
    }
    return list(out);
  }
  // The write that a reader who sees `shown` has missed, or null. Seeing no value is right if a
  // delete may have come last.
  [[nodiscard]] const Operation* missed(const std::vector<RequestId>& shown,
                                        const Set& among) const {
    const bool is_absent = algo::all_of(shown, [this](RequestId id) {
      return find(id) && writes[*find(id)].kind == OperationKind::remove;
    });
    for (const Operation* write : newest(among)) {
      const auto may_hide = [&](const Operation& other) {
        return other.kind == OperationKind::remove && !is_older(other.id, write->id);
      };
      if (!all_older(shown, *write)) continue;
      if (!is_absent) return write;
      if (write->kind == OperationKind::write && algo::none_of(writes, may_hide)) return write;
    }
    return nullptr;
  }

  // An operation that reads first is published when it writes, later than it was invoked.
  void invoke(const Operation& operation) {
    CHECK_THAT(writes.size() < kWritesMax);
    Set before = acknowledged;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      if (before[i] && writes[i].returned > operation.invoked) before[i] = false;
    }
    writes.push_back(operation);
    acknowledged_before.push_back(before);
    older.emplace_back();
    close(writes.size() - 1);
  }
  void acknowledge(const Operation& operation) {
    const std::size_t position = find(operation.id).value();
    writes[position].returned = operation.returned;
    acknowledged[position] = true;
    if (operation.context.empty()) return;
    writes[position].context = operation.context;
    for (std::size_t i = position; i < writes.size(); ++i) close(i);
  }

 private:
  void close(std::size_t position) {
    Set direct = acknowledged_before[position];
    for (const RequestId id : writes[position].context) {
      if (const auto seen = find(id); seen && *seen < position) direct[*seen] = true;
    }
    older[position] = direct;
    for (std::size_t i = 0; i < position; ++i) {
      if (direct[i]) older[position] |= older[i];
    }
  }
};

struct TracedNode {
  struct Record {
    std::vector<RequestId> origins;
    bool deleted = false;
    bool erased = false;  // the node has applied a delete and holds nothing
  };
  struct Entry {
    std::uint64_t seq = 0;
    Key key;
    std::optional<Record> record;
  };

  bool up = false;
  std::shared_ptr<const PartitionMap> map;  // the last one that it applied
  LogIndex applied;
  std::uint64_t durable = 0;
  std::vector<Entry> log;
  TreeMap<Key, Record> store;
  TreeMap<std::string, std::pair<std::vector<Entry>, std::uint64_t>> backups;  // log, durable

  void apply(const Entry& entry) {
    store.erase(entry.key);
    if (entry.record) store[entry.key] = *entry.record;
  }
  void append(const Entry& entry) { apply(log.emplace_back(entry)); }
  void keep_durable_only() {
    store.clear();
    for (const Entry& entry : log) {
      if (entry.seq <= durable) apply(entry);
    }
  }
  [[nodiscard]] const Record* known(const Key& key) const {
    const auto found = store.find(key);
    return found == store.end() ? nullptr : &found->second;
  }
  [[nodiscard]] const Record* held(const Key& key) const {
    const Record* const record = known(key);
    return record != nullptr && !record->erased ? record : nullptr;
  }
};

class TracedCluster {
 public:
  struct Behind {
    std::int64_t stale = 0;
    std::int64_t missing = 0;
  };

  // Every node of an external system is a member and owns every key.
  TracedCluster(bool external, std::uint32_t partitions)
      : shows_stores(!external), external_(external), partitions_(partitions) {}

  void absorb(const FactSource& source, const Fact& fact) {
    if (const auto* applied = std::get_if<fact::MapApplied>(&fact)) {
      const bool fits = applied->map->partition_count() == partitions_;
      if (fits && (map_ == nullptr || applied->map->epoch > map_->epoch)) map_ = applied->map;
      if (fits && !source.twin) nodes[source.node].map = applied->map;
    } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
      const Operation& operation = invoked->operation;
      if (changes_key(operation.kind)) keys[operation.key].invoke(operation);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
      const Operation& operation = returned->operation;
      if (changes_key(operation.kind) && operation.result == ResultKind::ok) {
        keys.at(operation.key).acknowledge(operation);
      }
    } else if (!source.twin && !source.node.is_none()) {
      absorb_store(nodes[source.node], fact);
      absorb_membership(nodes[source.node], fact);
    }
  }

  [[nodiscard]] bool owns(NodeId node, const Key& key) const {
    return external_ || (map_ != nullptr && map_->owns(node, partition_of(key, partitions_)));
  }

  [[nodiscard]] bool is_at_non_owner(const Operation& read) const {
    const NodeId id = read.served_by.is_none() ? read.via : read.served_by;
    if (!read.direct || owns(id, read.key)) return false;
    const auto& own = nodes.at(id).map;
    return own == nullptr || !own->owns(id, partition_of(read.key, partitions_));
  }

  // Whether at least half of the key's owners are running members.
  [[nodiscard]] bool is_served(const Key& key) const {
    int balance = 0;
    for (const auto& [id, node] : nodes) {
      if (owns(id, key)) balance += node.up && (external_ || members_.contains(id)) ? 1 : -1;
    }
    return balance >= 0;
  }

  // Of the copies that clients may read: on owners that are up and members.
  [[nodiscard]] Behind behind(const Key& key) const {
    Behind out;
    const TracedKey& history = keys.at(key);
    for (const auto& [id, node] : nodes) {
      const bool serves = external_ || (members_.contains(id) && owns(id, key));
      if (!shows_stores || !node.up || !serves) continue;
      const TracedNode::Record* const record = node.held(key);
      const auto shown = record == nullptr ? std::vector<RequestId>() : record->origins;
      if (history.missed(shown, history.acknowledged) == nullptr) continue;
      ++(record != nullptr && !record->deleted ? out.stale : out.missing);
    }
    return out;
  }

  TreeMap<Key, TracedKey> keys;
  TreeMap<NodeId, TracedNode> nodes;
  bool shows_stores;

 private:
  void absorb_store(TracedNode& node, const Fact& fact) {
    if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
      if (!written->stored) return;
      shows_stores = true;
      TracedNode::Record record{.origins = written->others,
                                .deleted = written->deleted || written->erased,
                                .erased = written->erased};
      record.origins.push_back(written->origin);
      node.append({.seq = written->seq, .key = written->key, .record = record});
    } else if (const auto* removed = std::get_if<fact::RecordRemoved>(&fact)) {
      node.append({.seq = removed->seq, .key = removed->key, .record = std::nullopt});
    } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&fact)) {
      for (auto [key, record] : TreeMap(node.store)) {
        if (partition_of(key, partitions_) != dropped->partition) continue;
        record.erased = true;
        node.append({.seq = dropped->seq,
                     .key = key,
                     .record = record.deleted ? std::optional(record) : std::nullopt});
      }
    } else if (const auto* durable = std::get_if<fact::StoreDurable>(&fact)) {
      node.durable = std::max(node.durable, durable->up_to);
    } else if (const auto* recovered = std::get_if<fact::StoreRecovered>(&fact)) {
      node.durable = recovered->up_to;
      algo::erase_if(node.log, [&node](const auto& entry) { return entry.seq > node.durable; });
      node.keep_durable_only();
    } else if (const auto* wiped = std::get_if<fact::DiskWiped>(&fact)) {
      if (wiped->part == "consensus") return;
      if (wiped->part != "half") node.log.clear();
      node.durable = 0;
      node.store.clear();
    } else if (const auto* copied = std::get_if<fact::DiskBackedUp>(&fact)) {
      node.backups[copied->name] = {node.log, node.durable};
    } else if (const auto* restored = std::get_if<fact::DiskRestored>(&fact)) {
      std::tie(node.log, node.durable) = node.backups.at(restored->name);
      node.keep_durable_only();
    } else if (is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
      node.up = std::holds_alternative<fact::ProcessStarted>(fact);
      node.applied = {};
      if (!node.up) node.keep_durable_only();
    }
  }

  void absorb_membership(TracedNode& node, const Fact& fact) {
    if (const auto* entry = std::get_if<fact::EntryApplied>(&fact)) {
      if (entry->group == kClusterGroup) node.applied = entry->index;
    } else if (const auto* snapshot = std::get_if<fact::SnapshotInstalled>(&fact)) {
      if (snapshot->group == kClusterGroup) node.applied = snapshot->index;
    } else if (const auto* log = std::get_if<fact::LogRecovered>(&fact)) {
      if (log->group == kClusterGroup) node.applied = log->snapshot;
    } else if (const auto* list = std::get_if<fact::MembersApplied>(&fact)) {
      if (node.applied < members_index_) return;
      members_index_ = node.applied;
      members_.clear();
      for (const fact::MemberInfo& member : list->members) members_.insert(member.node);
    }
  }

  bool external_;
  std::uint32_t partitions_;
  std::shared_ptr<const PartitionMap> map_;
  TreeSet<NodeId> members_;
  LogIndex members_index_;
};

}  // namespace rejoin::test
