// The metrics of MetricOf::cost: what a strategy costs the operator of a cluster.
//
// A repair lasts from the end of an outage, or from its start if the node is replaced, until every
// partition has all its copies and they have caught up. Writes that are merely on their way prolong
// it only for a replica that is still catching up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/node/storage_use.hpp"
#include "sim/builtin/measures/client_stalls.hpp"
#include "sim/builtin/measures/day_traffic.hpp"
#include "sim/builtin/measures/recovery_phases.hpp"
#include "sim/builtin/measures/repair_causes.hpp"
#include "sim/builtin/measures/repair_ledger.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/system/measures/figures.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class Costs final : public RunObserver {
 public:
  struct Period {
    MonotonicTime from{};
    Duration length{};
  };

  Costs(const RunView& run, const StorageUse& storage)
      : run_(run),
        storage_(storage),
        upkeep_(run.schedule.node),
        phases_(run.schedule.node.sync.fetch_timeout) {}

  // Whether a run of the schedule measures them without being asked.
  [[nodiscard]] static bool are_needed_by(const Schedule& schedule);

  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void on_fired(const Step& step) override { on_workload(step, 1); }
  void on_drained(const Step& step, MonotonicTime /*last_invoked*/) override {
    on_workload(step, -1);
  }
  // `bytes` is the size of the message at full scale.
  void on_repair_sent(Address from, Address to, ByteView frame, const Tag& tag,
                      std::uint64_t bytes);
  void add_to(RunRecord& record);
  // After the metrics of a scaled run have been scaled up.
  void add_totals(RunRecord& record);
  [[nodiscard]] const RepairLedger& ledger() const { return ledger_; }
  [[nodiscard]] const RecoveryPhases& phases() const { return phases_; }
  [[nodiscard]] const RepairCauses& causes() const { return causes_; }
  // The period that `redundant_after_ns` measures.
  [[nodiscard]] Period longest_repair() const;
  // When the repair that is under way began. None if no copy is behind.
  [[nodiscard]] std::optional<MonotonicTime> repairing_since() const {
    return is_repairing() ? std::optional(outage_ended_) : std::nullopt;
  }
  [[nodiscard]] bool has_stale_copies() const;
  // The last start or end of an outage.
  [[nodiscard]] MonotonicTime last_outage() const { return outage_ended_; }

 private:
  void in_steady_state(MonotonicTime at, const Fact& fact);
  void end_steady_state();
  void on_workload(const Step& step, int change);
  void on_operation(MonotonicTime at, const Operation& operation, bool has_failed);
  // True if the fact changes no copy.
  bool absorb_repair(NodeId node, const Fact& fact);
  void look_at_key(MonotonicTime at, const Key& key, bool is_acknowledged);
  [[nodiscard]] bool is_repairing() const { return !behind_.empty() || is_replacing_; }
  void begin_repair(MonotonicTime at, bool ends_fault);
  void look_at(MonotonicTime at, NodeId node, const KeyHistory& history, bool may_add);
  [[nodiscard]] bool is_in_pass(NodeId node, PartitionId partition) const;
  void on_repair_write(MonotonicTime at, NodeId node, const Key& key);
  void look_at_all(MonotonicTime at);
  void count_copies(CostDetails& details) const;
  void count_unrepaired(CostDetails& details) const;

  const RunView& run_;
  const StorageUse& storage_;
  Upkeep upkeep_;
  RecoveryPhases phases_;
  DayTraffic day_;
  RepairCauses causes_;
  RepairLedger ledger_{run_};
  Ledger steady_;                                   // until the first fault
  std::uint64_t idle_polls_ = 0;                    // the bytes before the first workload
  TreeSet<std::pair<PartitionId, NodeId>> passes_;  // under way
  bool lacks_passes_ = false;
  bool is_replacing_ = false;  // a staged move is under way for a partition with a removed owner
  TreeSet<std::pair<NodeId, PartitionId>> catching_up_;
  std::uint64_t snapshots_ = 0;  // that the Raft groups of partitions installed
  std::uint64_t daily_polls_ = 0;
  bool is_steady_ = true;
  bool has_only_crashes_ = true;
  bool has_traffic_ = false;  // an operation has returned since the last outage
  TreeSet<std::pair<std::size_t, NodeId>> behind_;  // copies, by KeyHistory::number
  std::uint64_t view_ = 0;                          // World::view, when all were looked at
  MonotonicTime outage_ended_{};
  MonotonicTime caught_up_{};
  Period longest_repair_{};  // of the earlier outages
  Latencies latencies_;      // of operations that ended during a repair
  ClientStalls stalls_;
  std::vector<FaultEdge> edges_;
};

}  // namespace rejoin::sim
