// tests/e2e/cluster/checkup_reports.py tests the output of `rejoin fuzz`.
#include "sim/explore/fuzz/checkup/checkup.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>

#include "sim/explore/fuzz/checkup/harms.hpp"
#include "sim/explore/fuzz/settings.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/verdict/accounting.hpp"
#include "sim/run/vocabulary.hpp"

namespace rejoin::sim::checkup_run_test {
namespace {

using enum CheckupResult::Outcome;
using Outcomes = std::vector<CheckupResult::Outcome>;

const Vocabulary& words() {
  static const Vocabulary all = linked_vocabulary();
  return all;
}

Scenario scenario_of(const std::string& text) {
  auto scenario = read_scenario("case.yaml", "format: 1\n" + text, words());
  REQUIRE_MESSAGE(scenario.has_value(), (scenario ? "" : scenario.error().front().message));
  return *std::move(scenario);
}

Scenario three_incidents() {
  return scenario_of(R"(
cluster: { nodes: 3, partitions: 1 }
sync: none
nemesis: { tolerates: [kills] }
check: [replicas-converge]
timeline: [{ write: key-1 }]
incidents:
  first: { about: one, checkup: true, timeline: [{ write: key-1 }] }
  refused: { about: two, checkup: { needs: [pauses] }, timeline: [{ write: key-1 }] }
  stale:
    about: three
    checkup: true
    client: { timeout: 7s }
    timeline: [{ crash: node-3 }, { write: key-1..key-3 }, { after: 1s, restart: node-3 }]
  last: { about: four, checkup: true, timeline: [{ write: key-1 }] }
)");
}

// `plant` is called in the worker, before each run. The checkup stops after `results_max` results.
Outcomes outcomes_of(void (*plant)(const std::string& run), std::uint64_t results_max) {
  const Scenario scenario = three_incidents();
  FuzzOptions options{.seeds = {}, .runs_checkup = true};
  Outcomes out;
  options.on_incident = [&out](const CheckupResult& each, const Trial*) {
    out.push_back(each.outcome);
  };
  Workers workers({.count = 2}, [plant, work = trial_work(scenario, options.run)](ByteView task) {
    plant(name_of_run(task));
    return work(task);
  });
  Checkup(scenario, options)
      .run(workers,
           {.goes_on = [&](std::uint64_t done, std::uint64_t) { return done < results_max; },
            .group = [](const Signature& each, auto&, auto&) { return to_slug(each); }});
  CHECK(workers.open() == 0);
  return out;
}

std::string program_with(const std::string& tolerates) {
  return "cluster: { nodes: 1, system: { program: /bin/true, write: 'PUT :80/{key} {value}' } }\n"
         "timeline: [{ write: key-1 }]\nnemesis: { tolerates: [" +
         tolerates + "] }\n";
}

// The code of the reason why the run does not exercise the class, or nothing if it does.
std::string omission_in(const Schedule& schedule) {
  const RequestLedger ledger = forecast_requests(schedule);
  const RequestOutcome* const request = ledger.find(RequestKind::fault_class, "any-filesystem");
  REQUIRE(request != nullptr);
  return request->reason() == nullptr ? "" : request->reason()->code;
}

}  // namespace

TEST_CASE("checkup: an incident that kills its worker fails, and hides no other") {
  const auto plant = [](const std::string& run) {
    if (run == "incident-first") std::_Exit(3);
  };
  CHECK(outcomes_of(plant, 3) == Outcomes{fail, left_out, fail, pass});
}

TEST_CASE("checkup: an incident that is cut off has not run, and hides no later result") {
  const auto plant = [](const std::string& run) {
    while (run == "incident-first") ::pause();
  };
  CHECK(outcomes_of(plant, 2) == Outcomes{not_run, left_out, fail, pass});
  CHECK(outcomes_of(plant, 0) == Outcomes{not_run, left_out, not_run, not_run});
}

TEST_CASE("checkup: a saved failure applies if an incident has its settings") {
  const Scenario scenario = three_incidents();
  const SearchSettings settings(scenario, words());
  Schedule saved = scenario.vary(scenario.checkup()[2].variation).value();
  const Signature failure{"replicas-converge", "", ""};
  CHECK(settings.mismatch(failure, saved, saved) == "");
  saved.cluster.nodes = 4;
  CHECK(settings.mismatch(failure, saved, saved) != "");
}

TEST_CASE("checkup: each invariant has words for its harm, and an unknown one is named") {
  for (const InvariantSpec& spec : Invariants::all()) {
    const std::string name(spec.name);
    CHECK_MESSAGE(harm_of({name, "", ""}, "") != name + " is violated", name);
  }
  CHECK(harm_of({"mine-holds", "", ""}, "") == "mine-holds is violated");
  const Signature exit{"programs-behave", "restarted", "", "exited"};
  CHECK(harm_of(exit, "node-1: it ended (exit status 1)", true) == "node-1 cannot restart");
  CHECK(harm_of(exit, "node-1: it ended (exit status 1)", false) == "node-1 exits");
}

TEST_CASE("any-filesystem: seed 1 and about half of the others, odd and even, draw posix") {
  const Scenario scenario = scenario_of(program_with("power-loss, any-filesystem"));
  std::uint64_t by_parity[2] = {};
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    const Schedule schedule = scenario.materialise(seed).value();
    const bool is_posix = schedule.disk.filesystem == Filesystem::posix;
    CHECK((is_posix || seed != 1));
    CHECK(omission_in(schedule) == (is_posix ? "" : "ext4-drawn"));
    by_parity[seed % 2] += is_posix ? 1U : 0U;
  }
  for (const std::uint64_t count : by_parity) CHECK((count >= 8 && count <= 22));
}

TEST_CASE("any-filesystem: it is ruled out where it could have no effect") {
  const auto reason = [](const std::string& text) {
    const Schedule schedule = scenario_of(text).materialise(1).value();
    CHECK(schedule.disk.filesystem == Filesystem::ext4);
    return omission_in(schedule);
  };
  CHECK(reason(program_with("kills, any-filesystem")) == "no-power-loss");
  CHECK(reason(program_with("power-loss, any-filesystem") + "disk: { filesystem: ext4 }\n") ==
        "filesystem-stated");
  CHECK(
      reason(
          "timeline: [{ write: key-1 }]\nnemesis: { tolerates: [power-loss, any-filesystem] }\n") ==
      "no-file-system");
}

TEST_CASE("any-filesystem: a failure on posix applies only while the file allows posix") {
  const Scenario any = scenario_of(program_with("power-loss, any-filesystem"));
  const Scenario ext4 = scenario_of(program_with("power-loss"));
  Schedule saved = any.materialise(1).value();
  const Signature failure{"programs-behave", "", ""};
  CHECK(SearchSettings(any, words()).mismatch(failure, saved, saved) == "");
  CHECK(SearchSettings(ext4, words()).mismatch(failure, saved, saved) ==
        "another `disk.filesystem` (posix, now ext4)");
  saved.disk.filesystem = Filesystem::ext4;
  CHECK(SearchSettings(any, words()).mismatch(failure, saved, saved) == "");
}

}  // namespace rejoin::sim::checkup_run_test
