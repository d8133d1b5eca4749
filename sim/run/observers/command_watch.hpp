// Decides whether the failure of an operator's command says something about the system.
//
// It does unless a fault was in force, or a node was not ready, at any moment between the start of
// the step and its end. Only the simulator's own state counts, and never the command's output.
#pragma once

#include <string>

#include "model/tree_map.hpp"
#include "sim/run/timeline/timeline.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class CommandWatch final : public RunObserver {
 public:
  CommandWatch(const Schedule& schedule, Kernel& kernel) : schedule_(schedule), kernel_(kernel) {}

  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void on_completed(const Step& step) override;

  // Reports the commands that failed. Without `expectations`, a disturbed one is only a warning.
  void add_to(RunRecord& record, const Timeline& timeline, bool expectations) const;

 private:
  [[nodiscard]] bool has_unready_node() const;
  void disturb_running() { disturbed_.insert(running_.begin(), running_.end()); }

  const Schedule& schedule_;
  Kernel& kernel_;
  bool has_had_fault_ = false;
  // These hold the labels of steps.
  TreeSet<std::string> in_force_;
  TreeSet<std::string> running_;
  TreeSet<std::string> disturbed_;
};

}  // namespace rejoin::sim
