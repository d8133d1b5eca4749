// The fingerprints by which a baseline recognizes the scenario that it was saved for.
#pragma once

#include <vector>

#include "sim/app/cli/load.hpp"
#include "sim/app/outputs/baselines.hpp"

namespace rejoin::app::compare_command {

// `job` is the scenario without the strategies and the varied values. If a --set needs a step of
// the incidents, it is in the first incident. `incidents` has the same scenario in each incident.
[[nodiscard]] ScenarioIdentity identity_of(const Job& job,
                                           const std::vector<sim::Scenario>& incidents,
                                           const std::vector<sim::Override>& overrides);

}  // namespace rejoin::app::compare_command
