// A fault does the same whether `for`, `end` or `heal` ends it.
#include "sim/faults/fault.hpp"
#include "tests/oracles/metamorphic/relations.hpp"

namespace rejoin::sim::metamorphic::endings_test {

namespace {

// The cluster and the parameters are those of the fault's example. The odd times avoid ties with
// timers.
Schedule with_duration(const std::string& fault) {
  const auto example = load_scenario("builtin:faults/" + fault + ".yaml", registries());
  REQUIRE(example.has_value());
  Schedule out = example->materialise(1).value();
  const Schedule frame = schedule_from(R"(
timeline:
  - { label: load, workload: { keys: key-1..key-9, for: 12s, think: 300ms }, background: true }
  - { label: fault, at: 2012345us, wait: true }
  - { label: over, at: 8512345us, wait: true }
check: [acknowledged-writes-survive, no-false-eviction, raft-stable-leader, replicas-converge]
)");
  for (const Step& step : std::exchange(out.timeline, frame.timeline)) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr || inject->fault != fault) continue;
    out.timeline[1].action =
        action::Inject{.fault = fault, .params = inject->params, .lasts = 6500ms};
    break;
  }
  out.check = frame.check;
  out.check_params = frame.check_params;
  out.expect = {};
  out.limits = {};
  return out;
}

Schedule ended_by(Schedule schedule, const Action& action, const Trigger& trigger) {
  std::get<action::Inject>(schedule.timeline[1].action).lasts.reset();
  schedule.timeline[2].action = action;
  schedule.timeline[2].trigger = trigger;
  return schedule;
}

std::string drawn_by_nemesis(const Schedule& schedule) {
  Schedule drawn = schedule_from(
      to_yaml(schedule) +
      "nemesis: { swarm: false, from: 1s, until: 40s, faults: { crash: { every: 1s, for: 1s } } }");
  drawn.timeline.erase(drawn.timeline.begin(), drawn.timeline.begin() + 3);
  CHECK(!drawn.timeline.empty());
  return to_yaml(drawn);
}

}  // namespace

TEST_CASE("every way to end a fault gives the same run, and frees the same budget of the nemesis") {
  const Action heal = action::Inject{.fault = "heal", .params = {}};
  const Trigger at = trigger::At{MonotonicTime(8'512'345us)};
  for (const FaultSpec& spec : Faults::all()) {
    if (!spec.ends || spec.kind == FaultClass::operation) continue;
    const std::string name(spec.name);
    CAPTURE(name);
    const Schedule timed = with_duration(name);
    const RunRecord expected = run(timed);
    std::vector<Schedule> forms = {ended_by(timed, action::End{"fault"}, at),
                                   ended_by(timed, action::End{"fault"}, trigger::After{6500ms})};
    if (traits_of(timed.timeline[1]).ended_by_heal) {
      forms.push_back(ended_by(timed, heal, at));
      forms.push_back(ended_by(timed, heal, trigger::After{6500ms}));
      std::get<action::Inject>(forms.back().timeline[1].action).lasts = 1min;
    } else {
      CHECK(run(ended_by(timed, heal, at)).injected.at("heal") == 0);
    }
    for (const Schedule& form : forms) {
      const RunRecord record = run(form);
      CHECK(outcome_of(record) == outcome_of(expected));
      for (const auto& metric : expected.metrics) {
        CHECK_MESSAGE(record.metrics.at(metric.first) == metric.second, metric.first);
      }
      CHECK(drawn_by_nemesis(form) == drawn_by_nemesis(timed));
    }
  }
}

}  // namespace rejoin::sim::metamorphic::endings_test
