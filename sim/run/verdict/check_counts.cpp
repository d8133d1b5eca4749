#include "sim/run/verdict/check_counts.hpp"

#include <algorithm>

namespace rejoin::sim {

namespace {

// Excludes an operator's maintenance and commands. Duplicated messages are harmless, but a fault.
bool disturbs_cluster(const Step& step) {
  const FaultSpec& fault = *Faults::find(std::get<action::Inject>(step.action).fault);
  const FaultTraits& traits = fault.traits;
  if (traits.heals || (!traits.command.empty() && !traits.is_rolling)) return false;
  return !traits.is_harmless || fault.kind == FaultClass::network;
}

}  // namespace

FactSet CheckCounts::interests() const {
  return fact_set<fact::ProcessStarted, fact::FaultEnded>();
}

void CheckCounts::after_fact(MonotonicTime /*at*/, const FactSource& source, const Fact& fact) {
  if (const auto* const ended = std::get_if<fact::FaultEnded>(&fact)) {
    std::erase_if(idle_faults_,
                  [&](std::size_t step) { return schedule_.timeline[step].label == ended->label; });
  } else if (!source.twin) {
    first_scheduled_.erase(source.node);
  }
}

void CheckCounts::on_injected(const Step& step, const std::string& /*says*/,
                              const Injection& injection) {
  if (checks_before_fault_ || injection.touched == 0 || !disturbs_cluster(step)) return;
  idle_faults_.push_back(static_cast<std::size_t>(&step - schedule_.timeline.data()));
}

void CheckCounts::look_for_effect(const Timeline& timeline) {
  const auto has_effect = [&timeline](std::size_t step) { return timeline.done_by(step) != 0; };
  if (std::ranges::none_of(idle_faults_, has_effect)) return;
  checks_before_fault_ = judges_.judged();
  idle_faults_.clear();
}

// The mechanisms of a process set their first timers together, and the next when a pass begins.
void CheckCounts::on_pass_scheduled(MonotonicTime at, const FactSource& source) {
  is_periodic_ = true;
  if (has_run_pass_ || source.twin) return;
  has_run_pass_ = first_scheduled_.try_emplace(source.node, at).first->second < at;
}

void CheckCounts::add_to(RunRecord& record) const {
  VerdictScope& scope = record.scope;
  scope.counted_runs = 1;
  scope.faulted_runs = checks_before_fault_ ? 1 : 0;
  scope.periodic_runs = is_periodic_ ? 1 : 0;
  scope.runs_with_pass = has_run_pass_ ? 1 : 0;
  for (const std::string& name : schedule_.check) scope.listed[name] = 1;
  for (const auto& [name, checks] : record.judged) {
    if (is_search_goal(name)) continue;
    const bool is_checked = checks != 0 && !scope.undecided.contains(name);
    scope.checked[name] = is_checked ? 1 : 0;
    if (!is_checked || !checks_before_fault_) continue;
    const auto before = checks_before_fault_->find(name);
    if (before == checks_before_fault_->end() || before->second < checks)
      scope.checked_after_fault[name] = 1;
  }
}

}  // namespace rejoin::sim
