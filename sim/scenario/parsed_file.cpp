#include "sim/scenario/parsed_file.hpp"

#include <utility>

#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/merge/incidents.hpp"

namespace rejoin::sim {

ParsedFile::ParsedFile(Parts parts, const Vocabulary& vocabulary) : parts_(std::move(parts)) {
  const Tree* const all = parts_.tree.find("incidents");
  if (all == nullptr) return;
  shared_ = parts_.tree;
  // The form of every incident is checked, whichever of them is chosen.
  shared_.erase(kIncidentPath);
  std::string chosen;
  Problems problems;
  (void)apply_incident(shared_, {}, vocabulary, chosen, problems);
  if (!problems.empty()) return;
  shared_.set("incidents", make_map({}, all->mark));
  for (std::size_t i = 0; i < all->entries.size(); ++i)
    incidents_.emplace(normal_name(all->entries[i].key), i);
}

Tree ParsedFile::tree_for(const std::vector<Override>& overrides) const {
  TreeSet<std::size_t> named;
  bool has_choice = false;
  for (const Override& each : overrides) {
    const std::vector<std::string> path = split_at(normal_name(each.path) + ".-", ".");
    const bool is_choice = same_name(each.path, kIncidentPath);
    if (!is_choice && path[0] != "incidents") continue;
    const auto found = incidents_.find(is_choice ? normal_name(each.value) : path[1]);
    // The error for an unknown name lists all the known ones.
    if (found == incidents_.end()) return parts_.tree;
    named.insert(found->second);
    has_choice = has_choice || is_choice;
  }
  if (!has_choice) return parts_.tree;
  Tree out = shared_;
  for (const std::size_t position : named)
    out.find("incidents")->entries.push_back(parts_.tree.find("incidents")->entries[position]);
  return out;
}

}  // namespace rejoin::sim
