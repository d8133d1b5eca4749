#include "sim/app/cli/shell.hpp"

#include "sim/app/cli/shared_flags.hpp"

namespace rejoin::app {

std::string set_flag(const sim::Override& set) {
  if (set.path == kNodePath) return " --maelstrom " + shell_word(set.value);
  return " --set " + shell_word(set.path + "=" + set.value);
}

std::string flags_of(const Selection& selection) {
  std::string out;
  if (selection.sync) out += " --sync " + shell_word(*selection.sync);
  if (selection.system) out += " --system " + shell_word(*selection.system);
  for (const sim::Override& set : selection.overrides) {
    out += set_flag(set);
  }
  return out.empty() ? out : out.substr(1);
}

}  // namespace rejoin::app
