// The neighbours that the broadcast workload suggests to each node, in the order of Maelstrom's
// src/maelstrom/workload/broadcast.clj.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

namespace rejoin::sim::real::maelstrom {

[[nodiscard]] std::vector<std::string_view> topology_names();

// For each node, by its index from 0. A line of one node is empty, as it is in Maelstrom.
[[nodiscard]] std::vector<std::vector<std::size_t>> neighbours_in(std::string_view topology,
                                                                  std::size_t nodes);

}  // namespace rejoin::sim::real::maelstrom
