// The recovery phase: all faults end, the nodes of limits.must-recover (the core) are started, and
// the cluster is left alone. Liveness is checked on the state in which it ends.
//
// Invariants:
// 1. It ends when nothing has changed or been pending (pending_work.hpp) for limits.settle-quiet,
//    or at its deadline. Progress (recovery_progress.hpp) only says how to judge the deadline.
// 2. The deadline is limits.settle after the beginning, or after the last time bound that the
//    caller has waited for.
// 3. Without a core nothing is started: the dead stay dead.
// 4. A core node comes back on its own disk. If it then halts for a reason that the simulator has
//    given it, it gets an empty one, as from an operator: at once after damage, or else at the
//    third try.
// 5. The core need not recover if the voters have lost their majority (sim/invariants/voters.hpp).
// 6. A node that has left, that an operator has removed, or that belongs to another cluster is no
//    longer of the core.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/run/recovery/pending_work.hpp"
#include "sim/run/recovery/recovery_progress.hpp"
#include "sim/run/timeline/timeline.hpp"
#include "sim/system/end.hpp"

namespace rejoin::sim {

class LastPhase final : public RunObserver {
 public:
  LastPhase(const RunView& run, Kernel& kernel, Timeline& timeline, const Aftermath& aftermath)
      : run_(run),
        schedule_(run.schedule),
        kernel_(kernel),
        world_(run.world),
        timeline_(timeline),
        work_(run, aftermath) {}

  [[nodiscard]] FactSet interests() const override {
    return PendingWork::kInterests | fact_set<fact::ProcessHalted>();
  }
  [[nodiscard]] FactSet audits() const override { return fact_set<fact::PassScheduled>(); }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;

  // While it makes progress, the phase may outlast its deadline by `extra`.
  void begin(Duration extra);
  // Goes on after operations that followed its end, with a new deadline.
  void resume();
  // Null before the phase.
  [[nodiscard]] RecoveryProgress* progress() { return progress_ ? &*progress_ : nullptr; }
  // The next time at which the phase may end.
  [[nodiscard]] MonotonicTime next_look() const;
  // Call it when no event is left before that time. `awaited` is the end of a time bound that the
  // run has to wait for. It may start nodes of the core. None: the phase goes on.
  [[nodiscard]] std::optional<End> look(MonotonicTime awaited);
  [[nodiscard]] std::optional<MonotonicTime> next_pass() const { return work_.next_pass(); }
  // Whether all faults are over and these two, which are up, can talk to each other, both ways.
  [[nodiscard]] bool can_talk(NodeId a, NodeId b) const;
  // What the core lacks, in sentences (unless no promises are asked for), and the row of the table.
  void finish(RunRecord& record, const WriteTally& writes) const;
  // Tells each violation of the final state how the phase ended.
  void annotate(RunRecord& record, bool has_retried_in_vain) const;

 private:
  static constexpr std::uint32_t kTriesMax = 3;

  struct Past {
    std::optional<fact::ProcessHalted> halt{};  // of its last process
    bool is_explained = false;                  // by the simulator's record
    std::uint32_t tries = 0;
  };

  bool revive();
  [[nodiscard]] std::vector<std::string> settings_to_await_pass() const;
  [[nodiscard]] bool has_halted(NodeId node, HaltCode code) const;
  void warn_of_outsiders(RunRecord& record, bool must_recover) const;

  const RunView& run_;
  const Schedule& schedule_;
  Kernel& kernel_;
  const World& world_;
  Timeline& timeline_;
  PendingWork work_;
  std::optional<RecoveryProgress> progress_;
  TreeMap<NodeId, Past> past_;  // of the nodes that have ever started
  std::vector<NodeId> core_;
  std::vector<std::string> started_;  // for the row
  std::vector<std::string> pending_;  // at the last look
  MonotonicTime began_{};
  MonotonicTime looked_{};
  MonotonicTime earliest_look_{};
  MonotonicTime deadline_{};
  Duration extra_{};
};

}  // namespace rejoin::sim
