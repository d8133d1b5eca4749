// Says in words what the candidates and the incidents of a comparison are, for its page.
#pragma once

#include "sim/explore/compare/plan.hpp"

namespace rejoin::sim::planning {

// Fills in `strategy_words` and `incident_words` of the plan's record, from its scenarios.
void add_glossary(Plan& plan);

}  // namespace rejoin::sim::planning
