// Fills the counters of VerdictScope for one run, which a search adds up to say how much it
// checked.
//
// An invariant counts as checked after a fault if its number of checks grew after the first fault
// had done something, such as dropping a message. Being injected is not enough.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/judges.hpp"
#include "sim/run/timeline/timeline.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class CheckCounts final : public RunObserver {
 public:
  CheckCounts(const Schedule& schedule, const Judges& judges)
      : schedule_(schedule), judges_(judges) {}

  // Call it before the checkers see a fact, and before their final checks.
  void before_checks(const Timeline& timeline) {
    if (!idle_faults_.empty()) look_for_effect(timeline);
  }
  // Call it after the verdict, which can still leave invariants undecided.
  void add_to(RunRecord& record) const;

  [[nodiscard]] FactSet interests() const override;
  [[nodiscard]] FactSet audits() const override { return fact_set<fact::PassScheduled>(); }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;

 private:
  void look_for_effect(const Timeline& timeline);
  void on_pass_scheduled(MonotonicTime at, const FactSource& source);

  const Schedule& schedule_;
  const Judges& judges_;
  std::vector<std::size_t> idle_faults_;  // steps in force, until any of them has had an effect
  std::optional<TreeMap<std::string, std::uint64_t>> checks_before_fault_;
  TreeMap<NodeId, MonotonicTime> first_scheduled_;  // by the node's current process
  bool is_periodic_ = false;
  bool has_run_pass_ = false;
};

}  // namespace rejoin::sim
