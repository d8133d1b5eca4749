// Reads a command as people type or paste it into a shell. Variables, `cd` and the usual ways to
// run a server in the background are taken apart; a command that needs more runs as `sh -c`.
#pragma once

#include "sim/init/deployments/service.hpp"
#include "sim/os/dotenv.hpp"

namespace rejoin::app::deployments {

struct ShellContext {
  std::string title;            // for notes, such as `node-2`
  std::string directory = ".";  // of the host, in which the command starts
  TextMap variables{};          // that the node has, and that win over all others
  os::Variables dotenv{};       // referred to, and never copied; they win over this process's
  bool keeps_placeholders = false;
};

// Fills in the name, origin, program, environment and working directory. The error is a clause
// without the title.
[[nodiscard]] tl::expected<Service, std::string> read_shell_line(std::string_view line,
                                                                 const ShellContext& context,
                                                                 Notes& notes);

// The names in `$NAME` and `${NAME...}`, wherever they stand, but not in `$$NAME`.
[[nodiscard]] Words mentioned_variables(std::string_view text);

}  // namespace rejoin::app::deployments
