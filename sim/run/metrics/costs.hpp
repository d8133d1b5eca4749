// The metrics of MetricOf::cost: what a strategy costs the operator of a cluster.
//
// The steady state lasts until the first fault. A repair lasts from the end of an outage until the
// copies that were behind then are current. Writes that are merely on their way do not prolong it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocols/store/storage_use.hpp"
#include "sim/run/observers/observer.hpp"

namespace rejoin::sim {

class Costs final : public RunObserver {
 public:
  explicit Costs(const RunView& run) : run_(run) {}

  // Whether a run of the schedule measures them without being asked.
  [[nodiscard]] static bool are_needed_by(const Schedule& schedule);

  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void add_to(RunRecord& record, const StorageUse& storage) const;

 private:
  void look_at(MonotonicTime at, NodeId node, const KeyHistory& history, bool may_add);
  void look_at_all(MonotonicTime at);
  [[nodiscard]] bool is_fully_redundant() const;

  const RunView& run_;
  std::optional<MonotonicTime> first_fault_;
  std::uint64_t steady_bytes_ = 0;                   // of repairs, before it
  std::set<std::pair<std::size_t, NodeId>> behind_;  // copies, by KeyHistory::number
  std::uint64_t view_ = 0;                           // World::view, when all were looked at
  MonotonicTime outage_ended_{};
  MonotonicTime caught_up_{};
  std::vector<Duration> latencies_;  // of operations that were answered during a repair
};

}  // namespace rejoin::sim
