// The followers that wait for an operator, as `diverged: stop` tells them to. They run and are
// members, but count towards no quorum of that partition.
#pragma once

#include <utility>

#include "model/facts.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class StoppedFollowers {
 public:
  // Returns whether the fact is a RepairStarted or a RepairFailed. It needs all of those.
  bool note(NodeId node, const Fact& what) {
    const auto* const started = std::get_if<fact::RepairStarted>(&what);
    const auto* const failed = std::get_if<fact::RepairFailed>(&what);
    if (started != nullptr) stopped_.erase({node, started->partition});
    if (failed != nullptr && failed->code == fact::RepairFailed::Code::diverged)
      stopped_.emplace(node, failed->partition);
    return started != nullptr || failed != nullptr;
  }

  [[nodiscard]] bool contains(NodeId node, PartitionId partition) const {
    return stopped_.contains({node, partition});
  }

 private:
  TreeSet<std::pair<NodeId, PartitionId>> stopped_;
};

}  // namespace rejoin::sim
