#include "sim/run/runner/soak.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "sim/run/observers/resource_watch.hpp"
#include "sim/run/timeline/probe_load.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace soaking {
namespace {

// No step of a file has such a label, because it contains a space.
constexpr std::string_view kCountLabel = "soak count ";
constexpr Duration kFormingTime = 10s;

// Many servers connect to a peer, or drop a dead connection, only when they have a request for it.
std::optional<Action> light_load(const Schedule& schedule) {
  const auto is_load = [](const Step& step) {
    return std::holds_alternative<action::Operate>(step.action) ||
           std::holds_alternative<action::Workload>(step.action);
  };
  Step step = ProbeLoad::example(schedule);
  auto& load = std::get<action::Workload>(step.action);
  if (load.model.empty()) load.keys.assign(kProbeKeys.begin(), kProbeKeys.end());
  load.operations = 2 * std::max(schedule.cluster.nodes, 4U);
  load.lasts.reset();
  load.keep.reset();
  load.rate_per_hour = 0;
  load.background = false;
  if (algo::none_of(schedule.timeline, is_load) || !system_of(schedule)->complaints(step).empty())
    return std::nullopt;
  return step.action;
}

action::Inject fault_at(NodeId node, const char* name) {
  action::Inject out{
      .fault = name, .params = default_params(Faults::find(name)->params), .may_miss = true};
  out.params.set("target", Selectors{select(node)});
  return out;
}

Schedule schedule_of(const Schedule& schedule, const SoakPlan& plan) {
  Schedule out = schedule;
  out.check.clear();
  out.check_params.clear();
  out.requests.clear();
  out.expect = {};
  out.limits.virtual_time = std::max(out.limits.virtual_time, Limits{}.virtual_time);
  out.limits.events = std::max(out.limits.events, Limits{}.events);
  out.limits.spot_reads = out.limits.measure_repair = false;
  // A command may form the cluster, or load data.
  const auto is_fault = [](const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    return (inject != nullptr && inject->fault != "run") ||
           std::holds_alternative<action::End>(step.action);
  };
  out.timeline.erase(algo::find_if(out.timeline, is_fault), out.timeline.end());
  for (Step& step : out.timeline) {
    if (std::holds_alternative<trigger::When>(step.trigger))
      step.trigger = trigger::After{kFormingTime};
  }

  const auto add = [&out](Duration delay, Action action, std::string_view label = "soak step ") {
    out.timeline.push_back({.label = std::string(label) + std::to_string(out.timeline.size()),
                            .trigger = trigger::After{delay},
                            .action = std::move(action),
                            .where = {}});
  };
  const Action load = light_load(schedule).value_or(action::Wait{});
  const auto count_after = [&](Duration time) {
    add(time / 2, load);
    add(time / 2, action::Wait{}, kCountLabel);
  };
  action::Inject crash = fault_at(plan.peer, "crash");
  crash.params.set("of", std::string(plan.loses_power ? "machine" : "process"));
  action::Inject start = fault_at(plan.peer, "restart");
  start.params.set("if_down", true);

  if (!is_initial_member(schedule.cluster, plan.peer)) add(kFormingTime, start);
  count_after(kFormingTime);
  if (plan.cause == SoakPlan::Cause::restarts) {
    for (std::size_t round = 0; round < plan.rounds; ++round) {
      add({}, crash);
      add(plan.down / 2, load);
      add(plan.down / 2, start);
      count_after(plan.up);
    }
  } else {
    add({}, crash);
    for (std::size_t round = 0; round < plan.rounds; ++round)
      add(plan.down, action::Wait{}, kCountLabel);
    add({}, start);
    add(plan.up, action::Wait{});
  }
  for (std::size_t count = 0; count < SoakPlan::kRestCounts; ++count)
    count_after(plan.rest / SoakPlan::kRestCounts);
  return out;
}

class CensusTaker final : public RunObserver {
 public:
  explicit CensusTaker(const SoakPlan& plan) : plan_(plan) {}

  [[nodiscard]] bool can_start_over() const override { return true; }
  void on_start(const RunView& run) override {
    run_ = &run;
    counts.clear();
    is_done = false;
  }
  void on_fired(const Step& step) override {
    if (is_done || !step.label.starts_with(kCountLabel)) return;
    counts.push_back(take_census(*run_));
    is_done = counts.size() > plan_.rounds + SoakPlan::kRestCounts || !plan_.goes_on(counts);
  }

  std::vector<Census> counts;
  bool is_done = false;

 private:
  const SoakPlan& plan_;
  const RunView* run_ = nullptr;
};

}  // namespace
}  // namespace soaking

std::vector<Census> run_soak(const Schedule& schedule, const RunOptions& options,
                             const SoakPlan& plan) {
  soaking::CensusTaker taker(plan);
  const Dispatch outer = options.dispatch == nullptr ? Dispatch{} : *options.dispatch;
  (void)run(soaking::schedule_of(schedule, plan),
            {.expectations = false,
             .dispatch = options.dispatch,
             .verdict_only = true,
             .observers = {&taker},
             .has_seen_enough = [&taker] { return taker.is_done; }});
  if (options.dispatch != nullptr) *options.dispatch = outer;
  return std::move(taker.counts);
}

}  // namespace rejoin::sim
