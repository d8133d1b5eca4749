// The control run, which shows what a probe costs if the scenario has its load but no faults.
#pragma once

#include "sim/run/run.hpp"

namespace rejoin::sim {

// It may be called while the run with `options` still exists, but not during one of its events.
void probe_without_faults(const Schedule& schedule, const RunOptions& options,
                          const ProbeWitness& witness);

}  // namespace rejoin::sim
