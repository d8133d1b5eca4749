// Measures `converged_after_ns`: the time from the last fault to the last write of a repair.
//
// Invariants:
// 1. Both the start and the end of a fault count, however the scenario spells the end: `for`,
//    `end`, `heal` or `restart`. So do a crash and a start that a fault causes later.
// 2. A step that changes nothing does not count: a fault that touched nothing, or the end of a
//    partition that `heal` has already ended.
// 3. A fault that the scenario never ends is a background condition. When the recovery phase ends
//    it, that counts only if a repair writes afterwards.
//
// Not here: whether the replicas agree at the end.
#pragma once

#include <string_view>

#include "model/facts.hpp"
#include "model/schedule.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class Convergence {
 public:
  // The schedule must outlive this object.
  explicit Convergence(const Schedule& schedule) : schedule_(schedule) {}

  // Call for each step whose fault touched something, after its FaultInjected.
  void on_injected(const Step& step);
  void on_fact(MonotonicTime at, const Fact& fact) {
    if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
      if (written->stored && written->cause == fact::WriteCause::repair) last_repair_ = at;
    } else if (is_any<fact::FaultInjected, fact::FaultEnded, fact::ProcessStarted,
                      fact::ProcessCrashed>(fact)) {
      on_fault(at, fact);
    }
  }

  // For a system whose repairs are known only by their effect.
  void on_repair(MonotonicTime at) { last_repair_ = at; }

  // Whether a fault that may count began or ended at that time.
  [[nodiscard]] bool has_changed_at(MonotonicTime at) const {
    return last_fault_ == at || recovery_ == at;
  }
  // Without the end of a background condition.
  [[nodiscard]] MonotonicTime last_fault() const { return last_fault_; }
  // The time from which it counts.
  [[nodiscard]] MonotonicTime began() const;
  // Zero if no repair wrote after the last fault.
  [[nodiscard]] Duration time() const;

 private:
  void on_fault(MonotonicTime at, const Fact& fact);
  [[nodiscard]] bool is_ended_by_scenario(std::string_view label) const;

  const Schedule& schedule_;
  TreeSet<std::string_view> healable_;  // labels of the faults that the next `heal` ends
  TreeSet<std::string_view> healed_;
  MonotonicTime injected_{};  // the last FaultInjected, which may have touched nothing
  MonotonicTime last_fault_{};
  MonotonicTime recovery_{};  // when the recovery phase ended a fault
  MonotonicTime last_repair_{};
};

}  // namespace rejoin::sim
