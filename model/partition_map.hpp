// Which nodes own which partition, and which partition owns which key.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/fields.hpp"
#include "model/ids.hpp"

namespace rejoin {

// One replica of a partition on its way to another node (protocols/partitioning/rebalance.hpp).
// Writes need a quorum both of the owners with `from` and of the owners with `to`.
struct Move {
  PartitionId partition{};
  NodeId from{};  // none: the partition gains a replica
  NodeId to{};
  bool is_switched = false;  // `to` has the data, and has replaced `from` among the owners

  friend bool operator==(const Move&, const Move&) = default;
  REJOIN_FIELDS(partition, from, to, is_switched)
};

// Invariants: one map an epoch; owners of a partition are distinct, the first is the primary.
struct PartitionMap {
  Epoch epoch;                              // 0: no map was ever made
  std::vector<std::vector<NodeId>> owners;  // by partition
  // Of staged rebalancing, and otherwise empty. Clients do not receive them.
  std::vector<Move> moves{};     // at most one for each partition, in ascending order
  std::vector<Epoch> changed{};  // by partition: when its owners or its move last changed

  [[nodiscard]] std::size_t partition_count() const { return owners.size(); }
  [[nodiscard]] const std::vector<NodeId>& owners_of(PartitionId p) const {
    return owners[p.value];
  }
  [[nodiscard]] bool owns(NodeId node, PartitionId partition) const {
    if (partition.value >= owners.size()) return false;
    for (const NodeId owner : owners[partition.value]) {
      if (owner == node) return true;
    }
    return false;
  }

  // Whether the node owns some partition.
  [[nodiscard]] bool names(NodeId node) const;

  // Null if the partition is not moving.
  [[nodiscard]] const Move* move_of(PartitionId partition) const;
  [[nodiscard]] Epoch changed_at(PartitionId partition) const {
    return changed.empty() ? Epoch{} : changed[partition.value];
  }
  // Owners do, and both ends of a move.
  [[nodiscard]] bool takes_writes(NodeId node, PartitionId partition) const;

  friend bool operator==(const PartitionMap&, const PartitionMap&) = default;
  REJOIN_FIELDS(epoch, owners)
};

// First four bytes of md5(key), big-endian, modulo the number of partitions (>= 1): ClusterKit's
// rule, so that its published vectors hold here.
[[nodiscard]] PartitionId partition_of(std::string_view key, std::size_t partition_count);

// The same, with the MD5 of recent keys remembered: a write asks for it on each node that it meets.
class RecentKeys {
 public:
  [[nodiscard]] PartitionId partition_of(std::string_view key, std::size_t partition_count);

 private:
  struct Known {
    std::string key;
    std::uint32_t head = 0;
  };
  std::array<Known, 256> known_;
};

// A fingerprint of the whole map, for facts and digests.
[[nodiscard]] std::uint64_t fingerprint(const PartitionMap& map);

}  // namespace rejoin
