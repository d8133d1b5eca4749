#include "sim/run/activity.hpp"

#include <algorithm>
#include <string>
#include <variant>

#include "model/system.hpp"
#include "sim/run/targets.hpp"

namespace rejoin::sim {

namespace {

// Time for a restart and an election.
constexpr Duration kRecoveryAfterFault = 5s;

// The file expects a violation, or says how many operations fail.
bool expects_failures(const Expectation& expect) {
  return !expect.violates.empty() || std::ranges::any_of(expect.metrics, [](const auto& metric) {
    const auto& [name, bound] = metric;
    if (name == "acknowledged_writes") return bound.equals == 0 || bound.at_most == 0;
    const bool counts_failures = name == "failed_operations" || name == "abandoned_operations" ||
                                 name == "unavailable_reads";
    return counts_failures && (bound.equals > 0 || bound.at_least > 0);
  });
}

}  // namespace

void Activity::on_injected(MonotonicTime at, const action::Inject& inject,
                           const Injection& injection) {
  if (injection.touched != 0) {
    last_fault_ = at;
    if (injection.end) ++faults_in_force_;
    return;
  }
  // A restart that applies only to a node that is down has not missed one that is up.
  const bool is_conditional = inject.params.has("if_down") && inject.params.get<bool>("if_down");
  if (inject.may_miss && !is_conditional) ++record_.missed[inject.fault];
}

void Activity::absorb(MonotonicTime at, const Fact& fact) {
  if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    count(returned->operation);
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    count(abandoned->operation);
  } else if (std::holds_alternative<fact::FaultEnded>(fact)) {
    --faults_in_force_;
    last_fault_ = at;
  } else {
    shows_leader_ = true;
  }
}

void Activity::count(const Operation& operation) {
  if (operation.kind == OperationKind::configure) return;
  Outcomes& outcomes = operation.kind == OperationKind::read ? reads_ : writes_;
  if (operation.result != ResultKind::none && operation.result != ResultKind::unavailable) {
    ++outcomes.succeeded;
  } else if (outcomes.succeeded == 0 && !outcomes.unexplained) {
    outcomes.unexplained = !is_explained(operation);
  }
}

bool Activity::is_explained(const Operation& failed) const {
  if (faults_in_force_ != 0) return true;
  if (last_fault_ && failed.invoked <= *last_fault_ + kRecoveryAfterFault) return true;
  const auto step = std::ranges::find(schedule_.timeline, failed.label, &Step::label);
  if (step == schedule_.timeline.end()) return false;
  const auto* const operate = std::get_if<action::Operate>(&step->action);
  return operate != nullptr && operate->expect == failed.result;
}

void Activity::finish() {
  const Expectation& expect = schedule_.expect;
  const auto note = [&](const std::string& kind, const Outcomes& outcomes) {
    const bool is_excused = !outcomes.unexplained || expects_failures(expect) ||
                            std::ranges::count(expect.vacuous, kind) != 0;
    if (outcomes.succeeded != 0 || !is_excused) record_.served[kind] = outcomes.succeeded;
  };
  note("writes", writes_);
  note("reads", reads_);

  // Programs cannot show a leader, which System::doubts says before they run.
  const SystemSpec* const spec = spec_of(schedule_.cluster.system);
  if (spec == nullptr || spec->is_program || shows_leader_) return;
  if (const Step* const step = first_step_at_leader(schedule_)) {
    record_.warnings.push_back("step " + step->label +
                               " targets `leader`, but no node ever reported whether it leads");
  }
}

}  // namespace rejoin::sim
