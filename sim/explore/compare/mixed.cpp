#include "sim/explore/compare/mixed.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "reports/shell_word.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/question/candidates.hpp"

namespace rejoin::sim::planning {

namespace {

using Candidate = ComparisonQuestion::Candidate;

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

void add_variants(CompareRequest& command, const Frontend& frontend) {
  std::vector<Candidate> given = command.candidates;
  for (const std::string& name : command.flag == "--system" ? command.strategies : Words{})
    given.push_back({.name = name, .overrides = {{"cluster.system", name}}, .where = {}});
  const bool has_several = algo::count_if(given, [](const Candidate& each) {
                             return !system_file_of(each).empty();
                           }) > 1;
  std::vector<Candidate> all;
  bool has_variants = false;
  for (const Candidate& each : given) {
    const std::string file = system_file_of(each);
    std::vector<Candidate> variants;
    // The caller reports the errors of the file.
    if (!file.empty()) {
      auto loaded = frontend.load({.files = {file}, .is_compared = true});
      // A file that only describes a system needs no timeline.
      if (!loaded)
        loaded = frontend.load(
            {.files = {file}, .overrides = {{"timeline", "[]"}}, .is_compared = true});
      if (loaded) variants = loaded->scenario.question().candidates;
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
  if (algo::all_of(command.candidates, &std::string::empty, system_file_of)) return;
  for (Candidate& each : command.candidates) {
    const auto sketch = algo::find(of_file, each.name, &Candidate::name);
    if (sketch != of_file.end() && has_setting(each, "sync")) each.overrides = sketch->overrides;
  }
}

bool applies_to(const CompareRequest& command, std::size_t candidate, const std::string& path) {
  if (command.is_external.empty()) return true;
  const Words keys = split_at(normal_name(path) + ".-", ".");
  if (!command.is_external[candidate]) return keys[0] != "cluster" || keys[1] != "system";
  return !is_of_builtin_node("", current_name("", keys[0])) &&
         !is_of_builtin_node(keys[0], current_name(keys[0], keys[1]));
}

}  // namespace rejoin::sim::planning
