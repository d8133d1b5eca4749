// Adds the rows of the timeline that no step causes directly: RunRecord::incidents.
#pragma once

#include <utility>

#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class IncidentRecorder final : public RunObserver {
 public:
  // Each row compares every copy of every key, and nobody reads more of them.
  static constexpr std::size_t kRowsMax = 30;

  IncidentRecorder(const RunView& run, RunRecord& record) : run_(run), record_(record) {}

  [[nodiscard]] FactSet interests() const override {
    return fact_set<fact::ProcessHalted, fact::BecamePrimary, fact::MemberRemoved,
                    fact::MembersApplied, fact::FullCopyBegun, fact::RepairCompleted>();
  }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_end(const RunRecord& record) override;

 private:
  void on_promotion(MonotonicTime at, NodeId node, PartitionId partition);
  void add(MonotonicTime at, const char* label, NodeId subject, std::string what);

  const RunView& run_;
  RunRecord& record_;
  TreeMap<PartitionId, NodeId> primaries_;
  TreeSet<PartitionId> failed_over_;  // in the last row
  TreeSet<std::pair<NodeId, Incarnation>> removed_;
  NodeId leaving_;  // its row waits for the new list of members
  std::size_t omitted_ = 0;
  TreeMap<std::pair<NodeId, PartitionId>, std::size_t> copies_;  // since the follower caught up
  TreeSet<NodeId> recopied_;                                     // followers that have a row
};

}  // namespace rejoin::sim
