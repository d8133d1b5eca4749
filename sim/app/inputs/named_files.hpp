// Finds the user's code: the existing files that a command line or a scenario names.
//
// Commands are not interpreted. Any word that is the path of a file counts.
#pragma once

#include <string>

#include "model/tree_map.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::app {

// For a shell command that runs in the working directory.
[[nodiscard]] TreeSet<std::string> files_named_by(const std::string& command);
// Handlers, libraries, programs, checkers, scripts and configuration files. It reads the file as
// written, so it covers every alternative of a pick, and every incident and candidate.
[[nodiscard]] TreeSet<std::string> files_named_by(const sim::Scenario& scenario);

}  // namespace rejoin::app
