// Voters: whether the cluster's Raft group still has a majority of voters that have their logs.
//
// A voter whose log is lost returns as another incarnation, which only a leader can admit. So once
// half of the voters have lost theirs, no leader is elected again, and Raft is not to blame. The
// voters change as members are removed and join: one lost disk is too many when two are left.
//
// Invariants:
// 1. A configuration counts from when a leader appends it (dissertation 4.1), beside the last
//    committed one, until it is committed or overwritten.
// 2. A server is lost from a wipe or a corruption of its disk until it has its log again.
// 3. A system that publishes no configuration always has its majority.
#pragma once

#include <string>
#include <vector>

#include "model/facts.hpp"
#include "model/ids.hpp"

namespace rejoin::sim {

class Voters {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::LogRecovered, fact::EntryAppended, fact::EntryApplied, fact::VoteGranted,
               fact::DiskWiped, fact::StorageCorrupt>();

  // Takes the facts of kInterests that nodes publish.
  void absorb(const FactSource& source, const Fact& fact);

  // Whether a majority would be left if this node lost its log too.
  [[nodiscard]] bool can_spare(NodeId node) const { return lacking(node) == nullptr; }
  // Why no majority is left, as a clause. Empty if one is.
  [[nodiscard]] std::string lost_majority() const;

 private:
  struct Configuration {
    LogIndex index;
    Term term;
    std::vector<fact::RaftServer> voters;
  };

  void apply(const fact::EntryApplied& applied);
  void lose(NodeId node);
  [[nodiscard]] bool is_lost(const fact::RaftServer& server) const;
  // A configuration without a majority, counting `without` as lost. Null if there is none.
  [[nodiscard]] const Configuration* lacking(NodeId without) const;

  std::vector<Configuration> configurations_;  // the last committed one, then the uncommitted
  std::vector<fact::RaftServer> lost_;
  std::vector<NodeId> wiped_early_;  // before any node had read the founding configuration
};

}  // namespace rejoin::sim
