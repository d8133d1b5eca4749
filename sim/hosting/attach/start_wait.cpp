#include "sim/hosting/attach/start_wait.hpp"

#include <algorithm>

#include "model/diagnosis_kinds.hpp"
#include "sim/system/cluster.hpp"

namespace rejoin::sim {

namespace {

// Returns the time of the first step, or none if the timeline does not wait.
std::optional<MonotonicTime> readiness_deadline(const Schedule& schedule) {
  if (!schedule.limits.await_system || !capabilities_of(schedule).shows_readiness)
    return std::nullopt;
  const Step* first = nullptr;
  MonotonicTime due = kForever;
  for (const Step& step : schedule.timeline) {
    MonotonicTime time{};
    if (const auto* const at = std::get_if<trigger::At>(&step.trigger)) {
      time = at->time;
      // `explain` leaves such a step in the place of a fault that never fired.
      if (first != nullptr && time == MonotonicTime{} &&
          std::holds_alternative<action::Wait>(step.action))
        continue;
    } else if (first != nullptr) {
      continue;
    } else if (const auto* const after = std::get_if<trigger::After>(&step.trigger)) {
      time += after->delay;
    } else if (!std::holds_alternative<trigger::Next>(step.trigger)) {
      return std::nullopt;
    }
    if (time < due) first = &step;
    due = std::min(due, time);
  }
  const bool has_check = !schedule.cluster.system.requests.ready.empty();
  if (first == nullptr || (std::holds_alternative<action::Inject>(first->action) && !has_check))
    return std::nullopt;
  return due;
}

// How long nodes may take to become ready, before the timeline starts without them.
Duration start_patience(const Schedule& schedule) {
  return std::max<Duration>(2min, schedule.cluster.system.params.get<Duration>("listens_within"));
}

}  // namespace

RunningSystem::Readiness await_start(const RunPorts& run) {
  const Schedule& schedule = run.view.schedule;
  const std::optional<MonotonicTime> due = readiness_deadline(schedule);
  if (!due) return {};
  const MonotonicTime last(start_patience(schedule));
  for (NodeId node; !(node = starting_node(schedule, run.kernel)).is_none();) {
    if (run.loop.is_aborted()) return {.end = End::aborted};
    if (run.kernel.now() >= last) {
      run.record.warn({"not-ready", to_name(node) + " had not passed `ready` after " +
                                        to_text(last.time_since_epoch()) +
                                        ", so the timeline started without it"});
      break;
    }
    if (!run.loop.step()) return {.end = run.loop.bound()};
  }
  if (run.kernel.now() <= *due) return {};
  return {.delayed = std::chrono::ceil<std::chrono::seconds>(run.kernel.now())};
}

}  // namespace rejoin::sim
