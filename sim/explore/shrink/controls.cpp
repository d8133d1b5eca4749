#include "sim/explore/shrink/controls.hpp"

#include "model/algo.hpp"
#include "model/unmet.hpp"
#include "sim/explore/shrink/reductions.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

bool is_failed_command(const Signature& signature) {
  return signature.code == unmet::kOperatorStep.code;
}

Schedule control_of(const Schedule& schedule, const Signature& failure) {
  std::vector<bool> is_removed;
  for (const Step& step : schedule.timeline) {
    const bool is_fault = std::holds_alternative<action::Inject>(step.action) ||
                          std::holds_alternative<action::End>(step.action);
    const bool stays = is_failed_command(failure) && !traits_of(step).command.empty();
    is_removed.push_back(is_fault && !stays);
  }
  return without_steps(schedule, is_removed);
}

bool breaks_command(const Trial& candidate, const Trial& original) {
  return algo::any_of(candidate.signatures, [&original](const Signature& each) {
    return is_failed_command(each) && !original.shows(each);
  });
}

}  // namespace rejoin::sim
