// `rejoin init --strategy`: a sync strategy with a deliberate bug, from templates/strategy.
#pragma once

#include <string>

#include "sim/init/command.hpp"

namespace rejoin::app {

// Empty if there is no starter in that language.
[[nodiscard]] StarterFiles strategy_files(const Language& language);
void print_strategy_next(const Language& language, const std::string& folder);

}  // namespace rejoin::app
