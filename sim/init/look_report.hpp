// What `rejoin init` prints about the servers that it has tried.
#pragma once

#include <string>
#include <vector>

#include "sim/init/program_scenario.hpp"

namespace rejoin::app {

struct LookReport {
  const TrialRuns& trials;
  const ProgramLook& look;
  const ProgramScenario& scenario;
  PromisedConsistency consistency{};
  std::vector<std::string> notes{};  // sentences
  std::string file{};                // to which the scenario has been written
};

void print_look(const LookReport& report);

}  // namespace rejoin::app
