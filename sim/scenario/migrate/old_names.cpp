#include "sim/scenario/migrate/old_names.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"

namespace rejoin::sim {
namespace old_names {
namespace {

// Applies to the keys of the map at `where`, and to names listed there.
struct Alias {
  std::string_view where;
  std::string_view current;
  std::string_view old;
};

constexpr Alias kAliases[] = {
    {"", "read-fence", "gate"},
    {"cluster", "initial-members", "founders"},
    {"cluster", "initial-map", "founded-with-map"},
    {"membership", "join-through-first-node", "join-through-founder"},
    {"network", "bursts", "weather"},
    {"limits", "step-timeout", "patience"},
    {"limits", "guarantees", "promises"},
    {"limits", "must-recover", "core"},
    {"nemesis", "fault-window", "epoch"},
    {"timeline.when", "read-fence-opened", "gate-opened"},
    {"check", "checked-by", "judged-by"},
    {"expect.violates", "checked-by", "judged-by"},
    {"expect.vacuous", "checked-by", "judged-by"},
};

const Alias* find_alias(std::string_view where, std::string_view name,
                        std::string_view Alias::*spelling) {
  for (const Alias& alias : kAliases) {
    if ((alias.*spelling).size() == name.size() && same_name(alias.where, where) &&
        same_name(alias.*spelling, name))
      return &alias;
  }
  return nullptr;
}

// Records the old name in `value`, so that error messages can repeat what was typed.
bool to_current(std::string_view where, std::string& name, Tree& value) {
  const Alias* const alias = find_alias(where, name, &Alias::old);
  if (alias != nullptr) value.alias = std::exchange(name, alias->current);
  return alias != nullptr;
}

void to_old(std::string_view where, std::string& name, const Tree& value) {
  if (const Alias* const alias = find_alias(where, name, &Alias::current))
    name = same_name(value.alias, alias->old) ? value.alias : alias->old;
}

std::string where_below(const std::string& where, const std::string& key) {
  if (same_name(where, "nemesis.faults")) return "timeline";  // A drawn fault is like a step.
  if (same_name(key, "pick")) return where;
  if (same_name(where, "measure")) return "measure.*";
  if (where == "measure.*") return "timeline.when";
  return where.empty() ? key : where + "." + key;
}

// Calls `rename(where, name, value, map)` for each key, and with no map for each listed invariant.
template <class Rename>
void rename_all(const std::string& where, Tree& tree, const Rename& rename) {
  const bool names_invariants =
      same_name(where, "check") || same_name(where.substr(0, 7), "expect.");
  if (tree.is_scalar() && names_invariants) rename(where, tree.text, tree, nullptr);
  for (Tree& item : tree.items) rename_all(where, item, rename);
  for (Entry& entry : tree.entries) {
    rename(where, entry.key, entry.value, &tree);
    rename_all(where_below(where, entry.key), entry.value, rename);
  }
}

// Returns the `where` of the value at the end of the path.
template <class Rename>
std::string rename_path(std::vector<std::string>& path, const Rename& rename) {
  std::string where;
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (i == 1 && same_name(where, "timeline")) continue;  // a label
    rename(where, path[i]);
    where = where_below(where, path[i]);
  }
  return where;
}

void make_current(const std::string& below, Tree& tree, Problems& problems) {
  rename_all(
      below, tree, [&](const std::string& where, std::string& name, Tree& value, const Tree* map) {
        if (!to_current(where, name, value) || map == nullptr) return;
        const auto is_same = [&name](const Entry& other) { return same_name(other.key, name); };
        if (algo::count_if(map->entries, is_same) == 1) return;
        problems.add(algo::find_if(map->entries, is_same)->mark,
                     "`" + name + "` and `" + value.alias + "` are the same key",
                     "remove one of them");
      });
}

}  // namespace
}  // namespace old_names

std::string current_name(std::string_view where, std::string_view name) {
  const auto* const alias = old_names::find_alias(where, name, &old_names::Alias::old);
  return std::string(alias == nullptr ? name : alias->current);
}

std::string old_name(std::string_view where, std::string_view name) {
  const auto* const alias = old_names::find_alias(where, name, &old_names::Alias::current);
  return std::string(alias == nullptr ? name : alias->old);
}

void use_current_names(Tree& file, Problems& problems) {
  old_names::make_current("", file, problems);
}

void use_current_names(std::vector<std::string>& path, Tree& value, Problems& problems) {
  const auto rename = [&value](const std::string& where, std::string& name) {
    if (!old_names::to_current(where, name, value)) value.alias.clear();
  };
  old_names::make_current(old_names::rename_path(path, rename), value, problems);
}

void use_old_names(Tree& file) {
  old_names::rename_all("", file,
                        [](const std::string& where, std::string& name, Tree& value, const Tree*) {
                          old_names::to_old(where, name, value);
                        });
}

std::string old_path(const std::string& path) {
  std::vector<std::string> keys = split_at(path, ".");
  old_names::rename_path(
      keys, [](const std::string& where, std::string& name) { name = old_name(where, name); });
  return normal_name(join(keys, "."));
}

std::string hint_for_name(std::string_view name, const std::vector<std::string>& known,
                          std::string_view listed) {
  std::vector<std::string> both = known;
  for (const old_names::Alias& alias : old_names::kAliases) {
    if (algo::count(known, alias.current) != 0) both.emplace_back(alias.old);
  }
  const std::string near = nearest_name(name, both);
  const auto* const alias = algo::find(old_names::kAliases, near, &old_names::Alias::old);
  const bool is_old = alias != std::end(old_names::kAliases) && algo::count(known, near) == 0;
  return known_hint(is_old ? alias->current : name, known, listed);
}

}  // namespace rejoin::sim
