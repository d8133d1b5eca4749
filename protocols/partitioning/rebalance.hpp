// Staged rebalancing: the steps from one placement to another during which quorums stay correct.
// Pure; the leader proposes each step as the next map.
//
// A partition moves one replica at a time, through three maps:
// 1. Copying. Reads go to the old owners. Writes need a quorum of the old owners and a quorum of
//    the new ones. The new node copies from transfer_sources(), which by then refuse writes by
//    older maps. This stage can be cancelled.
// 2. Switched. Reads go to the new owners, and writes still need both quorums. This lasts until
//    every old owner that is a member has durably stopped answering reads by older maps.
// 3. Done. Writes need only the new owners.
//
// Invariants:
// 1. No step raises the number of owners that lack an acknowledged write above what its level
//    allows, unless the write was held only by removed nodes.
// 2. A removed node stays among the owners until another one has its data. The exception is a
//    voter that is out for good, in a cluster that has no member to take its place.
// 3. A partition does not move unless enough of its owners are members to meet every majority. The
//    others could be alive, and acknowledging writes among themselves. The exception is a partition
//    of which an operator has taken a majority out for good: unless its replicas vote, it goes on
//    with the owners that are left, or with none of its data.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/options.hpp"
#include "model/partition_map.hpp"
#include "model/tree_map.hpp"
#include "protocols/node/component.hpp"
#include "protocols/partitioning/layout.hpp"

namespace rejoin {

// All that the leader knows.
struct RebalanceInput {
  const PartitionMap& map;
  const PartitionMap& target;
  const std::vector<NodeId>& members;  // ascending
  const TreeSet<NodeId>& down;
  const TreeMap<NodeId, local::MoveProgress>& progress;
  const Layout& layout;
  const PartitioningOptions& options;
  std::vector<NodeId> departed{};  // taken out for good by an operator
  TreeSet<PartitionId> stalled{};  // without a leader, from which a new owner could copy
  bool has_leaders = false;
  bool replicas_vote = false;
};

struct RebalanceStep {
  std::optional<PartitionMap> map{};      // none: there is nothing to do for now
  std::optional<PartitionId> stranded{};  // the first that invariant 3 keeps from moving
};

[[nodiscard]] RebalanceStep next_step(const RebalanceInput& input);
// `next` is the map of that step, or the same map if there is nothing to do.
void audit_step(NodeBus& bus, const RebalanceInput& in, const PartitionMap& next);

// The owners as they will be when all moves of the map are done.
[[nodiscard]] PartitionMap with_moves_done(const PartitionMap& map);

}  // namespace rejoin
