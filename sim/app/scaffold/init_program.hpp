// `rejoin init --program "./server --port 8080"`: the first scenario for a program at hand.
#pragma once

#include <string>

#include "sim/app/cli/commands.hpp"
#include "sim/app/scaffold/program_scenario.hpp"

namespace rejoin::app {

// `folder`: where scenario.yaml goes; empty: the current one.
[[nodiscard]] ExitStatus init_program(const std::string& program, const std::string& folder,
                                      PromisedConsistency consistency,
                                      const std::vector<sim::Override>& overrides);

}  // namespace rejoin::app
