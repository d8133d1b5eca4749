// How `rejoin-hunt`, the program with planted bugs, hands them to the commands.
#pragma once

#include <string_view>

namespace rejoin::app {

struct Planter {
  // Plants a bug in this process, or, with an empty name, none. It is null in other programs.
  bool (*plant)(std::string_view name) = nullptr;
  bool is_planted = false;  // A bug stays planted for the whole command.
};
inline constinit Planter planter{};

}  // namespace rejoin::app
