#include "sim/explore/compare/mixed.hpp"

#include <algorithm>

#include "model/text/listing.hpp"
#include "model/text/strings.hpp"
#include "reports/shell_word.hpp"
#include "sim/scenario/deployment/system_file.hpp"
#include "sim/scenario/format/fields.hpp"
#include "sim/scenario/presets.hpp"
#include "sim/scenario/yaml/merge.hpp"

namespace rejoin::sim::planning {

namespace {

using Candidate = ComparisonQuestion::Candidate;
using Overrides = std::vector<Override>;

bool sets(const Candidate& candidate, std::string_view path) {
  return std::ranges::any_of(candidate.overrides,
                             [path](const Override& each) { return same_name(each.path, path); });
}

Overrides without_builtin_settings(const Tree& file) {
  Overrides out;
  // The values of a preset go with `sync`.
  const auto remove = [&out](const std::string& path, const Tree& value) {
    if (value.mark.source == nullptr || !value.mark.source->file.starts_with(kPresetSource))
      out.push_back({path, std::string(kUnset)});
  };
  for (const Entry& entry : file.entries) {
    if (same_name(entry.key, "sync")) {
      out.push_back({"sync", "none"});
    } else if (is_of_builtin_node("", entry.key)) {
      remove(entry.key, entry.value);
    } else {
      for (const Entry& part : entry.value.entries) {
        if (is_of_builtin_node(normal_name(entry.key), part.key))
          remove(entry.key + "." + part.key, part.value);
      }
    }
  }
  return out;
}

Overrides without_system(const Tree& file) {
  Overrides out;
  const Tree* const cluster = file.find("cluster");
  for (const std::string key : {"system", "setup"}) {
    if (cluster != nullptr && cluster->find(key) != nullptr)
      out.push_back({"cluster." + key, std::string(kUnset)});
  }
  return out;
}

}  // namespace

void mix_candidates(const Words& strategies, CompareRequest& command) {
  const auto add = [&command](const std::string& path, const std::string& name) {
    Candidate& candidate = command.candidates.emplace_back();
    candidate.name = name;
    candidate.overrides = {{path, name}};
  };
  for (const std::string& name : strategies) add("sync", name);
  for (const std::string& name : command.strategies) add("cluster.system", name);
  command.mixed_flags = " --sync " + reports::shell_word(join(strategies, ",")) + " --system " +
                        reports::shell_word(join(command.strategies, ","));
  command.strategies.insert(command.strategies.begin(), strategies.begin(), strategies.end());
  command.flag = "";
}

std::string system_file_of(const Candidate& candidate) {
  for (const Override& each : candidate.overrides) {
    if (same_name(each.path, "cluster.system") && is_system_file(each.value)) return each.value;
  }
  return {};
}

void add_variants(CompareRequest& command, const Frontend& frontend) {
  std::vector<Candidate> given = command.candidates;
  for (const std::string& name : command.flag == "--system" ? command.strategies : Words{})
    given.push_back({.name = name, .overrides = {{"cluster.system", name}}, .where = {}});
  const bool has_several = std::ranges::count_if(given, [](const Candidate& each) {
                             return !system_file_of(each).empty();
                           }) > 1;
  std::vector<Candidate> all;
  bool has_variants = false;
  for (const Candidate& each : given) {
    const std::string file = system_file_of(each);
    std::vector<Candidate> variants;
    // The caller reports the errors of the file.
    if (!file.empty()) {
      if (const auto loaded = frontend.load({.files = {file}, .is_compared = true}))
        variants = loaded->scenario.question().candidates;
    }
    if (variants.empty()) all.push_back(each);
    for (Candidate& variant : variants) {
      has_variants = true;
      if (has_several) variant.name = file + " (" + variant.name + ")";
      variant.overrides.insert(variant.overrides.begin(), each.overrides.begin(),
                               each.overrides.end());
      all.push_back(std::move(variant));
    }
  }
  if (!has_variants) return;
  if (command.flag == "--system")
    command.mixed_flags = " --system " + reports::shell_word(join(command.strategies, ","));
  command.flag = "";
  command.strategies = names_of(all);
  command.candidates = std::move(all);
}

void use_sketches(const std::vector<Candidate>& of_file, CompareRequest& command) {
  if (std::ranges::all_of(command.candidates, &std::string::empty, system_file_of)) return;
  for (Candidate& each : command.candidates) {
    const auto sketch = std::ranges::find(of_file, each.name, &Candidate::name);
    if (sketch != of_file.end() && sets(each, "sync")) each.overrides = sketch->overrides;
  }
}

bool applies_to(const CompareRequest& command, std::size_t candidate, const std::string& path) {
  if (command.is_external.empty()) return true;
  const Words keys = split_at(normal_name(path) + ".-", ".");
  if (!command.is_external[candidate]) return keys[0] != "cluster" || keys[1] != "system";
  return !is_of_builtin_node("", keys[0]) && !is_of_builtin_node(keys[0], keys[1]);
}

void separate_settings(const Tree& file, CompareRequest& command) {
  const Overrides for_builtin = without_system(file);
  const Overrides for_systems = without_builtin_settings(file);
  const auto is_external = [&](const Candidate& each) {
    return sets(each, "cluster.system") ||
           (!for_builtin.empty() && !sets(each, "sync") && !sets(each, "replicate"));
  };
  if (std::ranges::all_of(command.candidates, is_external) ||
      std::ranges::none_of(command.candidates, is_external))
    return;
  for (Candidate& each : command.candidates) {
    command.is_external.push_back(is_external(each));
    // A system file drops the settings of the built-in node by itself.
    if (!system_file_of(each).empty()) continue;
    const Overrides& first = is_external(each) ? for_systems : for_builtin;
    each.overrides.insert(each.overrides.begin(), first.begin(), first.end());
  }
}

}  // namespace rejoin::sim::planning
