#include "sim/scenario/merge/system_value.hpp"

#include <array>

#include "model/algo.hpp"
#include "model/params.hpp"
#include "model/system.hpp"
#include "sim/scenario/merge/request_value.hpp"
#include "sim/scenario/merge/short_forms.hpp"

namespace rejoin::sim {

namespace {

Tree nothing_at(const Mark& mark) {
  Tree out;
  out.mark = mark;
  return out;
}

void set(Tree& map, const Entry& entry) {
  const Tree* const old = map.find(entry.key);
  const auto at =
      algo::find_if(map.entries, [old](const Entry& each) { return &each.value == old; });
  if (at != map.entries.end()) {
    *at = entry;  // with the place of its key, for complaints
  } else {
    map.entries.push_back(entry);
  }
}

}  // namespace

bool implies_program(const Tree& system) {
  return algo::any_of(std::array{"processes", "image", "per-node"},
                      [&system](const char* key) { return system.find(key) != nullptr; });
}

Tree flat_system(const Tree& system, const Vocabulary& vocabulary) {
  const auto names_one = [&vocabulary](const Entry& entry) {
    return find_plugin(vocabulary.systems, entry.key) != nullptr;
  };
  Tree out = make_map({}, system.mark);
  if (system.is_scalar()) {
    out.entries.push_back({system.text, system.mark, nothing_at(system.mark)});
    return names_one(out.entries.front()) ? out : system;
  }
  if (!system.is_map() || is_pick(system)) return system;
  const auto named = algo::find_if(system.entries, names_one);
  if (named == system.entries.end()) {
    if (!implies_program(system)) return system;
    out.entries = system.entries;
    out.entries.insert(out.entries.begin(),
                       {std::string(kProgramSystem), system.mark, nothing_at(system.mark)});
    return out;
  }
  const bool has_params = named->value.is_map() && !is_pick(named->value);
  out.entries.push_back(
      {named->key, named->mark, has_params ? nothing_at(named->value.mark) : named->value});
  for (const Entry& entry : system.entries) {
    if (&entry != &*named) set(out, entry);
  }
  // Last: an override of one of them may stand beside those that the file gave.
  if (has_params) {
    for (const Entry& entry : named->value.entries) set(out, entry);
  }
  return out;
}

Tree merge_system(const Tree& base, const Tree& over, const Vocabulary& vocabulary) {
  Tree was = flat_system(base, vocabulary);
  const Tree is = flat_system(over, vocabulary);
  if (!was.is_map() || !is.is_map() || was.entries.empty() || is.entries.empty()) return over;
  const std::string& now = is.entries.front().key;
  const bool names_one = find_plugin(vocabulary.systems, now) != nullptr;
  const bool is_same = normal_name(now) == normal_name(was.entries.front().key);
  if (names_one && (!is_same || over.is_scalar())) return over;
  for (const Entry& entry : is.entries) {
    const bool is_name = names_one && &entry == &is.entries.front();
    if (is_name && entry.value.kind == Tree::Kind::null) continue;
    // The value of the name is the first parameter, which the base may give by its own name.
    if (is_name) {
      const std::vector<ParamSpec>& params = find_plugin(vocabulary.systems, now)->params;
      if (!params.empty()) was.erase(params.front().name);
    }
    Tree* const old = was.find(entry.key);
    if (old != nullptr && holds_requests(entry.key)) {
      set(was, {entry.key, entry.mark, merge_requests(entry.key, *old, entry.value)});
      continue;
    }
    if (old != nullptr) write_out_short_form("system", entry.key, *old, entry.value);
    const bool are_maps = old != nullptr && old->is_map() && entry.value.is_map();
    if (are_maps && !is_pick(*old) && !is_pick(entry.value)) {
      for (const Entry& part : entry.value.entries) set(*old, part);
    } else {
      set(was, entry);
    }
  }
  return was;
}

}  // namespace rejoin::sim
