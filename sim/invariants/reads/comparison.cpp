#include "sim/invariants/reads/comparison.hpp"

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

namespace copy_comparison {
namespace {

TreeSet<NodeId> nodes_that_answered(const ReplicaReads& all) {
  TreeSet<NodeId> out;
  for (const auto& [key, reads] : all.by_key) {
    for (const CopyRead& each : reads) {
      if (is_answered_read(each.read)) out.insert(each.read.via);
    }
  }
  return out;
}

// Without a number of copies, only the other keys show whether a node may disown one.
std::string doubtful_disowning(const ReplicaReads& all) {
  constexpr const char* kAdvice = ", and the scenario has no `cluster.replication`";
  const TreeSet<NodeId> answered = nodes_that_answered(all);
  TreeMap<std::size_t, Key> by_owners;
  for (const auto& [key, reads] : all.by_key) {
    std::size_t owners = 0;
    for (const CopyRead& each : reads) {
      owners += each.disowns ? 0U : 1U;
      if (each.disowns && !answered.contains(each.read.via))
        return to_name(each.read.via) + " answered that it owns none of the keys" + kAdvice;
    }
    by_owners.try_emplace(owners, key);
  }
  if (by_owners.size() < 2 || !all.census.down.empty()) return {};
  const auto& [fewest, poor_key] = *by_owners.begin();
  const auto& [most, rich_key] = *by_owners.rbegin();
  return poor_key + " has " + count_text(fewest, "owner") + " but " + rich_key + " has " +
         std::to_string(most) + kAdvice;
}

// Any node answers NOT FOUND for a deleted key, so a count does not show that its owners have.
std::string hidden_delete(const ReplicaReads& all, const World& world) {
  const TreeSet<NodeId> answered = nodes_that_answered(all);
  for (const auto& [key, reads] : all.by_key) {
    const KeyState state = state_of_key(key, reads, all.census, world);
    if (state.best == nullptr || state.best->result != ResultKind::not_found) continue;
    for (const CopyRead* const each : state.unread) {
      if (!each->is_cut_off && !answered.contains(each->read.via)) return unread_text(*each);
    }
  }
  return {};
}

}  // namespace
}  // namespace copy_comparison

std::string obstacle_to_comparing(const ReplicaReads& all, const World& world) {
  const CopyRead* unread = nullptr;
  for (const auto& [key, reads] : all.by_key) {
    const KeyState state = state_of_key(key, reads, all.census, world);
    if (unread == nullptr) unread = state.undecided_by;
    if (state.stray == nullptr) continue;
    return to_name(state.stray->via) + " returns the outdated " +
           returned_text(*state.stray, world) + " for " + key +
           ", and only `not-owner` or `owners` could show whether it owns that key";
  }
  if (unread != nullptr) return unread_text(*unread);
  if (all.census.copies == 0) return copy_comparison::doubtful_disowning(all);
  return all.census.knows_owners ? "" : copy_comparison::hidden_delete(all, world);
}

std::string obstacle_to_finding(const Key& key, const KeyState& state,
                                const ReplicaCensus& census) {
  if (state.best != nullptr || state.fate.state == WriteFate::State::lost) return {};
  if (!state.unread.empty()) {
    return unread_text(*state.unread.front()) +
           ", and no other replica has its last acknowledged write";
  }
  return census.down.empty() ? "too few nodes answered as owners of " + key : "";
}

std::optional<std::uint32_t> apparent_copies(const ReplicaReads& all, const World& world) {
  if (all.census.copies != 0) return std::nullopt;
  TreeSet<std::vector<NodeId>> placements;
  for (const auto& [key, reads] : all.by_key) {
    std::vector<NodeId> holders;
    for (const CopyRead& each : reads) {
      if (each.read.result != ResultKind::value) continue;
      if (write_missed_by(each.read, world) != nullptr) return std::nullopt;
      holders.push_back(each.read.via);
    }
    if (holders.size() == reads.size()) return std::nullopt;
    if (!holders.empty()) placements.insert(holders);
  }
  if (placements.size() < 2) return std::nullopt;
  const std::size_t copies = placements.begin()->size();
  const bool is_even =
      algo::all_of(placements, [copies](const auto& each) { return each.size() == copies; });
  return is_even ? static_cast<std::uint32_t>(copies) : 0U;
}

}  // namespace rejoin::sim
