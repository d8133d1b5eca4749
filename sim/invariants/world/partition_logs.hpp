// The Raft logs of partitions: which nodes hold a write that their stores have yet to apply.
#pragma once

#include <utility>

#include "model/facts.hpp"
#include "model/flat_map.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/voters.hpp"

namespace rejoin::sim {

class PartitionLogs {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::EntryAppended, fact::LogTruncated, fact::LogRecovered, fact::SnapshotInstalled,
               fact::EntryApplied, fact::CommandApplied, fact::PartitionDropped, fact::DiskWiped,
               fact::DiskRestored, fact::ProcessCrashed, fact::ProcessHalted>();

  void absorb(const FactSource& source, const Fact& fact);

  // A twin's log is not its node's, but the entries that it applies are committed.
  void absorb_twin(const Fact& fact);

  [[nodiscard]] bool awaits_apply(NodeId node, RequestId write) const;
  // Null if the partition has no Raft group.
  [[nodiscard]] const Voters* voters_of(PartitionId partition) const;
  // The node will never again be the voter that it was.
  void lose(NodeId node);

 private:
  struct Position {
    GroupId group;
    LogIndex index;
    Term term;
    std::uint64_t digest = 0;
  };
  struct Log {
    LogIndex last;
    Term last_term;
    LogIndex applied;  // by this process, before the entry that it is applying
    TreeMap<LogIndex, std::uint64_t> unapplied{};  // the digests of this process's new entries
  };

  void absorb_entries(const FactSource& source, GroupId group, const Fact& fact);

  TreeMap<NodeId, TreeMap<GroupId, Log>> logs_;
  TreeMap<GroupId, Voters> voters_;
  FlatMap<Position, RequestId> committed_;
  Position applying_;
};

}  // namespace rejoin::sim
