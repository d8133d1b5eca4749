#include "sim/system/measures/convergence.hpp"
#include "model/algo.hpp"
#include "sim/faults/fault.hpp"

#include <algorithm>
#include <string>
#include <variant>

namespace rejoin::sim {

void Convergence::on_injected(const Step& step) {
  last_fault_ = injected_;
  const FaultTraits traits = traits_of(step);
  if (traits.ended_by_heal) healable_.insert(step.label);
  if (traits.heals) healed_.merge(healable_);
}

void Convergence::on_fault(MonotonicTime at, const Fact& fact) {
  if (std::holds_alternative<fact::FaultInjected>(fact)) {
    injected_ = at;
  } else if (const auto* ended = std::get_if<fact::FaultEnded>(&fact)) {
    if (healed_.contains(ended->label)) return;
    (is_ended_by_scenario(ended->label) ? last_fault_ : recovery_) = at;
  } else {
    last_fault_ = at;
  }
}

bool Convergence::is_ended_by_scenario(std::string_view label) const {
  return algo::any_of(schedule_.timeline, [label](const Step& step) {
    if (const auto* end = std::get_if<action::End>(&step.action)) return end->label == label;
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    return inject != nullptr && inject->lasts.has_value() && step.label == label;
  });
}

MonotonicTime Convergence::began() const {
  return last_repair_ >= recovery_ ? std::max(last_fault_, recovery_) : last_fault_;
}

Duration Convergence::time() const {
  return std::max(Duration(), last_repair_ - began());
}

}  // namespace rejoin::sim
