// The default window of a nemesis, which has to meet the workload.
#pragma once

#include "sim/scenario/nemesis/nemesis.hpp"

namespace rejoin::sim {

// If no fault could begin while a workload runs, moves the window to the span of the workloads. A
// shorter window also gets proportionally shorter default gaps between faults. Does nothing if a
// workload waits for an event whose time cannot be estimated.
void fit_window_to_workload(Nemesis& nemesis, const Schedule& schedule);

}  // namespace rejoin::sim
