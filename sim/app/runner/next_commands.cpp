#include "sim/app/runner/next_commands.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app {
namespace {

// A preset says more than its mechanisms: without it, other things change, too.
bool names_preset(const std::optional<std::string>& sync) {
  return sync && algo::any_of(vocabulary().presets,
                              [&](auto& each) { return same_name(*sync, each.name); });
}

}  // namespace

reports::TextOptions run_text_options(const Selection& selection,
                                      const std::vector<RunRecord>& trials,
                                      const Schedule& schedule) {
  reports::TextOptions out;
  out.colour = wants_colour();
  out.width = report_width();
  if (selection.sync) out.sync_flag = " --sync " + shell_word(*selection.sync);
  if (selection.system) out.flags = " --system " + shell_word(*selection.system);
  // The report of trials names the seed of one of them itself.
  if (selection.seed && trials.size() == 1) {
    out.flags += " --seed " + std::to_string(*selection.seed);
  }
  out.flags += join(selection.overrides, "", set_flag) + selection.maelstrom_flags;
  if (!selection.expectations) out.flags += " --no-expect";
  out.expectations = selection.expectations;
  // A command is suggested only if it can be loaded.
  Selection changed = selection;
  changed.files = {trials.front().file};
  changed.sync = "none";
  out.none_runs = !schedule.node.sync.mechanisms.empty() && !names_preset(selection.sync) &&
                  is_loadable(changed);
  return out;
}

}  // namespace rejoin::app
