#include "sim/scenario/merge/chosen_names.hpp"

#include <array>

#include "model/algo.hpp"
#include "sim/scenario/merge/merge.hpp"

namespace rejoin::sim {

namespace chosen_names {
namespace {

bool is_section(const Tree& value, const Vocabulary& /*vocabulary*/) {
  return value.is_map();
}

bool is_text(const Tree& value, const Vocabulary& /*vocabulary*/) {
  return value.is_scalar() || is_pick(value);
}

bool is_candidate(const Tree& value, const Vocabulary& vocabulary) {
  if (!value.is_scalar()) return value.is_map();
  const Tree parts = normal_sync(value);
  return algo::all_of(parts.items, [&](const Tree& part) {
    const std::string& name = part.entries.front().key;
    return find_plugin(vocabulary.mechanisms, name) != nullptr ||
           find_named(vocabulary.presets, name) != nullptr;
  });
}

bool is_site(const Tree& value, const Vocabulary& /*vocabulary*/) {
  return value.is_map() || algo::all_of(one_or_many(value), [](const Tree& host) {
           return host.text.starts_with("node-") || host.text.starts_with("client-");
         });
}

bool is_operation(const Tree& value, const Vocabulary& /*vocabulary*/) {
  return value.is_map() || parse_share(value.text).has_value();
}

struct NameMap {
  std::string_view key;
  std::string_view member;
  // Whether the value has the form of a member. Null if the map never has comments.
  bool (*fits)(const Tree& value, const Vocabulary& vocabulary);
};

constexpr auto kMaps = std::to_array<NameMap>({
    {"incidents", "an incident", is_section},
    {"candidates", "a candidate", is_candidate},
    {"conditions", "the path of a field", [](const Tree&, const Vocabulary&) { return false; }},
    {"measure", "a measurement", is_section},
    {"roles", "a role", is_section},
    {"sites", "a site", is_site},
    {"processes", "a command", is_text},
    {"settings", "a setting", is_text},
    {"headers", "a header", nullptr},
    {"mix", "an operation", is_operation},
    {"functions", "a request",
     [](const Tree& value, const Vocabulary&) { return value.is_scalar() || value.is_map(); }},
    {"set", "a value",
     [](const Tree& value, const Vocabulary& vocabulary) {
       return is_text(value, vocabulary) || value.find("size") != nullptr;
     }},
    {"faults", "a map with `fault`",
     [](const Tree& value, const Vocabulary&) { return value.find("fault") != nullptr; }},
});

const NameMap* map_at(std::string_view path) {
  const std::string_view key = path.substr(path.rfind('.') + 1);
  for (const NameMap& each : kMaps) {
    if (each.key.size() == key.size() && same_name(each.key, key)) return &each;
  }
  return nullptr;
}

// `map` is null if the keys of `tree` are fields.
void drop_comments(Tree& tree, const NameMap* map, const Vocabulary& vocabulary,
                   std::vector<std::string>& notes) {
  algo::erase_if(tree.entries, [&](const Entry& entry) {
    if (map == nullptr || map->fits == nullptr || !is_ignored(entry.key)) return false;
    if (!entry.value.defines_anchor && map->fits(entry.value, vocabulary)) return false;
    notes.push_back(to_text(entry.mark) + ": `" + entry.key + "` in `" + std::string(map->key) +
                    "` is ignored, because it starts with `x-` and " +
                    (entry.value.defines_anchor ? "defines a YAML anchor"
                                                : "is not " + std::string(map->member)));
    return true;
  });
  for (Entry& entry : tree.entries) {
    // The `input` of a custom operation is the user's data.
    if (map == nullptr && (is_ignored(entry.key) || entry.key == "input")) continue;
    const NameMap* const inner = map == nullptr ? map_at(entry.key) : nullptr;
    drop_comments(entry.value, is_pick(tree) ? map : inner, vocabulary, notes);
  }
  for (Tree& item : tree.items) drop_comments(item, map, vocabulary, notes);
}

}  // namespace
}  // namespace chosen_names

bool has_chosen_names(std::string_view path) {
  return chosen_names::map_at(path) != nullptr;
}

void drop_comments_among_names(Tree& file, const Vocabulary& vocabulary,
                               std::vector<std::string>& notes) {
  chosen_names::drop_comments(file, nullptr, vocabulary, notes);
}

}  // namespace rejoin::sim
