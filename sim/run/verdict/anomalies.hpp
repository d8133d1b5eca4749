// Finds what a PASS has to admit: anomalies that no check of the run forbids.
#pragma once

#include <cstdint>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/reads/copies.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class Anomalies final : public RunObserver {
 public:
  explicit Anomalies(const World& world) : world_(world) {}

  [[nodiscard]] FactSet interests() const override {
    return fact_set<fact::OperationReturned, fact::OperationAbandoned>();
  }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;

  // Of a system that does not show its stores, only the last read at each replica tells: that of
  // the replica check if there was one, and otherwise that of the clients.
  [[nodiscard]] WriteTally tally(bool is_over) const;
  // The record has its violations.
  void add_to(RunRecord& record, const WriteTally& writes) const;
  // Call it after add_to if recovery was cut short. An owner may yet lift its read fence without an
  // unavailable write, which would then be lost.
  void leave_fenced_writes_undecided(RunRecord& record, const VerdictScope::Gap& why) const;

 private:
  const World& world_;
  std::uint64_t stale_reads_ = 0;
  std::uint64_t non_owner_reads_ = 0;
  TreeSet<Key> resurrected_;
  TreeSet<Key> unanswered_;                              // their last read
  TreeMap<Key, TreeMap<NodeId, Operation>> last_reads_;  // if the stores are not shown
};

}  // namespace rejoin::sim
