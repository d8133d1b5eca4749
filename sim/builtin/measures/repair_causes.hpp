// Collects the facts that explain why the repairs of a run left copies behind.
#pragma once

#include <cstdint>
#include <string>

#include "model/facts.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

struct RepairCauses {
  void absorb(const FactSource& source, const Fact& fact);

  std::int64_t dropped_hints = 0;
  bool has_collected_tombstones = false;
  TreeMap<std::string, std::string> halted;  // as in CostDetails
};

}  // namespace rejoin::sim
