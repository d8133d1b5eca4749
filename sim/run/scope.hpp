// Decides which guarantees applied to a run, and finds the anomalies that no check covered.
//
// A run checks every guarantee that its settings allow. At its end, those are withdrawn whose
// conditions the faults really broke. A violation of safety from before that moment stays.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/run/observers/observer.hpp"
#include "sim/run/systems/system.hpp"

namespace rejoin::sim {

class ScopeObserver final : public RunObserver {
 public:
  ScopeObserver(const RunView& run, const System& system) : run_(run), system_(system) {}

  [[nodiscard]] FactSet interests() const override {
    return fact_set<fact::FaultInjected, fact::ProcessCrashed, fact::ProcessHalted,
                    fact::OperationReturned>();
  }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;

  // The record has its faults, violations and counts of checks.
  void apply_guarantees(RunRecord& record) const;
  void add_uncovered(RunRecord& record, std::uint64_t keys_with_losses) const;

 private:
  struct Strike {
    const Step* step = nullptr;
    MonotonicTime at{};
    std::vector<NodeId> nodes{};
  };

  void on_read(const Operation& read);
  [[nodiscard]] Damage damage_until(MonotonicTime time, const RunRecord& record) const;
  void sort_out_violations(const std::vector<Promise>& promises, RunRecord& record) const;

  const RunView& run_;
  const System& system_;
  std::vector<NodeId> targets_;  // of the fault that is being injected
  std::vector<Strike> strikes_;
  std::set<NodeId> failing_disks_;
  std::map<NodeId, MonotonicTime> first_crash_;
  std::map<NodeId, MonotonicTime> first_power_loss_;
  std::uint64_t stale_reads_ = 0;
  std::set<Key> resurrected_;
};

}  // namespace rejoin::sim
