// Asks whether a node holds something both in memory and on its disk.
#pragma once

#include <cstddef>

#include "sim/invariants/world/shadow.hpp"

namespace rejoin::sim {

// `record` is the node's current one. While it waits for a sync, the disk has the one before it.
template <class Predicate>
[[nodiscard]] bool holds_durably(const ShadowNode& node, const ShadowRecord& record,
                                 Predicate is_wanted) {
  if (!is_wanted(record)) return false;
  if (record.seq <= node.durable_seq) return true;
  for (std::size_t i = node.changes.size() - node.volatile_changes; i < node.changes.size(); ++i) {
    const ShadowNode::Change& change = node.changes[i];
    const auto& current = change.place.record();
    if (current && &*current == &record) return change.before && is_wanted(*change.before);
  }
  return false;
}

}  // namespace rejoin::sim
