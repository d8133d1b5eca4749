#include "sim/explore/compare/glossary.hpp"

#include <string>
#include <variant>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/preset.hpp"
#include "sim/faults/fault.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim::planning {

namespace glossary {
namespace {

std::vector<std::string> strategy_words(const Schedule& schedule) {
  if (!capabilities_of(schedule).has_node_options) return {system_of(schedule)->title()};
  std::vector<std::string> out;
  for (const SyncOptions::Mechanism& each : schedule.node.sync.mechanisms) {
    if (const MechanismSpec* const spec = Mechanisms::find(each.name))
      out.push_back(each.name + ": " + std::string(spec->help));
  }
  return out;
}

// Returns nothing for a step that only waits.
std::string step_words(const Step& step) {
  if (const auto* const inject = std::get_if<action::Inject>(&step.action)) {
    return describe_fault(*Faults::find(inject->fault), inject->params) +
           (inject->lasts ? " for " + to_rounded_text(*inject->lasts) : "");
  }
  if (const auto* const operate = std::get_if<action::Operate>(&step.action)) {
    return std::string(to_name(operate->kind)) + " " + name_ranges(operate->keys, 2) +
           (operate->via.is_none() ? "" : " via " + to_name(operate->via));
  }
  if (const auto* const end = std::get_if<action::End>(&step.action)) return end->label + " ends";
  return std::holds_alternative<action::Workload>(step.action) ? "clients run a workload" : "";
}

}  // namespace
}  // namespace glossary

void add_glossary(Plan& plan) {
  ComparisonRecord& record = plan.record;
  if (!record.goal.is_asked) return;
  for (const std::vector<Scenario>& cells : plan.scenarios) {
    const auto schedule = cells.front().materialise(record.first_seed);
    std::vector<std::string>& words = record.strategy_words.emplace_back();
    // A preset describes itself better than its mechanisms do.
    const PresetSpec* const preset = Presets::find(sync_with_presets(cells.front().tree()));
    if (preset != nullptr) words.emplace_back(preset->help);
    if (preset == nullptr && schedule) words = glossary::strategy_words(*schedule);
  }
  const auto varied = algo::find_if(
      record.vary, [](const VariedPath& each) { return same_name(each.path, kIncidentPath); });
  for (std::size_t cell = 0; varied != record.vary.end() && cell < record.cells(); ++cell) {
    const std::string name =
        record.values_of(cell)[static_cast<std::size_t>(varied - record.vary.begin())];
    if (record.incident_words.contains(name)) continue;
    const auto schedule = plan.scenarios.front()[cell].materialise(record.first_seed);
    if (!schedule) continue;
    std::vector<std::string>& steps = record.incident_words[name];
    steps = texts_of(schedule->timeline, glossary::step_words);
    std::erase(steps, "");
  }
}

}  // namespace rejoin::sim::planning
