#include "sim/scenario/read/question/candidates.hpp"

#include <memory>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/scenario/parse/text.hpp"
#include "sim/scenario/read/cluster/system_file.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/question/question.hpp"

namespace rejoin::sim {

namespace {

std::vector<Override> without_builtin_settings(const Tree& file) {
  std::vector<Override> out;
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

std::vector<Override> without_system(const Tree& file) {
  std::vector<Override> out;
  const Tree* const cluster = file.find("cluster");
  for (const std::string key : {"system", "setup"}) {
    if (cluster != nullptr && cluster->find(key) != nullptr)
      out.push_back({"cluster." + key, std::string(kUnset)});
  }
  return out;
}

}  // namespace

bool has_setting(const ComparisonQuestion::Candidate& candidate, std::string_view path) {
  return algo::any_of(candidate.overrides,
                      [path](const Override& each) { return same_name(each.path, path); });
}

std::string system_file_of(const ComparisonQuestion::Candidate& candidate) {
  for (const Override& each : candidate.overrides) {
    if (same_name(each.path, "cluster.system") && is_system_file(each.value)) return each.value;
  }
  return {};
}

std::vector<bool> separate_settings(const Tree& file,
                                    std::vector<ComparisonQuestion::Candidate>& candidates) {
  const std::vector<Override> for_builtin = without_system(file);
  const std::vector<Override> for_systems = without_builtin_settings(file);
  const auto is_external = [&](const ComparisonQuestion::Candidate& each) {
    return has_setting(each, "cluster.system") ||
           (!for_builtin.empty() && !has_setting(each, "sync") && !has_setting(each, "replicate"));
  };
  if (algo::all_of(candidates, is_external) || algo::none_of(candidates, is_external)) return {};
  std::vector<bool> out;
  for (ComparisonQuestion::Candidate& each : candidates) {
    out.push_back(is_external(each));
    // A system file drops the settings of the built-in node by itself.
    if (!system_file_of(each).empty()) continue;
    const std::vector<Override>& first = is_external(each) ? for_systems : for_builtin;
    each.overrides.insert(each.overrides.begin(), first.begin(), first.end());
  }
  return out;
}

std::vector<Override> apply_candidate(Tree& file, const std::vector<Override>& overrides,
                                      const Vocabulary& vocabulary, Problems& problems) {
  const Override* choice = nullptr;
  for (const Override& each : overrides) {
    if (same_name(each.path, kCandidatePath)) choice = &each;
  }
  if (choice == nullptr) return overrides;
  std::vector<Override> others;
  for (const Override& each : overrides) {
    if (same_name(each.path.substr(0, each.path.find('.')), "candidates")) {
      apply_override(file, each, vocabulary, problems);
    } else if (!same_name(each.path, kCandidatePath)) {
      others.push_back(each);
    }
  }
  ReadContext in{file, vocabulary, problems};
  auto candidates = read_question(in).candidates;
  separate_settings(file, candidates);
  const auto* const chosen = find_named(candidates, choice->value);
  if (chosen == nullptr) {
    const Mark flag{std::make_shared<const Source>(Source{"--set candidate=" + choice->value, {}})};
    problems.add(flag, "there is no candidate `" + choice->value + "`",
                 candidates.empty() ? "the scenario has no `candidates`"
                                    : known_hint(choice->value, names_of(candidates)));
    return others;
  }
  file.erase("candidates");
  others.insert(others.begin(), chosen->overrides.begin(), chosen->overrides.end());
  return others;
}

}  // namespace rejoin::sim
