// A digest of the records that the facts say a node holds.
#pragma once

#include <cstdint>

#include "sim/invariants/world/shadow.hpp"

namespace rejoin::sim {

// The sum of fact::content_hash. Preloaded records are left out, because most have no shadow.
[[nodiscard]] inline std::uint64_t contents_of(const ShadowNode& node, PartitionId partition) {
  const auto* const places = node.records.find(partition.value);
  if (places == nullptr) return 0;
  std::uint64_t sum = 0;
  for (const ShadowNode::Place& place : *places) {
    const std::optional<ShadowRecord>& record = place.record();
    if (record && !record->erased && !record->origin.client.is_none())
      sum += fact::content_hash(place.of->key, record->origin);
  }
  return sum;
}

}  // namespace rejoin::sim
