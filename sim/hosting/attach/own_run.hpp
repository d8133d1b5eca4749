// One run of a registered system (model/system.hpp).
#pragma once

#include <memory>

#include "sim/os/programs/known_spins.hpp"
#include "sim/system/running_system.hpp"

namespace rejoin::sim {

// The system must be registered, and `spins` must outlive the result.
[[nodiscard]] std::unique_ptr<RunningSystem> run_own_system(const RunPorts& run, KnownSpins& spins);

}  // namespace rejoin::sim
