#include "sim/app/compare/identity.hpp"

#include <string>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "sim/os/file.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/scenario/migrate/migrate.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::app::compare_command {

namespace {

Fingerprints fingerprints_of(const std::vector<sim::Tree>& trees,
                             const std::vector<sim::Override>& overrides) {
  std::string whole;
  std::string settings;
  for (sim::Tree tree : trees) {
    whole += sim::print_yaml(tree);
    for (const char* key : {"about", "thresholds", "goal"}) tree.erase(key);  // not of runs
    settings += sim::print_yaml(tree);
  }
  // Settings of mechanisms count, although not every strategy has them.
  std::string mechanisms;
  for (const sim::Override& each : overrides) {
    if (normal_name(each.path).starts_with("sync."))
      mechanisms += each.path + "=" + each.value + "\n";
  }
  return {.whole = to_hex(hash128(as_bytes(whole + mechanisms))),
          .settings = to_hex(hash128(as_bytes(settings + mechanisms)))};
}

// Older versions ignored names that start with `x-`. Returns whether there were any.
bool drop_x_names(sim::Tree& tree) {
  bool has_any =
      algo::erase_if(tree.entries, [](auto& entry) { return sim::is_ignored(entry.key); }) != 0;
  for (sim::Entry& entry : tree.entries) {
    if (entry.key != "input") has_any |= drop_x_names(entry.value);
  }
  for (sim::Tree& item : tree.items) has_any |= drop_x_names(item);
  return has_any;
}

}  // namespace

ScenarioIdentity identity_of(const Job& job, const std::vector<sim::Scenario>& incidents,
                             const std::vector<sim::Override>& overrides) {
  sim::Tree file = sim::hashed_form(sim::in_order(job.scenario.tree()));
  const bool is_whole_file = incidents.empty() || job.scenario.has("incidents");
  std::vector<sim::Tree> trees;
  if (is_whole_file) trees.push_back(file);
  for (const sim::Scenario& each : incidents)
    trees.push_back(sim::hashed_form(sim::in_order(each.tree())));

  ScenarioIdentity out;
  out.current = fingerprints_of(trees, overrides);
  const bool has_x_names = drop_x_names(file);
  out.older = fingerprints_of({file}, overrides);
  out.is_older_complete = !has_x_names && (is_whole_file || incidents.size() == 1);
  out.is_shipped =
      sim::is_builtin(job.file) ||
      algo::count(sim::builtin_files(), os::read_or_empty(job.file), &sim::BuiltinFile::text) != 0;
  out.uses_preset = sim::has_preset_values(job.scenario.tree());
  return out;
}

}  // namespace rejoin::app::compare_command
