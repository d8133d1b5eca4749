// What placements know about the machines. Every node is configured with the same layout.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "model/ids.hpp"
#include "model/shared.hpp"

namespace rejoin {

struct Layout {
  struct Machine {
    std::uint32_t capacity = 1;  // relative to the others
    // Its region, zone and rack, in the order of TopologyOptions::Kind. Equal numbers fail
    // together.
    std::array<std::uint32_t, 3> domains{};
    bool is_preferred = false;  // as a primary
    [[nodiscard]] std::uint32_t region() const { return domains[0]; }
    [[nodiscard]] std::uint32_t zone() const { return domains[1]; }
    friend bool operator==(const Machine&, const Machine&) = default;
  };

  std::uint64_t seed = 0;                   // for placements that choose at random
  Shared<std::vector<Machine>> machines{};  // from node-1 on; all further ones are alike

  [[nodiscard]] Machine of(NodeId node) const {
    return node.value - 1 < machines.size() ? (*machines)[node.value - 1] : Machine{};
  }
  friend bool operator==(const Layout&, const Layout&) = default;
};

}  // namespace rejoin
