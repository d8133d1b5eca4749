// Voters: whether a Raft group still has a majority of voters that have their logs.
//
// A voter whose log is lost returns as another incarnation, which only a leader can admit. So once
// half of the voters have lost theirs, no leader is elected again, and Raft is not to blame. The
// voters change as members are removed and join: one lost disk is too many when two are left.
//
// Invariants:
// 1. A configuration counts from when a leader appends it (dissertation 4.1), beside the last
//    committed one, until it is committed or overwritten.
// 2. A server is lost from a wipe, or from damage that it has noticed, until it has its log again.
// 3. A system that publishes no configuration always has its majority.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "model/facts.hpp"
#include "model/ids.hpp"

namespace rejoin::sim {

class Voters {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::LogRecovered, fact::EntryAppended, fact::EntryApplied, fact::VoteGranted,
               fact::DiskWiped>();

  explicit Voters(GroupId group = kClusterGroup) : group_(group) {}

  // Takes the facts of kInterests that nodes publish.
  void absorb(const FactSource& source, const Fact& fact);
  void lose(NodeId node);

  // Whether these nodes, with their logs, are a majority.
  [[nodiscard]] bool has_majority(const std::function<bool(NodeId)>& is_among) const {
    return lacking(is_among) == nullptr;
  }
  // Whether a majority would be left if this node lost its log too.
  [[nodiscard]] bool can_spare(NodeId node) const {
    return has_majority([node](NodeId each) { return each != node; });
  }
  // Whether some configuration that may be in force has no other voter.
  [[nodiscard]] bool is_alone(NodeId node) const;
  // Why no majority is left, as a clause. Empty if one is.
  [[nodiscard]] std::string lost_majority() const;

 private:
  struct Configuration {
    LogIndex index;
    Term term;
    std::vector<fact::RaftServer> voters;
  };

  void apply(const fact::EntryApplied& applied);
  [[nodiscard]] bool is_lost(const fact::RaftServer& server) const;
  // A configuration without a majority among those nodes. Null if there is none.
  [[nodiscard]] const Configuration* lacking(const std::function<bool(NodeId)>& is_among) const;

  GroupId group_;
  std::vector<Configuration> configurations_;  // the last committed one, then the uncommitted
  std::vector<fact::RaftServer> lost_;
  std::vector<NodeId> wiped_early_;  // before any node had read the founding configuration
};

}  // namespace rejoin::sim
