// --help and manual pages, both made from the registered commands.
#pragma once

#include <string>

#include "sim/app/cli/command_spec.hpp"

namespace rejoin::app {

inline constexpr std::string_view kProgramSummary =
    "rejoin runs a simulated cluster through failures, and checks what clients see";

[[nodiscard]] std::string program_help();
[[nodiscard]] std::string command_help(const CommandSpec& command);

// In the format of man(7): rejoin(1), and the page of a command, such as rejoin-run(1).
[[nodiscard]] std::string program_manual();
[[nodiscard]] std::string command_manual(const CommandSpec& command);

}  // namespace rejoin::app
