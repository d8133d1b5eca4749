// Takes nodes of an external system out of the cluster, as an operator would.
//
// Invariants:
// 1. The order is repeated until it succeeds, and again if the node restarts before it has left.
// 2. A node that does not exit by itself is stopped gracefully.
// 3. No time limit runs while a fault is in force, because a drain may need every peer.
#pragma once

#include "sim/faults/fault.hpp"

namespace rejoin::sim::faults::leave {

// The hosts must be up, and the site must have its schedule.
[[nodiscard]] Injection leave_external(FaultSite& site, const std::vector<Address>& hosts);

}  // namespace rejoin::sim::faults::leave
