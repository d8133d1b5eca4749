// Rejects the uses and parameters of `resources-are-bounded` that could have no effect.
#pragma once

#include <vector>

#include "sim/system/system.hpp"

namespace rejoin::sim {

// The parameters in the schedule must be complete.
[[nodiscard]] std::vector<Complaint> resource_limit_problems(const Schedule& schedule,
                                                             const System& system);

}  // namespace rejoin::sim
