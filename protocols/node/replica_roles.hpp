// The facts about leaders and votes of a partition's replicas that rebalancing has to respect. The
// replication strategy fills them in. The defaults describe replicas that are all equal.
#pragma once

#include <functional>

#include "model/ids.hpp"

namespace rejoin {

struct ReplicaRoles {
  // Whether a drained node still has a role to hand over. Empty: none ever has.
  std::function<bool(NodeId)> is_needed{};
  // Whether a partition has no primary from which a new owner could copy. Empty: it needs none.
  std::function<bool(PartitionId)> lacks_primary{};
  bool vote = false;  // a partition needs a majority of its replicas even to change them
};

}  // namespace rejoin
