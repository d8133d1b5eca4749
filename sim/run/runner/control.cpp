#include "sim/run/runner/control.hpp"

#include <variant>

namespace rejoin::sim {

void probe_without_faults(const Schedule& schedule, const RunOptions& options,
                          const ProbeWitness& witness) {
  Schedule control = schedule;
  for (Step& step : control.timeline) {
    if (std::holds_alternative<trigger::When>(step.trigger)) step.trigger = trigger::Next{};
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    // A command may load data.
    if ((inject != nullptr && inject->fault != "run") ||
        std::holds_alternative<action::End>(step.action))
      step.action = action::Wait{};
  }
  const Dispatch outer = options.dispatch == nullptr ? Dispatch{} : *options.dispatch;
  (void)run(control, {.expectations = false,
                      .dispatch = options.dispatch,
                      .verdict_only = true,
                      .probe_witness = witness});
  if (options.dispatch != nullptr) *options.dispatch = outer;
}

}  // namespace rejoin::sim
