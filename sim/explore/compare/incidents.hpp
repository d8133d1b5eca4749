// A comparison runs the `incidents` of a file by varying its field `incident`.
#pragma once

#include "sim/explore/compare/plan.hpp"

namespace rejoin::sim::planning {

// Varies all incidents of the file, unless --set or --vary has chosen some.
void add_incidents(CompareRequest& command, const Frontend& frontend);
// Null if the command does not vary them.
[[nodiscard]] const Vary* incidents_of(const CompareRequest& command);
// For a look at the scenario as a whole: overrides may name a step that only the incidents have.
[[nodiscard]] Selection in_first_incident(Selection selection, const CompareRequest& command);

}  // namespace rejoin::sim::planning
