// The parts of the timeline that report which faults are in force and which steps are still open.
#include <algorithm>

#include "model/algo.hpp"
#include "sim/run/timeline/open_orders.hpp"
#include "sim/run/timeline/timeline.hpp"

namespace rejoin::sim {

bool Timeline::has_faults() const {
  return algo::any_of(in_force_, [this](std::size_t step) {
    return !traits_of(schedule_.timeline[step]).ended_by_start;
  });
}

std::uint64_t Timeline::done_by(std::size_t step) const {
  return sim::done_by(steps_[step].injection, kernel_);
}

std::string Timeline::why_unfinished(std::size_t step) const {
  const State& state = steps_[step];
  if (state.obstacles.empty() || !state.injection.open_orders) return {};
  const Step& what = schedule_.timeline[step];
  const FaultTraits order = traits_of(what);
  for (const NodeId node : state.injection.open_orders()) {
    const std::optional<std::string>& first = state.obstacles.at(node);
    if (!first) continue;
    std::string why = obstacle_to_order(order, node, {schedule_, kernel_, world_}).value_or("");
    if (why.empty()) {
      why =
          "nothing stands in its way now, but " + how_order_lapses(order, node, state.due, world_);
      if (!first->empty()) why += "; when it was given, " + *first;
    }
    return name_of_order(order, node) + " has begun but not finished: " + why;
  }
  return {};
}

bool Timeline::has_due_order() const {
  for (std::size_t step = 0; step < steps_.size(); ++step) {
    const auto* const inject = std::get_if<action::Inject>(&schedule_.timeline[step].action);
    if (!steps_[step].injection.open_orders || inject == nullptr || inject->may_miss) continue;
    const FaultTraits order = traits_of(*inject);
    for (const NodeId node : steps_[step].injection.open_orders()) {
      if (order.removes_member &&
          obstacle_to_order(order, node, {schedule_, kernel_, world_}) == "")
        return true;
    }
  }
  return false;
}

bool Timeline::stuck(MonotonicTime now, Duration patience) const {
  if (operations_open_ != 0 || awaited_ != 0 || standing_ != 0) return false;
  bool late = false;
  for (std::size_t s = 0; s < steps_.size(); ++s) {
    const bool quiet = std::holds_alternative<trigger::Quiet>(schedule_.timeline[s].trigger);
    const Phase phase = steps_[s].phase;
    if (phase == Phase::scheduled && !quiet) return false;  // its time will come
    const bool waits = (phase == Phase::waiting && !is_spare(s)) || phase == Phase::scheduled;
    if (waits && now - steps_[s].reached > patience) late = true;
  }
  return late;
}

MonotonicTime Timeline::patient_until(MonotonicTime now, Duration patience) const {
  MonotonicTime since = now;
  for (const State& state : steps_) {
    if (state.phase == Phase::waiting || state.phase == Phase::scheduled)
      since = std::min(since, state.reached);
  }
  return since + std::min(patience, kForever - since);
}

std::vector<std::size_t> Timeline::unfired() const {
  std::vector<std::size_t> out;
  for (std::size_t s = 0; s < steps_.size(); ++s) {
    if (steps_[s].phase < Phase::fired) out.push_back(s);
  }
  return out;
}

}  // namespace rejoin::sim
