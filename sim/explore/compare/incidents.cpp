#include "sim/explore/compare/incidents.hpp"

#include <algorithm>

#include "sim/app/cli/load.hpp"

namespace rejoin::app::compare_command {

const Vary* incidents_of(const CompareCommand& command) {
  const auto found = std::ranges::find_if(
      command.vary, [](const Vary& each) { return same_name(each.path, kIncidentPath); });
  return found == command.vary.end() ? nullptr : &*found;
}

void add_incidents(CompareCommand& command) {
  if (incidents_of(command) != nullptr) return;
  Selection selection = command.selection;
  auto jobs = load_open(selection);
  if (!jobs) {
    std::erase_if(selection.overrides, [](const sim::Override& each) {
      return !normal_name(each.path).starts_with(kIncidentPath);
    });
    jobs = load_open(selection);
  }
  // The caller reports the errors of the file.
  const Words names = jobs ? jobs->front().scenario.question().incidents : Words{};
  if (!names.empty())
    command.vary.push_back({.path = kIncidentPath, .values = names, .is_from_file = true});
}

Selection in_first_incident(Selection selection, const CompareCommand& command) {
  if (const Vary* const incidents = incidents_of(command))
    selection.overrides.push_back({kIncidentPath, incidents->values.front()});
  return selection;
}

}  // namespace rejoin::app::compare_command
