// Calls a registered placement.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "protocols/partitioning/placement.hpp"

namespace rejoin::test {

using OwnerLists = std::vector<std::vector<NodeId>>;

inline std::vector<NodeId> first_nodes(std::uint32_t count) {
  std::vector<NodeId> out;
  for (std::uint32_t n = 1; n <= count; ++n) out.emplace_back(n);
  return out;
}

inline OwnerLists place_by(const std::string& name, const PlacementInput& input) {
  const PlacementSpec& spec = *Placements::find(name);
  OwnerLists owners = spec.place(input, default_params(spec.params));
  REQUIRE(owners.size() == input.partitions);
  for (std::vector<NodeId> each : owners) {
    std::ranges::sort(each);
    REQUIRE(each.size() == std::min<std::size_t>(input.replication, input.members.size()));
    REQUIRE(std::ranges::includes(input.members, each));
  }
  return owners;
}

// By node: the replicas that it has in `after` and did not have in `before`.
inline TreeMap<NodeId, int> gains(const OwnerLists& before, const OwnerLists& after) {
  TreeMap<NodeId, int> out;
  for (std::size_t p = 0; p < after.size(); ++p) {
    for (const NodeId node : after[p]) {
      if (before.empty() || algo::count(before[p], node) == 0) ++out[node];
    }
  }
  return out;
}

}  // namespace rejoin::test
