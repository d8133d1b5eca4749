// Maximum flow of minimum cost, for networks with few distinct path costs.
#pragma once

#include <cstdint>
#include <vector>

namespace rejoin::partitioning::zone_aware {

struct FlowEdge {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  std::int32_t capacity = 0;
  std::int32_t cost = 0;  // of each unit; not negative
};

inline constexpr std::uint32_t kSource = 0;
inline constexpr std::uint32_t kSink = 1;

// The flow on each edge. Among optimal flows, the order of the edges decides.
[[nodiscard]] std::vector<std::int32_t> min_cost_flow(std::uint32_t vertices,
                                                      const std::vector<FlowEdge>& edges);

}  // namespace rejoin::partitioning::zone_aware
