// `rejoin man`: manual pages.
#include "sim/app/cli/args.hpp"
#include "sim/app/cli/completion.hpp"
#include "sim/app/help/help.hpp"

namespace rejoin::app::man_command {
namespace {

Flags declare_flags() {
  return {Flag{"COMMAND", "", "The command to describe"}.completed_by(complete_commands)};
}

Action read_flags(Args& args) {
  const std::string name = args.text("COMMAND");
  if (name.empty()) return printing(program_manual());
  for (const CommandSpec& command : listed_commands()) {
    if (command.name == name) return printing(command_manual(command));
  }
  args.report(no_such_command(name));
  return {};
}

const bool kRegistered = Commands::add(
    {.name = "man",
     .order = 160,
     .usage = "[COMMAND]",
     .summary = "Print the man page of the program or of one command",
     .details = "`man` can display the page from a pipe, or from a directory of manual pages.",
     .examples = {{"man run | man -l -", "Read the page of `run`."},
                  {"man run > ~/.local/share/man/man1/rejoin-run.1",
                   "Install it for `man rejoin-run`."}},
     .flags = declare_flags,
     .read = read_flags,
     .needs = Part::servers});

}  // namespace
}  // namespace rejoin::app::man_command
