#include "sim/scenario/merge/presets.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/parse/yaml.hpp"

namespace rejoin::sim {

namespace {

const Vocabulary::Preset* preset_of(const Tree& item, const Vocabulary& vocabulary) {
  if (!item.is_map() || item.entries.size() != 1) return nullptr;
  return find_named(vocabulary.presets, item.entries[0].key);
}

std::optional<Tree> preset_settings(const Vocabulary::Preset& preset, const Vocabulary& vocabulary,
                                    Problems& problems) {
  const std::pair key(kPresetSource + preset.name, preset.settings);
  if (const auto known = vocabulary.parsed.find(key); known != vocabulary.parsed.end())
    return *known->second;
  std::optional<Tree> tree = parse_yaml(key.first, key.second, problems);
  if (tree) use_current_names(*tree, problems);
  if (tree && problems.empty()) vocabulary.parsed.emplace(key, std::make_shared<const Tree>(*tree));
  return tree;
}

// What the file says stays. Reading before a write is for versions that track causality: where the
// file has others, it would be refused.
void drop_read_first(const Tree& file, Tree& settings) {
  const Tree* const said = file.find("versions");
  if (said == nullptr) return;
  const std::string scheme = normal_name(said->text);
  if (scheme == "dvv" || scheme == "version_vector") return;
  if (Tree* const client = settings.find("client")) client->erase("read-first");
}

// Many systems leave the removal of a dead node to the operator. A timeline that waits for a
// removal without ordering one describes an operator who does it as soon as the node is declared
// dead.
void allow_awaited_removal(const Tree& file, Tree& settings) {
  const Tree* const timeline = file.find("timeline");
  Tree* const membership = settings.find("membership");
  if (timeline == nullptr || membership == nullptr) return;
  const Tree* const delay = membership->find("remove-after");
  if (delay == nullptr || delay->text != "never") return;
  for (const Tree& step : timeline->items) {
    if (step.find("remove") != nullptr || step.find("leave") != nullptr) return;
    const Tree* const when = step.find("when");
    if (when != nullptr && when->find("removed") != nullptr) {
      membership->erase("remove-after");
      return;
    }
  }
}

bool is_of_override(const Mark& mark) {
  return mark.source != nullptr && mark.source->lines.empty();
}

// A file without versions was written for another strategy than the one that a flag has chosen.
void make_way_for_versions(Tree& file, const Tree& settings) {
  const Tree* const said = file.find("versions");
  if (said != nullptr && said->text == "none" && !is_of_override(said->mark) &&
      settings.find("versions") != nullptr)
    file.erase("versions");
}

// Parameters merge only with those of the same plugin.
bool is_other_plugin(const Entry& preset, const Tree& said) {
  const bool holds_plugin =
      preset.key == "replicate" || preset.key == "detector" || preset.key == "placement";
  return holds_plugin && said.find(preset.value.entries.front().key) == nullptr;
}

// Keys end up in the order file, preset, overrides, on which the fingerprints of baselines depend.
void put_under(Tree& file, const Tree& settings) {
  const auto is_added = [](const Entry& each) { return is_of_override(each.mark); };
  const auto first_added = algo::find_if(file.entries, is_added);
  Tree added = make_map({first_added, file.entries.end()});
  file.entries.erase(first_added, file.entries.end());
  for (const Entry& entry : settings.entries) {
    if (const Tree* const value = added.find(entry.key)) {
      file.entries.push_back({entry.key, value->mark, *value});
      added.erase(entry.key);
    }
    Tree* const said = file.find(entry.key);
    if (said == nullptr) {
      file.entries.push_back(entry);
    } else if (said->is_map() && entry.value.is_map() && !is_pick(*said) &&
               !is_other_plugin(entry, *said)) {
      put_under(*said, entry.value);
    }
  }
  file.entries.insert(file.entries.end(), added.entries.begin(), added.entries.end());
}

// The file may change the parameters of a preset's strategy, with a note, but not the strategy.
void check_strategy(Tree& file, const Tree& settings, const Entry& preset,
                    std::vector<std::string>& notes, Problems& problems) {
  const Tree* const wanted = settings.find("replicate");
  Tree* const said = file.find("replicate");
  if (wanted == nullptr || said == nullptr || wanted->entries.empty()) return;
  if (said->is_scalar()) *said = make_map(said->text, said->mark, make_map({}, said->mark));
  const Entry& strategy = wanted->entries.front();
  const Tree* const params = said->find(strategy.key);
  if (params == nullptr) {
    if (is_of_override(said->mark)) return;
    problems.add(preset.mark,
                 "the preset `" + preset.key + "` needs `replicate: " + strategy.key +
                     "`, but the scenario has another strategy",
                 "remove `replicate`, or add --set replicate=" + strategy.key);
    file.erase("replicate");
    return;
  }
  for (const Entry& param : params->entries) {
    if (is_of_override(param.value.mark)) continue;
    notes.push_back("`replicate." + strategy.key + "." + param.key +
                    "` of the scenario overrides the preset `" + preset.key + "`");
  }
}

// `[cassandra, hinted-handoff: { window: 1h }]` changes one parameter of what the preset brings.
// `brought`: by a preset, and by which.
struct Item {
  Tree mechanism;
  std::string brought = {};

  [[nodiscard]] const Entry* entry() const {
    const bool named = mechanism.is_map() && mechanism.entries.size() == 1;
    // What is neither parameters nor nothing the reader complains about.
    const bool read = named && (mechanism.entries[0].value.is_map() ||
                                mechanism.entries[0].value.kind == Tree::Kind::null);
    return read ? &mechanism.entries[0] : nullptr;
  }
};

void set_params(Tree& params, const Tree& changes) {
  if (!params.is_map()) params = make_map({}, changes.mark);
  for (const Entry& change : changes.entries) {
    params.erase(change.key);
    params.entries.push_back(change);
  }
}

// Once for each mechanism: a second change of it stays, and the reader says that it is there twice.
void change_brought(std::vector<Item>& items, Problems& problems) {
  TreeSet<std::string> changed;
  for (std::size_t i = 0; i < items.size();) {
    const Entry* const own = items[i].brought.empty() ? items[i].entry() : nullptr;
    const std::string name = own == nullptr ? "" : normal_name(own->key);
    const auto preset = algo::find_if(items, [&name](const Item& each) {
      return !name.empty() && !each.brought.empty() && each.entry() != nullptr &&
             normal_name(each.entry()->key) == name;
    });
    if (preset == items.end() || !changed.insert(name).second) {
      ++i;
      continue;
    }
    if (!own->value.entries.empty()) {
      set_params(preset->mechanism.entries[0].value, own->value);
    } else {
      problems.add(own->mark,
                   "duplicate mechanism `" + own->key + "`: `" + preset->brought + "` includes it",
                   "remove it, or use [" + preset->brought + ", " + own->key +
                       ": { PARAMETER: VALUE }] to change a parameter");
    }
    items.erase(items.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

}  // namespace

std::vector<std::string> expand_presets(Tree& file, const Vocabulary& vocabulary,
                                        Problems& problems) {
  const Tree* const sync = file.find("sync");
  if (sync == nullptr) return {};
  const Tree named = normal_sync(*sync);
  std::vector<Item> items;
  std::vector<Tree> rest;
  std::vector<std::string> notes;
  for (const Tree& item : named.items) {
    const Vocabulary::Preset* const preset = preset_of(item, vocabulary);
    if (preset == nullptr) {
      items.push_back({.mechanism = item});
      continue;
    }
    const Entry& entry = item.entries[0];
    const bool alone = entry.value.kind == Tree::Kind::null ||
                       (entry.value.is_map() && entry.value.entries.empty());
    if (!alone) {
      problems.add(
          entry.mark, "the preset `" + preset->name + "` takes no parameters",
          "set them on its mechanisms: [" + preset->name + ", MECHANISM: { PARAMETER: VALUE }]");
    }
    std::optional<Tree> settings = preset_settings(*preset, vocabulary, problems);
    if (!settings) continue;
    for (Tree& mechanism : normal_sync(*settings->find("sync")).items) {
      mechanism.entries[0].mark = entry.mark;
      items.push_back({.mechanism = std::move(mechanism), .brought = preset->name});
    }
    settings->erase("sync");
    const auto has_strategy = [](const Tree& each) { return each.find("replicate") != nullptr; };
    if (has_strategy(*settings) && algo::any_of(rest, has_strategy)) {
      problems.add(entry.mark, "`" + preset->name + "` and another preset both choose `replicate`",
                   "use one of them, or compare them with --sync A,B");
      settings->erase("replicate");
    }
    check_strategy(file, *settings, entry, notes, problems);
    if (is_of_override(entry.mark)) make_way_for_versions(file, *settings);
    rest.push_back(*std::move(settings));
    if (preset->caveat.empty()) continue;
    notes.push_back("the preset `" + preset->name + "` " + preset->caveat +
                    "; `rejoin list presets " + preset->name + "` lists the other differences");
  }
  if (rest.empty()) return {};
  change_brought(items, problems);
  Tree mechanisms = make_list({}, sync->mark);
  for (Item& item : items) mechanisms.items.push_back(std::move(item.mechanism));
  file.set("sync", std::move(mechanisms));
  for (Tree& settings : rest) {
    drop_read_first(file, settings);
    allow_awaited_removal(file, settings);
    put_under(file, settings);
  }
  return notes;
}

bool has_preset_values(const Tree& tree) {
  return (tree.mark.source != nullptr && tree.mark.source->file.starts_with(kPresetSource)) ||
         algo::any_of(tree.entries, has_preset_values, &Entry::value) ||
         algo::any_of(tree.items, has_preset_values);
}

std::string sync_with_presets(const Tree& file) {
  std::vector<std::string> names;
  const auto collect = [&names](const auto& self, const Tree& tree) -> void {
    if (tree.mark.source != nullptr && tree.mark.source->file.starts_with(kPresetSource)) {
      const std::string name =
          tree.mark.source->file.substr(std::string_view(kPresetSource).size());
      if (algo::count(names, name) == 0) names.push_back(name);
    }
    for (const Entry& entry : tree.entries) self(self, entry.value);
    for (const Tree& item : tree.items) self(self, item);
  };
  collect(collect, file);
  const Tree* const sync = file.find("sync");
  if (names.empty() || sync == nullptr) return join(names, "+");
  for (const Tree& item : sync->items) {
    if (!has_preset_values(item) && !item.entries.empty())
      names.push_back(item.entries.front().key);
  }
  return join(names, "+");
}

std::vector<std::string> apply_layers(Tree& file, const std::vector<Override>& overrides,
                                      const Vocabulary& vocabulary, Problems& problems) {
  // These may name mechanisms that the preset brings, so they wait for it.
  std::vector<const Override*> of_mechanisms;
  const auto expand = [&](Tree& tree) {
    std::vector<std::string> notes = expand_presets(tree, vocabulary, problems);
    for (const Override* const change : std::exchange(of_mechanisms, {}))
      apply_override(tree, *change, vocabulary, problems);
    return notes;
  };
  for (const Override& change : overrides) {
    const bool is_of_sync = same_name(change.path.substr(0, change.path.find('.')), "sync");
    if (is_of_sync && change.path.find('.') != std::string::npos) {
      of_mechanisms.push_back(&change);
      continue;
    }
    if (is_of_sync && !of_mechanisms.empty()) {
      Tree replaced = file;  // only for its errors
      expand(replaced);
    }
    apply_override(file, change, vocabulary, problems);
  }
  return expand(file);
}

}  // namespace rejoin::sim
