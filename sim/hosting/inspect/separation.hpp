// Notices that the nodes of an external system are not a cluster, as when their list of peers was
// forgotten. Their replication is then not to blame for a failure, and a PASS would prove nothing.
//
// It says nothing about clients with a driver, which may themselves write to several nodes.
#pragma once

#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class Separation final : public RunObserver {
 public:
  explicit Separation(const RunView& run) : run_(run) {}

  [[nodiscard]] FactSet interests() const override { return fact_set<fact::OperationReturned>(); }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  // The record has its violations.
  void add_to(RunRecord& record) const;

 private:
  [[nodiscard]] bool needs_shared_writes(const RunRecord& record) const;

  const RunView& run_;
  TreeMap<Key, NodeId> writers_;  // the first node to acknowledge a change of each key
  bool has_crossed_ = false;      // Another node has later served one of those keys.
};

}  // namespace rejoin::sim
