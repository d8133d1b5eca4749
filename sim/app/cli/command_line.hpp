// Turns a command line into an Action. Only command_line.cpp includes CLI11.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "sim/app/cli/command_spec.hpp"

namespace rejoin::app {

// `words` without the program's name. The error is text for standard error.
[[nodiscard]] tl::expected<Action, std::string> parse_command_line(const Words& words);

}  // namespace rejoin::app
