// What each command is for and how it is typed: the one source of `--help`, of manual pages and of
// what shells complete.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

struct CommandHelp {
  struct Example {
    std::string_view words;  // after `rejoin`, as a shell takes them
    std::string_view what;   // comes of it
  };
  struct Exit {
    ExitStatus status;
    std::string_view meaning;
  };
  struct Path {
    std::string_view path;
    std::string_view what;  // is there
  };

  std::string_view name;
  std::string_view takes;  // besides flags
  std::string_view about;
  std::string_view details;  // for its manual page
  std::vector<Example> examples;
  std::vector<Exit> exits = {};  // besides those that all commands have
  std::vector<Path> paths = {};  // that no flag names
};

// In the order in which people meet them.
[[nodiscard]] const std::vector<CommandHelp>& command_help();
// Null when there is none.
[[nodiscard]] const CommandHelp* find_help(std::string_view command);

// A flag or an argument, as the parser declares it.
struct FlagHelp {
  std::vector<std::string> names;  // `-j`, `--jobs`; empty: an argument
  std::string takes;               // `N`, `[FILTER]`; empty: nothing
  std::string about;

  [[nodiscard]] bool is_argument() const { return names.empty(); }
};

// A command with all that can be typed after it.
struct Usage {
  std::string name;  // empty: of the program
  std::string about;
  std::vector<FlagHelp> flags;
};

// `--help` of the whole program, or of one of its commands.
[[nodiscard]] std::string help_text(const Usage& usage);

// `a, b or c`.
[[nodiscard]] std::string one_of(const std::vector<std::string>& names);

}  // namespace rejoin::app
