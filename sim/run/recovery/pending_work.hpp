// The work that is under way or due in the recovery phase, which therefore has to go on.
//
// It does not depend on the checks of the run. A difference that nothing is repairing is not
// pending, and neither is a periodic pass that has not begun.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class PendingWork {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::ProcessStarted, fact::GateOpened, fact::RepairStarted, fact::RepairFailed,
               fact::RepairCompleted>();

  PendingWork(const RunView& run, const Aftermath& aftermath) : run_(run), aftermath_(aftermath) {}

  // Takes the facts of kInterests and PassScheduled, from the start of the run.
  void absorb(MonotonicTime at, NodeId node, const Fact& fact);

  // A noun phrase for each kind of work. `core`: the nodes that have to become members.
  [[nodiscard]] std::vector<std::string> at(MonotonicTime now, MonotonicTime deadline,
                                            const std::vector<NodeId>& core) const;
  // Whether the node repairs a partition that it owns, or has to try that again. A repair that
  // has no leader to wait for does not count.
  [[nodiscard]] bool is_unrepaired(NodeId node) const;
  // Those of its partitions that it has stopped following, as `diverged: stop` tells it to.
  [[nodiscard]] std::vector<PartitionId> diverged_partitions(NodeId node) const;
  // On any running node. None if no mechanism has scheduled one.
  [[nodiscard]] std::optional<MonotonicTime> next_pass() const;
  // Whether the running owners of some key store different values.
  [[nodiscard]] bool any_copies_differ() const;

 private:
  // Of a node's current process.
  struct Repairs {
    TreeMap<PartitionId, bool> active{};  // true: it is tried again if it fails
    TreeSet<PartitionId> failed{};
    TreeSet<PartitionId> diverged{};
    std::optional<MonotonicTime> pass_failed{};
    TreeSet<MonotonicTime> passes{};            // that are scheduled
    TreeMap<PartitionId, std::size_t> in_vain;  // passes completed since `unchanged_since`
    MonotonicTime unchanged_since{};
  };

  [[nodiscard]] bool is_hint_due() const;
  [[nodiscard]] bool member_lags() const;
  [[nodiscard]] bool copies_differ(const TreeSet<PartitionId>& partitions) const;
  [[nodiscard]] TreeSet<PartitionId> compared_partitions(MonotonicTime now) const;
  [[nodiscard]] TreeSet<PartitionId> electing_partitions() const;

  const RunView& run_;
  const Aftermath& aftermath_;
  TreeMap<NodeId, Repairs> repairs_;
};

}  // namespace rejoin::sim
