#include "sim/explore/compare/incidents.hpp"

#include "model/algo.hpp"

namespace rejoin::sim::planning {

const Vary* incidents_of(const CompareRequest& command) {
  const auto found = algo::find_if(
      command.vary, [](const Vary& each) { return same_name(each.path, kIncidentPath); });
  return found == command.vary.end() ? nullptr : &*found;
}

void add_incidents(CompareRequest& command, const Frontend& frontend) {
  if (incidents_of(command) != nullptr) return;
  Selection selection = command.selection;
  auto loaded = frontend.load(selection);
  if (!loaded) {
    algo::erase_if(selection.overrides, [](const Override& each) {
      return !normal_name(each.path).starts_with(kIncidentPath);
    });
    loaded = frontend.load(selection);
  }
  // The caller reports the errors of the file.
  const Words names = loaded ? loaded->scenario.question().incidents : Words{};
  if (!names.empty())
    command.vary.push_back({.path = kIncidentPath, .values = names, .is_from_file = true});
}

Selection in_first_incident(Selection selection, const CompareRequest& command) {
  if (const Vary* const incidents = incidents_of(command))
    selection.overrides.push_back({kIncidentPath, incidents->values.front()});
  return selection;
}

}  // namespace rejoin::sim::planning
