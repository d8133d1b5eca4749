// Majorities of a configuration, which may be joint. `voters` may include learners, which are
// skipped.
#pragma once

#include <algorithm>
#include <vector>

#include "model/algo.hpp"
#include "protocols/raft/consensus.hpp"

namespace rejoin::raft {

template <class Predicate>
[[nodiscard]] bool is_majority(const std::vector<Server>& voters, Predicate agrees) {
  std::int64_t lead = 0;
  for (const Server& server : voters) {
    if (server.voter) lead += agrees(server.node) ? 1 : -1;
  }
  return lead > 0;
}

template <class Predicate>
[[nodiscard]] bool is_quorum(const Configuration& configuration, const std::vector<Server>& voters,
                             Predicate agrees) {
  if (!configuration.is_joint()) return is_majority(voters, agrees);
  const auto has_majority = [&agrees](const std::vector<NodeId>& half) {
    return 2 * algo::count_if(half, agrees) > std::ssize(half);
  };
  return has_majority(configuration.outgoing) && has_majority(configuration.incoming);
}

// The highest value that a quorum has reached.
template <class ValueOf>
[[nodiscard]] auto reached_by_quorum(const Configuration& configuration,
                                     const std::vector<Server>& voters, ValueOf value_of) {
  decltype(value_of(NodeId())) reached{};
  for (const Server& server : voters) {
    const auto value = value_of(server.node);
    if (value > reached &&
        is_quorum(configuration, voters, [&](NodeId node) { return value_of(node) >= value; }))
      reached = value;
  }
  return reached;
}

}  // namespace rejoin::raft
