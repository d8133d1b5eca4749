// The pairs of `write` and `read` that are worth a trial.
#pragma once

#include <string>
#include <vector>

#include "sim/init/program_paths.hpp"
#include "sim/init/requests/port_survey.hpp"

namespace rejoin::app {

struct Candidate {
  std::string write{};
  std::string read{};
  std::vector<std::string> removes{};  // that a description or an example has
  bool is_guess = false;               // Nothing says that it should work.
};

// The most likely first: those of --set, or else of `examples`, or else those that the ports have
// described and then the usual ones.
[[nodiscard]] std::vector<Candidate> candidates_for(const TrialRuns& trials, const PortLooks& ports,
                                                    const RequestChoices& examples,
                                                    const ProgramPaths& paths);

}  // namespace rejoin::app
