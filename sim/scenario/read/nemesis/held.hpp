// The nodes that a scenario's own steps keep out of action, which a bounded nemesis has to count.
#pragma once

#include <cstdint>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

// Whom a fault of the timeline itself holds out of action, as far as its times can be known.
struct Held {
  MonotonicTime from{};
  MonotonicTime until = kForever;
  TreeSet<NodeId> nodes{};
  std::uint32_t roving = 0;
  std::string untimed{};  // the label of its step, if that ends, but at an unknown time
};

[[nodiscard]] std::vector<Held> held_by_timeline(const Schedule& schedule,
                                                 const Vocabulary& vocabulary);

}  // namespace rejoin::sim
