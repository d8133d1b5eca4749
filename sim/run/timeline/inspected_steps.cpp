// The parts of the timeline that read the replicas before they go on.
#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/roles.hpp"
#include "sim/run/timeline/timeline.hpp"
#include "sim/system/reads/readability.hpp"
#include "sim/system/reads/replica_reader.hpp"

namespace rejoin::sim {

Moment Timeline::moment_of(std::size_t step) const {
  return {.schedule = schedule_,
          .kernel = kernel_,
          .world = world_,
          .label = schedule_.timeline[step].label,
          .owners = reader_ == nullptr ? nullptr : &reader_->owners()};
}

// ---- Before a fault ------------------------------------------------------------------------

void Timeline::prepare(std::size_t step) {
  const auto* const inject = std::get_if<action::Inject>(&schedule_.timeline[step].action);
  if (inject == nullptr || reader_ == nullptr) return fire(step);
  if (!lists_owners(schedule_.cluster)) return guard(step);
  ++awaited_;
  reader_->find_owners(keys_of_owners(selectors_in(inject->params, true)), [this, step] {
    --awaited_;
    guard(step);
  });
}

void Timeline::guard(std::size_t step) {
  const auto& inject = std::get<action::Inject>(schedule_.timeline[step].action);
  if (!inject.if_tolerated) return fire(step);
  if (!world_.system().reads_own_copy) {
    steps_[step].withheld = "without `direct-read`, no read shows which node has a copy";
    return fire(step);
  }
  if (!can_inspect(schedule_)) {
    steps_[step].withheld = "direct reads cannot show the data of this workload";
    return fire(step);
  }
  ++awaited_;
  reader_->guard().await(resolve_nodes(selectors_in(inject.params, false), moment_of(step)),
                         [this, step](const std::string& obstacle) {
                           --awaited_;
                           steps_[step].withheld = obstacle;
                           fire(step);
                         });
}

// ---- `wait: converged` ---------------------------------------------------------------------

void Timeline::stand_still(std::size_t step) {
  CHECK_THAT(reader_ != nullptr);
  if (standing_++ == 0) standstills_.emplace_back(kernel_.now(), kForever);
  await_replicas(step);
}

bool Timeline::is_idle() const {
  const auto under_way = static_cast<std::size_t>(algo::count(steps_, Phase::fired, &State::phase));
  return operations_open_ == 0 && awaited_ == 0 && under_way == standing_;
}

void Timeline::await_replicas(std::size_t step) {
  if (!is_idle()) {
    return plan(step, kernel_.now() + 50ms, {.run = [this, step] { await_replicas(step); }},
                steps_[step].acts_planned + 1);
  }
  reader_->converge([this, step, completed = completed_](bool is_violated) {
    // A step with `when` or `after` may have changed the cluster during the reads.
    if (!is_idle() || completed != completed_) return await_replicas(step);
    has_diverged_ = has_given_up_ = is_violated;
    go_on_after(step);
  });
}

void Timeline::go_on_after(std::size_t step) {
  if (--standing_ == 0) {
    standstills_.back().second = kernel_.now();
    setup_time_ += kernel_.now() - standstills_.back().first;
    for (std::size_t s = 0; s < steps_.size(); ++s) {
      if (std::exchange(steps_[s].is_parked, false)) schedule(s, kernel_.now());
    }
  }
  complete(step);
}

bool Timeline::postpones(std::size_t step) {
  const auto* const at = std::get_if<trigger::At>(&schedule_.timeline[step].trigger);
  if (standstills_.empty() || at == nullptr) return false;
  const MonotonicTime due = at->time + std::min(setup_time_, kForever - at->time);
  // The steps that are still under way may be waiting for the end of a fault.
  const Step& what = schedule_.timeline[step];
  const auto* const end = std::get_if<action::End>(&what.action);
  const bool ends_fault = end != nullptr ? steps_[by_label_.at(end->label)].injection.end != nullptr
                                         : traits_of(what).heals && has_faults();
  const bool is_parked = standing_ != 0 && (!ends_fault || is_idle());
  steps_[step].is_parked = is_parked;
  if (!is_parked && due > kernel_.now()) schedule(step, due);
  return is_parked || due > kernel_.now();
}

// ---- For others ----------------------------------------------------------------------------

bool Timeline::awaits_end_of_fault() const {
  return !lasting_.empty();
}

bool Timeline::awaits_exit(NodeId node) const {
  return algo::any_of(watching_, [&](std::size_t step) {
    const auto& when = std::get<trigger::When>(schedule_.timeline[step].trigger);
    const State& state = steps_[step];
    return when.what == trigger::When::What::halted && state.phase <= Phase::waiting &&
           !state.has_heard && !is_spare(step) &&
           events_.matches(state.wait, when, {.node = node, .client = {}, .incarnation = {}},
                           fact::ProcessHalted{});
  });
}

void Timeline::add_to(RunRecord& record) const {
  record.standstills = standstills_;
  for (FaultRecord& fault : record.faults)
    fault.withheld = steps_[by_label_.at(fault.label)].withheld;
}

}  // namespace rejoin::sim
