#include <algorithm>

#include "model/tree_map.hpp"
#include "sim/explore/shrink/reductions.hpp"

namespace rejoin::sim {

std::optional<Duration> recovery_time(const Schedule& schedule,
                                      const TreeMap<std::string, MonotonicTime>& began) {
  MonotonicTime final = kForever;
  for (const Step& step : schedule.timeline) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    const auto at = began.find(step.label);
    if (workload != nullptr && workload->is_final && at != began.end()) {
      final = std::min(final, at->second);
    }
  }
  if (final == kForever) return std::nullopt;
  MonotonicTime disturbed{};
  for (const Step& step : schedule.timeline) {
    const auto at = began.find(step.label);
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (at == began.end() || at->second > final) continue;
    if (workload != nullptr && !workload->is_final) {
      disturbed = std::max(disturbed, at->second + workload->lasts.value_or(0ns));
    } else if (inject != nullptr) {
      disturbed = std::max(disturbed, at->second + inject->lasts.value_or(0ns));
    } else if (std::holds_alternative<action::End>(step.action)) {
      disturbed = std::max(disturbed, at->second);
    }
  }
  return final - disturbed;
}

}  // namespace rejoin::sim
