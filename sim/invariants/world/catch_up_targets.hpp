// Dates the state to which each Raft replica of a partition is catching up.
//
// A follower takes its target from a message of its leader, and cannot know how long that message
// was under way. Its catch-up therefore covers the writes that were acknowledged before the group
// committed anything beyond the target, even if the follower began later.
#pragma once

#include "model/facts.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class CatchUpTargets {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::CatchUpTargetSet, fact::Committed, fact::DiskRestored>();

  void absorb(MonotonicTime at, NodeId node, const Fact& fact) {
    if (const auto* target = std::get_if<fact::CatchUpTargetSet>(&fact)) {
      targets_[node][target->group] = target->index;
    } else if (const auto* commit = std::get_if<fact::Committed>(&fact)) {
      if (commit->group == kClusterGroup || commit->holders.empty()) return;
      auto& times = commits_[commit->group];
      // After a restore, a leader may commit the same indexes again.
      if (is_restored_) times.erase(times.lower_bound(commit->index), times.end());
      if (times.empty() || times.rbegin()->first < commit->index)
        times.emplace_last(commit->index, at);
    } else if (is_any<fact::DiskRestored>(fact)) {
      is_restored_ = true;
    }
  }

  // A target serves one catch-up of one process.
  void forget(NodeId node) { targets_.erase(node); }
  void forget(NodeId node, GroupId group) { targets_[node].erase(group); }

  // Returns kForever if the replica has no target, or if nothing beyond it has been committed.
  [[nodiscard]] MonotonicTime outdated_at(NodeId node, GroupId group) const {
    const auto targets = targets_.find(node);
    const auto times = commits_.find(group);
    if (targets == targets_.end() || !targets->second.contains(group) || times == commits_.end())
      return kForever;
    const auto next = times->second.upper_bound(targets->second.at(group));
    return next == times->second.end() ? kForever : next->second;
  }

 private:
  TreeMap<NodeId, TreeMap<GroupId, LogIndex>> targets_;
  TreeMap<GroupId, TreeMap<LogIndex, MonotonicTime>> commits_;  // by leaders
  bool is_restored_ = false;
};

}  // namespace rejoin::sim
