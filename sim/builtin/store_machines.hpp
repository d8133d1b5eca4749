// The time bounds that follow from the settings of the built-in store, and the excuses for them.
#pragma once

#include "model/tree_map.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/invariants/world/stopped_followers.hpp"
#include "sim/system/health/machine_view.hpp"

namespace rejoin::sim {

class StoreMachines final : public MachineView {
 public:
  StoreMachines(const RunView& run, Kernel& kernel);

  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;

  [[nodiscard]] TimeBound time_to_serve(const Operation& operation) const override;
  [[nodiscard]] TimeBound time_to_lead(std::optional<PartitionId> partition) const override;
  [[nodiscard]] TimeBound time_to_detect() const override;
  [[nodiscard]] std::uint32_t failure_limit() const override;
  [[nodiscard]] std::uint64_t backlog_bytes() const override { return needs_.log_bytes; }
  [[nodiscard]] const Params* hint_params() const override;

 private:
  [[nodiscard]] Duration repair_round_trip() const;
  [[nodiscard]] bool is_in_core(NodeId node) const;
  [[nodiscard]] Duration time_to_copy() const;
  [[nodiscard]] TimeBound time_with_leader(PartitionId partition) const;
  [[nodiscard]] TimeBound time_without_leader(const Operation& operation) const;
  [[nodiscard]] const Excuse* why_no_quorum(const Operation& operation) const;
  [[nodiscard]] std::size_t healthy_owners(PartitionId partition) const;

  Duration repair_round_trip_;
  ServiceNeeds needs_;
  std::uint64_t written_bytes_ = 0;
  MonotonicTime copied_{};  // when a repair last brought a record
  TreeMap<NodeId, TreeSet<PartitionId>> fenced_;
  StoppedFollowers stopped_;
};

}  // namespace rejoin::sim
