// Short lists of nodes, such as the owners of a partition.
#pragma once

#include <algorithm>
#include <vector>

#include "model/algo.hpp"
#include "model/ids.hpp"

namespace rejoin {

[[nodiscard]] inline bool contains(const std::vector<NodeId>& nodes, NodeId node) {
  return algo::find(nodes, node) != nodes.end();
}

}  // namespace rejoin
