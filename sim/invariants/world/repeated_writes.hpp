// The writes that a primary has appended after they were acknowledged. That happens when a failover
// loses a write, and a delayed try of it then reaches the new primary.
#pragma once

#include "model/tree_map.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

class RepeatedWrites {
 public:
  // Returns whether the fact is a RecordWritten. It needs all of those.
  bool note(NodeId node, const Fact& what, const World& world) {
    const auto* const written = std::get_if<fact::RecordWritten>(&what);
    if (written != nullptr && written->cause == fact::WriteCause::foreground &&
        node == world.primary_of(written->partition)) {
      const Operation* const write = world.find_write(written->origin);
      if (write != nullptr && write->returned) repeated_.insert(write->id);
    }
    return written != nullptr;
  }

  [[nodiscard]] bool contains(RequestId write) const { return repeated_.contains(write); }

 private:
  TreeSet<RequestId> repeated_;
};

}  // namespace rejoin::sim
