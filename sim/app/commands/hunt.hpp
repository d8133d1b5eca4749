// How `rejoin-hunt`, the program with planted bugs, hands them to the commands.
#pragma once

#include <string_view>

#include "sim/explore/trial.hpp"

namespace rejoin::app {

// Plants a bug in this process, or, with an empty name, none.
using Planter = bool (*)(std::string_view name);
void set_planter(Planter plant);
// Says that a bug stays planted for the whole command.
void set_planted();
// For workers that run without that bug: a shrunk failure must pass there. Empty if none is
// planted.
[[nodiscard]] sim::Work sound_work(const sim::RunOptions& run);

}  // namespace rejoin::app
