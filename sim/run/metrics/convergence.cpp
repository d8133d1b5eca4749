#include "sim/run/metrics/convergence.hpp"

#include <algorithm>
#include <string>
#include <variant>

namespace rejoin::sim {

namespace {

// The faults that Network::heal ends.
bool is_ended_by_heal(const action::Inject& inject) {
  constexpr std::string_view kCuts[] = {"bridge",
                                        "clog",
                                        "cut",
                                        "flap",
                                        "isolate",
                                        "link-down",
                                        "partial-partition",
                                        "partition",
                                        "random-partition",
                                        "ring"};
  if (inject.fault == "site-down") return inject.params.get<std::string>("mode") != "crash";
  return std::ranges::find(kCuts, inject.fault) != std::end(kCuts);
}

}  // namespace

void Convergence::on_injected(const Step& step) {
  last_fault_ = injected_;
  const auto& inject = std::get<action::Inject>(step.action);
  if (is_ended_by_heal(inject)) healable_.insert(step.label);
  if (inject.fault == "heal") healed_.merge(healable_);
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
  return std::ranges::any_of(schedule_.timeline, [label](const Step& step) {
    if (const auto* end = std::get_if<action::End>(&step.action)) return end->label == label;
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    return inject != nullptr && inject->lasts.has_value() && step.label == label;
  });
}

Duration Convergence::time() const {
  const MonotonicTime from =
      last_repair_ >= recovery_ ? std::max(last_fault_, recovery_) : last_fault_;
  return std::max(Duration(), last_repair_ - from);
}

}  // namespace rejoin::sim
