// Runs one seed of a hazard, and says what harm it did.
//
// Invariant: `rejoin run --set hazard=NAME` repeats the run exactly, so the goal does not extend
// it.
#pragma once

#include <cstdint>
#include <string>

#include "sim/explore/compare/caveats/hazards.hpp"
#include "sim/explore/compare/compare.hpp"

namespace rejoin::sim {

// `variant` is the name of the hazard, and may end with the suffix of a remedy (remedies.hpp). If
// the hazard does not fit, the run is skipped and says why.
[[nodiscard]] ComparedRun hazard_run(const Scenario& scenario, const std::string& variant,
                                     std::uint64_t seed, Dispatch* dispatch);
[[nodiscard]] ComparedRun skipped_run(std::string why);

[[nodiscard]] HazardResult result_of(const Hazard& hazard, const ComparedRun& run,
                                     std::uint64_t seed);

}  // namespace rejoin::sim
