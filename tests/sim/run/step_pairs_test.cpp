// A step sees the effect of the step before it: a pause of 1 ms between any two steps does not
// change whether the second takes effect. The steps come from the examples of all registered
// faults.
#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/seed_schedule.hpp"

namespace rejoin::sim::step_pairs_test {
namespace {

using test::step;

constexpr NodeId kVictim(3);
constexpr Duration kLasts = 100ms;

std::optional<Schedule> schedule_of(const std::string& text) {
  const auto scenario = read_scenario("pairs.yaml", "format: 1\n" + text, linked_vocabulary());
  if (!scenario) return std::nullopt;
  const auto schedule = scenario->materialise(1);
  return schedule ? std::optional(*schedule) : std::nullopt;
}

struct Subject {
  std::string name;
  Action action;
  std::optional<TopologyOptions> topology{};
  bool ends = false;
  bool acts_on_process = false;
  // Once a process has read its disk, it may halt by itself, or write the first file of an empty
  // disk. That is no part of the step that started it, so these get a disk on which it comes later.
  bool halts_on_its_disk = false;
  bool damages_files = false;
};

// All of them aim at one node, so that they meet.
std::vector<Subject> subjects() {
  std::vector<Subject> out{
      {"write", test::operate(OperationKind::write, {"key-1"})},
      {"delete", test::operate(OperationKind::remove, {"key-1"})},
      {"read", test::operate(OperationKind::read, {"key-1"})},
      {"workload", schedule_of("timeline: [workload: { keys: key-1, operations: 2 }]")
                       .value_or(Schedule{})
                       .timeline.at(0)
                       .action},
      {"direct read", test::direct_read("key-1", kVictim)},
  };
  for (const FaultSpec& fault : Faults::all()) {
    const std::string example(fault.example);
    if (example.find("program:") != std::string::npos) continue;  // tests/e2e/servers has those
    const std::optional<Schedule> schedule = schedule_of(example);
    if (!schedule) FAIL("the example of ", fault.name, " is invalid");
    for (const Step& each : schedule.value_or(Schedule{}).timeline) {
      const auto* const found = std::get_if<action::Inject>(&each.action);
      if (found == nullptr || found->fault != fault.name) continue;
      action::Inject inject{.fault = found->fault, .params = found->params};
      if (inject.params.has("target")) inject.params.set("target", Selectors{select(kVictim)});
      if (inject.params.has("timeout")) inject.params.set("timeout", Duration(2s));
      Subject subject{.name = inject.fault, .action = inject, .ends = fault.ends};
      subject.acts_on_process =
          fault.kind == FaultClass::member ||
          algo::count(fault.claims, std::string_view("process"), &Claim::thing) != 0;
      subject.halts_on_its_disk = fault.traits.reconfigures;
      subject.damages_files = fault.destroys && fault.kind == FaultClass::disk;
      // Whether a failure hits an operation must not be left to chance.
      if (fault.traits.fails_io && inject.params.has("share"))
        std::get<action::Inject>(subject.action).params.set("share", Share{.ppm = 1'000'000});
      if (schedule && !schedule->topology.sites.empty()) subject.topology = schedule->topology;
      out.push_back(subject);
      // A restart on the node's own disk differs much from one on an empty disk.
      if (inject.params.has("wipe")) {
        std::get<action::Inject>(subject.action).params.set("wipe", std::string("false"));
        subject.name += " without a wipe";
        out.push_back(subject);
      }
      break;
    }
  }
  return out;
}

// The victim is running, down, or has never run. Some steps wait in vain, until `step-timeout`.
std::vector<Schedule> clusters() {
  const std::string common =
      "membership: { remove-after: never }\n"
      "limits: { settle-quiet: 1s, settle: 3s, step-timeout: 12s }\n"
      "timeline:\n"
      "  - { at: 400ms, write: { keys: key-1, via: node-1 } }\n"
      "  - { label: nightly, after: 20ms, backup: node-3 }\n";
  std::vector<Schedule> out;
  for (const char* const strategy :
       {"versions: timestamp\nsync: { merkle: { period: 7d } }\n", "replicate: primary\n"}) {
    for (const auto& [members, crash] :
         {std::pair("3", ""), std::pair("3", "  - { after: 1ms, crash: node-3 }\n"),
          std::pair("2", "")}) {
      const auto schedule = schedule_of(std::string("cluster: { partitions: 1, initial-members: ") +
                                        members + " }\n" + strategy + common + crash);
      REQUIRE(schedule.has_value());
      out.push_back(schedule.value_or(Schedule{}));
    }
  }
  return out;
}

// The step alone, and each way of ending its fault just before the next step.
std::vector<std::vector<Step>> openings(const Subject& first) {
  const trigger::At start{MonotonicTime(1s)};
  std::vector<std::vector<Step>> out{{step("first", start, first.action)}};
  if (!first.ends) return out;
  out.push_back({out[0][0], step("end", trigger::After{kLasts}, action::End{"first"})});
  Step timed = out[0][0];
  std::get<action::Inject>(timed.action).lasts = kLasts;
  const trigger::When ended{.what = trigger::When::What::ended, .node = {}, .text = "first"};
  out.push_back({timed, step("when-ended", ended, action::Wait{})});
  out.push_back({timed, step("as-long", trigger::After{kLasts}, action::Wait{})});
  return out;
}

// Whether a fault hits a message or a sync is a matter of chance, but an order has to be carried
// out.
std::string effect_of_second(const Schedule& schedule) {
  const RunRecord record = run(schedule, {.expectations = false});
  const auto operation = algo::find(record.history, "second", &Operation::label);
  if (operation != record.history.end()) return operation->returned ? "answered" : "unanswered";
  const auto fault = algo::find(record.faults, "second", &FaultRecord::label);
  if (fault == record.faults.end()) return "never fired";
  if (fault->touched == 0) return "no target";
  const FaultSpec& spec = *Faults::find(fault->fault);
  if (spec.traits.orders_repair)
    return record.metrics.at("repairs_started") > 0 ? "repaired" : "not repaired";
  return spec.kind == FaultClass::member && fault->did == 0 ? "not carried out" : "took effect";
}

// Returns how many of the pairs were valid.
template <class Predicate>
std::size_t check_pairs(Predicate is_wanted) {
  const std::vector<Subject> all = subjects();
  std::size_t valid = 0;
  for (const Schedule& cluster : clusters()) {
    for (const Subject& first : all) {
      for (const std::vector<Step>& opening : openings(first)) {
        for (const Subject& second : all) {
          if (!is_wanted(first, second)) continue;
          Schedule schedule = cluster;
          schedule.seed = valid + 1;
          schedule.topology = first.topology.value_or(second.topology.value_or(cluster.topology));
          schedule.timeline.insert(schedule.timeline.end(), opening.begin(), opening.end());
          schedule.timeline.push_back(step("second", trigger::Next{}, second.action));
          if (second.ends) std::get<action::Inject>(schedule.timeline.back().action).lasts = kLasts;
          if (first.halts_on_its_disk || second.damages_files) schedule.disk.read = {2ms, 3ms};
          if (!complaints_about(schedule).empty()) continue;
          ++valid;
          const std::string at_once = effect_of_second(schedule);
          schedule.timeline.back().trigger = trigger::After{1ms};
          const std::string later = effect_of_second(schedule);
          if (at_once == later) continue;
          FAIL_CHECK(first.name, " (", opening.back().label, "), then ", second.name, ": ", at_once,
                     " at once, but ", later, " after 1ms, in\n", to_yaml(schedule));
        }
      }
    }
  }
  return valid;
}

}  // namespace

TEST_CASE("a pause of 1ms changes no step's effect: steps that start, stop or instruct a process") {
  CHECK(check_pairs([](const Subject& first, const Subject& second) {
          return first.acts_on_process && second.acts_on_process;
        }) > 1'000);
}

TEST_CASE("a pause of 1ms changes no step's effect: all other pairs" *
          doctest::test_suite("nightly")) {
  CHECK(check_pairs([](const Subject& first, const Subject& second) {
          return !first.acts_on_process || !second.acts_on_process;
        }) > 10'000);
}

}  // namespace rejoin::sim::step_pairs_test
