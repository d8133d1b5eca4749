// The short search of an external system: the beginning of `rejoin fuzz` on the system's own file,
// with the settings of one candidate.
//
// Its parts are hazards. `search` runs the first seeds, and `checkup/NAME` runs an incident of the
// checkup. A system without a test of its own gets a default set of tolerated faults.
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "sim/explore/compare/caveats/hazards.hpp"

namespace rejoin::sim {

[[nodiscard]] bool is_part_of_search(std::string_view hazard);
// The seeds, and then the incidents that the system claims to tolerate.
[[nodiscard]] std::vector<Hazard> parts_of_search(const Scenario& scenario);
[[nodiscard]] tl::expected<Scenario, Diagnostics> with_part_of_search(const Scenario& scenario,
                                                                      const std::string& name);

// These fit a test to an external system: the value of `check`, the time to recover, and the time
// by which its cluster has formed.
[[nodiscard]] std::string checks_for(const Schedule& schedule);
[[nodiscard]] Duration settle_for(const Schedule& schedule);
[[nodiscard]] Duration start_for(const Scenario& scenario);

}  // namespace rejoin::sim
