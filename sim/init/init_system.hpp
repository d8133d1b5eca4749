// `rejoin init --system NAME`: copies one of the example clusters of scenarios/real.
#pragma once

#include <string>
#include <vector>

#include "sim/init/command.hpp"

namespace rejoin::app {

[[nodiscard]] std::vector<std::string> example_system_names();
// The files of that example, by their paths in the new directory.
[[nodiscard]] StarterFiles example_system_files(const std::string& name);
void print_example_next(const std::string& name, const std::string& folder);

}  // namespace rejoin::app
