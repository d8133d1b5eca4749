#include "sim/run/verdict/check_counts.hpp"

#include "model/algo.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

namespace {

// Excludes an operator's maintenance and commands. Duplicated messages are harmless, but a fault.
bool disturbs_cluster(const Step& step) {
  const FaultSpec& fault = *Faults::find(std::get<action::Inject>(step.action).fault);
  const FaultTraits& traits = fault.traits;
  if (traits.heals || (!traits.command.empty() && !traits.is_rolling)) return false;
  return !traits.is_harmless || fault.kind == FaultClass::network;
}

void note_internal_checks(const Schedule& schedule, RunRecord& record) {
  const std::vector<std::string> required = required_invariants(schedule);
  for (const auto& [name, checks] : record.judged) {
    const InvariantSpec* const spec = Invariants::find(name);
    if (spec != nullptr && !spec->traits.is_main && algo::count(required, name) == 0)
      record.scope.internal[name] = 1;
  }
}

// Readers of a PASS assume that writes survive and that replicas converge, unless they are told.
void note_unchecked_properties(const World& world, RunRecord& record) {
  if (!record.served.contains("creations")) return;
  VerdictScope& scope = record.scope;
  for (const InvariantSpec& spec : Invariants::all()) {
    if (!spec.traits.reads_replicas) continue;
    const std::string name(spec.name);
    const bool is_durability = spec.traits.finds_lost_writes;
    // A linearizable history has lost no write that it reads.
    if (is_durability ? record.judged.contains("linearizable") : world.copies_wanted() < 2)
      continue;
    const bool is_checked = scope.checked.contains(name) && scope.checked.at(name) != 0;
    const bool is_weakened = scope.withdrawn.contains(name) ||
                             (!is_durability && algo::count(record.diagnoses, "copies-only-counted",
                                                            &Diagnosis::code) != 0);
    if ((is_checked && !is_weakened) || scope.undecided.contains(name)) continue;
    scope.unchecked[is_durability ? "durability" : "convergence"] = {
        is_checked ? "in-part" : "not-at-all", name};
  }
}

}  // namespace

FactSet CheckCounts::interests() const {
  return fact_set<fact::ProcessStarted, fact::FaultEnded>();
}

void CheckCounts::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (const auto* const ended = std::get_if<fact::FaultEnded>(&fact)) {
    algo::erase_if(idle_faults_, [&](std::size_t step) {
      return schedule_.timeline[step].label == ended->label;
    });
  } else if (is_any<fact::PassScheduled>(fact)) {
    on_pass_scheduled(at, source);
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
  if (algo::none_of(idle_faults_, has_effect)) return;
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
  note_internal_checks(schedule_, record);
  note_unchecked_properties(judges_.world(), record);
}

}  // namespace rejoin::sim
