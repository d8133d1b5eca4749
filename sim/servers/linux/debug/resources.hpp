// Counts the descriptors and threads of all processes of a machine.
#pragma once

#include "model/resource_counts.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

// Adds to `counts`. The programs notice nothing.
void count_resources(const Linux& os, ResourceCounts& counts);

}  // namespace rejoin::sim::real
