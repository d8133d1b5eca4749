// Fills in RunRecord::outages, and the ends of faults. It needs nothing from the nodes, so it also
// serves external systems and runs that are too long for a replay.
#pragma once

#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class OutageRecorder final : public RunObserver {
 public:
  explicit OutageRecorder(RunRecord& record) : record_(record) {}

  void on_start(const RunView& run) override {
    has_capacity_ = run.schedule.disk.capacity_bytes != 0;
  }
  [[nodiscard]] FactSet interests() const override {
    using namespace fact;
    return fact_set<FaultInjected, FaultEnded, ProcessCrashed, ProcessHalted, ProcessStarted,
                    DiskWiped, DiskRestored>();
  }
  [[nodiscard]] FactSet audits() const override { return fact_set<fact::DiskHarmed>(); }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;

 private:
  [[nodiscard]] bool is_full(NodeId node) const;

  RunRecord& record_;
  bool has_capacity_ = false;
  TreeMap<NodeId, std::string> steps_;                // the last that could stop or start each node
  TreeMap<NodeId, std::size_t> latest_;               // in RunRecord::outages
  TreeMap<NodeId, std::vector<std::string>> harmed_;  // files, until the node next stops
  TreeMap<std::string, std::vector<NodeId>> full_;    // disks, by step
  TreeMap<std::string, std::vector<NodeId>> failing_;  // likewise
};

}  // namespace rejoin::sim
