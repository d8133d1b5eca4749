// The last phase of a run: every fault that can be taken back is, the core of the cluster is
// started, and the world is left alone until it is quiet. Liveness is judged on what comes of it.
//
// Invariants:
// 1. Without a core (Limits::core) nothing is started: the dead stay dead.
// 2. A core node comes back on its own disk. If it then finds that disk corrupt (StorageCorrupt),
//    or stops by itself twice, it gets an empty one, as from an operator.
// 3. With a core, quiet means besides that each node of it is up, a member, and has no repair left.
// 4. Where faults end, nobody who is up lags behind the leader's log when it is over, unless its
//    time was up.
// 5. The core need not recover if the voters have lost their majority (sim/invariants/voters.hpp).
// 6. A node that has left, that an operator has removed, or that belongs to another cluster is no
//    longer of the core.
// 7. Once faults are over, the quiet time starts again if it ends while a node with stale copies is
//    repairing. A slow pass of anti-entropy changes nothing until it reaches the stale key.
// 8. It also starts again after a slow disk operation, and while a hint waits for a reachable owner
//    that lacks its write.
// 9. And while live copies differ, if a pass of anti-entropy is held up by a peer that is down.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/run/observers/observer.hpp"
#include "sim/run/timeline/timeline.hpp"

namespace rejoin::sim {

class LastPhase final : public RunObserver {
 public:
  LastPhase(const Schedule& schedule, Kernel& kernel, const World& world, Timeline& timeline)
      : schedule_(schedule), kernel_(kernel), world_(world), timeline_(timeline) {}

  [[nodiscard]] FactSet interests() const override {
    return fact_set<fact::ProcessStarted, fact::ProcessHalted, fact::StorageCorrupt,
                    fact::GateOpened, fact::DiskWiped, fact::DiskRestored, fact::RepairStarted,
                    fact::RepairFailed, fact::RepairCompleted>();
  }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;

  void begin();
  // When it will have been quiet for long enough, unless something changes.
  [[nodiscard]] MonotonicTime quiet_at() const;
  // Whether the run is over, when the next event is later than that. May start nodes of the core.
  [[nodiscard]] bool is_over();
  // Whether a longer limits.settle would have let the run continue.
  [[nodiscard]] bool would_go_on_after(MonotonicTime limit) const;
  // The cluster has to be quiet for limits.settle_quiet from now on.
  void restart_quiet();
  // Whether all faults are over and these two, which are up, can talk to each other, both ways.
  [[nodiscard]] bool can_talk(NodeId a, NodeId b) const;
  // What the core lacks, in sentences (unless no promises are asked for), and the row of the table.
  void finish(RunRecord& record) const;

 private:
  static constexpr std::uint32_t kTriesMax = 3;

  struct Past {
    bool started = false;            // at any time: who never was is not ours to start
    bool corrupt = false;            // what it read back was not what it wrote
    std::string halted{};            // why this process stopped by itself
    std::set<PartitionId> failed{};  // repairs that failed and were not completed since
    std::set<PartitionId> optional{};  // the last repair was a periodic pass, or a copy for a move
    std::set<PartitionId> active{};  // repairs under way, including periodic passes
    std::map<PartitionId, NodeId> pass_peers{};    // of the periodic passes among `active`
    std::optional<MonotonicTime> held_up_until{};  // when a pass last gave up on a dead peer
    std::uint32_t tries = 0;
  };

  bool revive();
  [[nodiscard]] bool is_hint_due() const;
  [[nodiscard]] bool awaits_rejoin() const;
  [[nodiscard]] bool has_recovered() const;
  void warn_of_outsiders(RunRecord& record, bool must_recover) const;
  [[nodiscard]] bool somebody_lags() const;
  [[nodiscard]] bool is_stale_node_repairing() const;
  [[nodiscard]] bool is_pass_held_up() const;
  [[nodiscard]] bool is_whole(NodeId node) const;
  [[nodiscard]] bool repairs(NodeId node) const;

  const Schedule& schedule_;
  Kernel& kernel_;
  const World& world_;
  Timeline& timeline_;
  std::map<NodeId, Past> past_;
  std::vector<NodeId> core_;
  std::vector<std::string> started_;  // for the row
  bool begun_ = false;
  MonotonicTime began_{};
  MonotonicTime quiet_from_{};
  std::optional<std::uint64_t> looked_at_;  // World::order, when it was last found not to be over
  bool had_recovered_ = false;              // at `looked_at_`
};

}  // namespace rejoin::sim
