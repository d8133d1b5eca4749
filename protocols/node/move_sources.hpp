// Which owners a moving replica is copied from. The leader and the new owner must agree on them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"

namespace rejoin {

// The owners that are members, if there are enough of them to meet every quorum. Otherwise none. A
// quorum is a majority of `replication`, even while the partition has fewer owners.
[[nodiscard]] inline std::vector<NodeId> covering_owners(std::vector<NodeId> owners,
                                                         const std::vector<NodeId>& members,
                                                         std::uint32_t replication) {
  const std::size_t removed = algo::erase_if(
      owners, [&](NodeId node) { return !std::ranges::binary_search(members, node); });
  if (removed > replication / 2) owners.clear();
  return owners;
}

// The owners from all of which the new node copies: the one that leaves, if it is a member, and
// otherwise all other members. Empty if those are too few. `from` may be none.
[[nodiscard]] inline std::vector<NodeId> transfer_sources(const std::vector<NodeId>& owners,
                                                          NodeId from,
                                                          const std::vector<NodeId>& members,
                                                          std::uint32_t replication) {
  std::vector<NodeId> sources = covering_owners(owners, members, replication);
  if (contains(sources, from)) return {from};
  return sources;
}

}  // namespace rejoin
