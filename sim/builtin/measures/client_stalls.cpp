#include "sim/builtin/measures/client_stalls.hpp"

#include <algorithm>
#include <variant>

#include "model/algo.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim {

void ClientStalls::on_ended(const Schedule& schedule, MonotonicTime at, const Operation& operation,
                            bool has_failed) {
  const Duration took = at - operation.invoked;
  if (!has_failed && took < schedule.client.try_timeout) return;
  // One timeout teaches a client to avoid a dead node. A second one shows that this does not help.
  const auto [last, is_first] = last_timeout_.try_emplace(operation.id.client);
  if (has_failed || (!is_first && operation.invoked - last->second < schedule.client.avoid_silent))
    ++stalls_;
  last->second = operation.invoked;
  const auto step = algo::find(schedule.timeline, operation.label, &Step::label);
  if (!has_failed || step == schedule.timeline.end()) return;
  const auto* const workload = std::get_if<action::Workload>(&step->action);
  const auto started = started_.find(step->label);
  if (workload == nullptr || workload->rate_per_hour == 0 || started == started_.end()) return;
  // No operation becomes due after the end of the workload, however long this one waits.
  const Duration left = planned_length(*workload) - (operation.invoked - started->second);
  const Duration blocked = std::clamp(left, Duration::zero(), took);
  held_up_ +=
      prorated(workload->rate_per_hour * schedule.node.sync.scale, 1h, blocked) / workload->clients;
}

void ClientStalls::add_to(CostDetails& details) const {
  details.held_up_operations = static_cast<std::int64_t>(held_up_);
  details.has_blocked_clients = stalls_ != 0 && 2 * stalls_ >= last_timeout_.size();
}

}  // namespace rejoin::sim
