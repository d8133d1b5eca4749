#include "sim/servers/host/maelstrom/topology.hpp"

namespace rejoin::sim::real::maelstrom {

std::vector<std::string_view> topology_names() {
  return {"grid", "line", "total", "tree", "tree2", "tree3", "tree4"};
}

std::vector<std::vector<std::size_t>> neighbours_in(std::string_view topology, std::size_t nodes) {
  if (topology == "line" && nodes < 2) return {};
  std::size_t side = 1;
  while (side * side < nodes) ++side;
  std::vector<std::vector<std::size_t>> out(nodes);
  for (std::size_t node = 0; node < nodes; ++node) {
    const auto add = [&](std::size_t other, bool exists = true) {
      if (exists && other < nodes) out[node].push_back(other);
    };
    if (topology == "grid") {
      add(node + side);
      add(node - side, node >= side);
      add(node + 1, node % side + 1 != side);
      add(node - 1, node % side != 0);
    } else if (topology == "line") {
      add(node - 1, node != 0);
      add(node + 1);
    } else if (topology == "total") {
      for (std::size_t other = 0; other < nodes; ++other) add(other, other != node);
    } else {
      // The levels of a tree fill from left to right, as in a heap.
      const std::size_t children = topology == "tree4" ? 4 : topology == "tree3" ? 3 : 2;
      add((node - 1) / children, node != 0);
      for (std::size_t child = 1; child <= children; ++child) add(node * children + child);
    }
  }
  return out;
}

}  // namespace rejoin::sim::real::maelstrom
