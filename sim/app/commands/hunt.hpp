// How `rejoin-hunt`, the program with planted bugs, hands them to the commands.
#pragma once

#include <string_view>

namespace rejoin::app {

// Plants a bug in this process, or, with an empty name, none.
using Planter = bool (*)(std::string_view name);
void set_planter(Planter plant);
// Says that a bug stays planted for the whole command.
void set_planted();

}  // namespace rejoin::app
