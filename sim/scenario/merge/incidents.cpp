#include "sim/scenario/merge/incidents.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/path.hpp"
#include "sim/scenario/parse/text.hpp"
#include "sim/scenario/parse/yaml.hpp"

namespace rejoin::sim {

namespace {

void check_incident(const Entry& incident, const std::vector<std::string>& known,
                    Problems& problems) {
  if (!is_label(incident.key)) {
    problems.add(incident.mark,
                 "the name of an incident must consist of letters, digits and `-`, not `" +
                     incident.key + "`");
  }
  if (incident.value.text == "false") {
    problems.add(incident.mark, "there is no incident `" + incident.key + "` to remove",
                 known_hint(incident.key, known));
  } else if (!incident.value.is_map()) {
    problems.add(
        incident.value.mark,
        "the incident `" + incident.key + "` must be a map, not " + found(incident.value),
        incident.value.is_list()
            ? "put its steps under `timeline:`"
            : "`{}` stands for the scenario as it is, and `false` removes an inherited incident");
  }
  for (const Entry& setting : incident.value.entries) {
    for (const char* const key :
         {"format", "extends", "name", "seed", "trials", "sync", "goal", "candidates", "conditions",
          "thresholds", "incidents", "incident"}) {
      if (same_name(setting.key, key))
        problems.add(setting.mark, "an incident cannot set `" + setting.key + "`",
                     "set it at the top level, for all incidents");
    }
  }
}

std::vector<std::string> incident_names(const Tree* incidents, Problems& problems) {
  std::vector<std::string> names;
  if (incidents == nullptr) return names;
  for (const Entry& each : incidents->entries) {
    if (each.value.is_map()) names.push_back(each.key);
  }
  for (const Entry& each : incidents->entries) check_incident(each, names, problems);
  const auto& all = incidents->entries;
  const auto other = std::ranges::find_if_not(all, is_of_checkup);
  if (other != all.end() && other->value.is_map() && algo::any_of(all, is_of_checkup)) {
    problems.add(other->mark,
                 "the incident `" + other->key + "` is not part of the checkup, but others are",
                 "add `checkup: true` to it, or move it to a file without a checkup");
  }
  if (all.empty()) {
    problems.add(incidents->mark,
                 "`incidents` takes a map with at least one name, not " + found(*incidents),
                 "as in `incidents: { wipe: { timeline: [...] } }`, or `incidents: standard`");
  }
  return names;
}

// The files are numbered to give them an order.
const std::vector<Entry>& standard_incidents() {
  static const std::vector<Entry> all = [] {
    std::vector<Entry> out;
    for (const BuiltinFile& file : builtin_files()) {
      if (!file.name.starts_with("servers/incidents/")) continue;
      Problems none;
      Tree tree = parse_yaml(full_name(file), std::string(file.text), none).value_or(Tree());
      tree.erase("format");
      const std::string stem = path_stem(std::string(file.name));
      out.push_back({stem.substr(stem.find('-') + 1), tree.mark, tree});
    }
    return out;
  }();
  return all;
}

// The one node through which all the operations of the timeline go, such as a primary. Otherwise
// it returns nothing.
std::optional<Tree> only_via(const Tree& timeline) {
  std::optional<Tree> out;
  for (const Tree& step : timeline.items) {
    for (const Entry& each : step.entries) {
      if (!same_name(each.key, "workload") && find_named(kOperationKeys, each.key) == nullptr)
        continue;
      const Tree* const via = each.value.find("via");
      if (each.value.find("direct") != nullptr) continue;
      if (via == nullptr || !via->is_scalar() || (out && out->text != via->text))
        return std::nullopt;
      out = *via;
    }
  }
  return out;
}

// The story of a checkup takes the place of the file's timeline, and of its expected outcome.
void make_way_for_story(Tree& file, Tree& checkup) {
  if (checkup.text == "true") checkup = make_map({}, checkup.mark);
  const Tree* const timeline = file.find("timeline");
  const std::optional<Tree> via = timeline == nullptr ? std::nullopt : only_via(*timeline);
  if (via && checkup.is_map() && checkup.find("via") == nullptr) checkup.set("via", *via);
  for (const char* const key : {"timeline", "about", "measure", "published"}) file.erase(key);
  if (Tree* const expect = file.find("expect")) {
    expect->erase("violates");
    expect->erase("metrics");
  }
}

}  // namespace

bool is_of_checkup(const Entry& incident) {
  return incident.value.find("checkup") != nullptr;
}

void write_out_standard_incidents(Tree& file, const Vocabulary& vocabulary, Problems& problems,
                                  const Tree* inherited) {
  Tree* const incidents = file.find("incidents");
  if (incidents == nullptr) return;
  const Tree* const flag = incidents->find("standard");
  if (incidents->text != "standard" && (flag == nullptr || flag->text != "true")) return;
  Tree own = make_map(incidents->entries, incidents->mark);
  own.erase("standard");
  const Mark mark = incidents->mark;
  const Tree merged = merge(make_map("incidents", mark, make_map(standard_incidents(), mark)),
                            make_map("incidents", mark, own), vocabulary, problems);
  *incidents = *merged.find("incidents");
  for (const Entry& each : own.entries) {
    if (each.value.text == "false" && inherited != nullptr && inherited->find(each.key) != nullptr)
      incidents->set(each.key, each.value);
  }
}

namespace {

// `standard: true` must not bring back an incident that the same override removes.
void override_incidents(Tree& file, const Override& change, const Vocabulary& vocabulary,
                        Problems& problems) {
  std::vector<Entry> removed;
  if (const Tree* const before = file.find("incidents")) removed = before->entries;
  apply_override(file, change, vocabulary, problems);
  Tree* const after = file.find("incidents");
  if (after == nullptr) return;
  algo::erase_if(removed, [after](const Entry& each) {
    return !after->is_map() || after->find(each.key) != nullptr;
  });
  write_out_standard_incidents(file, vocabulary, problems);
  for (const Entry& each : removed) after->erase(each.key);
}

}  // namespace

std::vector<Override> apply_incident(Tree& file, const std::vector<Override>& overrides,
                                     const Vocabulary& vocabulary, std::string& chosen_name,
                                     Problems& problems) {
  std::vector<Override> others;
  for (const Override& each : overrides) {
    const std::string section = each.path.substr(0, each.path.find('.'));
    if (same_name(section, "incidents") || same_name(section, kIncidentPath)) {
      override_incidents(file, each, vocabulary, problems);
    } else {
      others.push_back(each);
    }
  }
  const Tree* const all = file.find("incidents");
  const std::vector<std::string> names = incident_names(all, problems);
  const Tree* const name = file.find(kIncidentPath);
  if (name == nullptr || !problems.empty()) return others;
  const Tree* const chosen = all == nullptr || !name->is_scalar() ? nullptr : all->find(name->text);
  if (chosen == nullptr) {
    problems.add(name->mark, "`incident` takes the name of one incident, not " + found(*name),
                 names.empty() ? "the scenario has no `incidents`" : known_hint(name->text, names));
    return others;
  }
  chosen_name = name->text;
  Tree changes = *chosen;
  use_current_names(changes, problems);
  if (Tree* const checkup = changes.find("checkup")) make_way_for_story(file, *checkup);
  settle_labels(changes, /*may_number=*/file.find("timeline") == nullptr, problems);
  file.erase("incidents");
  file.erase(kIncidentPath);
  changes.mark = file.mark;
  file = merge(std::move(file), changes, vocabulary, problems);
  return others;
}

}  // namespace rejoin::sim
