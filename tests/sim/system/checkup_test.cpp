// The incidents of a checkup: how they are fitted to a cluster, and what they find.
#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"
#include "tests/sim/system/fake_scenario.hpp"

namespace rejoin::sim::fake_store::checkup_test {
namespace {

constexpr const char* kEverything =
    "kills, cluster-kills, power-loss, cluster-power-loss, pauses, partitions, slow-disks, splits, "
    "replacements";
constexpr const char* kStore =
    "extends: builtin:servers/eventual.yaml\nformat: 1\n"
    "cluster: { system: { fake: { mistake: none } } }\nlimits: { settle: 5s }\n";

tl::expected<Scenario, Diagnostics> scenario_with(const std::string& more,
                                                  const std::vector<Override>& settings = {}) {
  return read_scenario("t.yaml", kStore + more, linked_vocabulary(), settings);
}

Scenario standard(const std::string& tolerates, std::uint32_t nodes,
                  std::vector<Override> settings = {}) {
  settings.push_back({"cluster.nodes", std::to_string(nodes)});
  const auto out =
      scenario_with("incidents: standard\nnemesis: { tolerates: [" + tolerates + "] }\n", settings);
  REQUIRE_MESSAGE(out.has_value(), to_text(out.error().front()));
  return *out;
}

std::string error_of(const std::string& more, const std::vector<Override>& settings = {}) {
  const auto out = scenario_with(more, settings);
  REQUIRE_FALSE(out.has_value());
  return out.error().front().message;
}

Names allowed(const Scenario& scenario) {
  Names out;
  for (const CheckupIncident& each : scenario.checkup()) {
    if (!each.omission) out.insert(each.name);
  }
  return out;
}

std::string incident_of(const Schedule& schedule) {
  const auto found = algo::find(schedule.requests, RequestKind::incident, &TestRequest::kind);
  return found == schedule.requests.end() ? "" : found->name;
}

// The classes of which one has to be tolerated for this step. It is empty for any other step.
Names classes_for(const Step& step, const Schedule& schedule) {
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  if (inject == nullptr) return {};
  const std::string& fault = inject->fault;
  const auto hit = [&](const char* param) {
    return nodes_hit(inject->params.all().at(param), schedule).least;
  };
  if (fault == "crash" || fault == "crash-at") {
    const std::string name =
        inject->params.get<std::string>("of") == "process" ? "kills" : "power-loss";
    const bool is_minority = hit("target") <= std::max((schedule.cluster.nodes - 1) / 2, 1U);
    return is_minority ? Names{name, "cluster-" + name} : Names{"cluster-" + name};
  }
  if (fault == "partition")
    return 2 * hit("groups") < schedule.cluster.nodes || hit("groups") == 1
               ? Names{"partitions", "splits"}
               : Names{"splits"};
  if (fault == "isolate" || fault == "loss") return {"partitions"};
  if (fault == "pause") return {"pauses"};
  if (fault == "slow-disk") return {"slow-disks"};
  if (fault == "restart") return {"replacements"};
  return {"none of them"};
}

TEST_CASE("the standard incidents and their variations are valid for any number of nodes") {
  for (const std::uint32_t nodes : {1U, 2U, 3U, 4U, 7U}) {
    const Scenario scenario = standard(nodes == 1 ? "kills, power-loss, pauses" : kEverything,
                                       nodes, {{"nemesis.value-size", "2KiB"}});
    CHECK(allowed(scenario).size() >= (nodes == 1 ? 4 : 18));
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
      CAPTURE(nodes);
      CAPTURE(seed);
      const auto schedule = scenario.materialise(seed);
      REQUIRE_MESSAGE(schedule.has_value(), to_text(schedule.error().front()));
      const auto complaints = complaints_about(*schedule);
      REQUIRE_MESSAGE(complaints.empty(), complaints.front().what);
      // A failure is saved in this form.
      CHECK(to_yaml(schedule_in(to_yaml(*schedule), {}, seed)) == to_yaml(*schedule));
    }
  }
}

TEST_CASE("no incident or variation asks for more than the file tolerates") {
  const std::vector<Names> claims = {{"kills"},
                                     {"power-loss"},
                                     {"partitions", "pauses"},
                                     {"kills", "partitions"},
                                     {"power-loss", "splits"},
                                     {"cluster-kills", "partitions", "pauses"},
                                     {"cluster-power-loss", "slow-disks"}};
  for (const Names& tolerated : claims) {
    const Scenario scenario = standard(join(tolerated), 5, {{"around", "true"}});
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      const Schedule schedule = scenario.materialise(seed).value();
      bool has_own_crash = false;
      bool has_added_crash = false;
      for (const Step& step : schedule.timeline) {
        const Names classes = classes_for(step, schedule);
        if (classes.empty()) continue;
        CHECK_MESSAGE(algo::any_of(classes, [&](auto& each) { return tolerated.contains(each); }),
                      incident_of(schedule), " ", step.label, " with ", join(tolerated));
        if (std::get<action::Inject>(step.action).fault.starts_with("crash"))
          (step.origin == Step::Origin::nemesis ? has_added_crash : has_own_crash) = true;
      }
      if (!tolerated.contains("cluster-kills") && !tolerated.contains("cluster-power-loss"))
        CHECK_FALSE((has_own_crash && has_added_crash));
    }
  }
}

TEST_CASE("an incident is left out if its class is missing or limited, and cannot be run alone") {
  CHECK(allowed(standard("kills, partitions", 3)).contains("lone-restart"));
  CHECK_FALSE(allowed(standard("kills", 3)).contains("lone-restart"));
  CHECK_FALSE(allowed(standard("kills, partitions", 3)).contains("all-but-one"));
  CHECK_FALSE(allowed(standard("kills, pauses", 3, {{"nemesis.faults.kill.target", "node-1"}}))
                  .contains("missed-writes"));
  CHECK(error_of("incidents: standard\n", {{"incident", "blackout"}}) ==
        "the incident `blackout` cannot run, because `cluster-power-loss` is not in "
        "`nemesis.tolerates`");
}

TEST_CASE("a correct store passes the checkup, and a store without repair fails it") {
  for (const std::string mistake : {"none", "no-repair", "skips-deletes"}) {
    const Scenario scenario = standard(kEverything, 3, {{"cluster.system.mistake", mistake}});
    Names failed;
    for (const CheckupIncident& each : scenario.checkup()) {
      if (each.omission || (mistake != "none" && !each.name.starts_with("missed-"))) continue;
      const RunRecord record = run(scenario.vary(each.variation).value());
      if (record.verdict != Verdict::pass)
        failed.insert(each.name + (mistake == "none" ? ": " + record.reason.says : ""));
    }
    CHECK(join(failed) == (mistake == "none" ? ""
                           : mistake == "no-repair"
                               ? "missed-deletes, missed-overwrites, missed-writes"
                               : "missed-deletes, missed-writes"));
  }
}

TEST_CASE(
    "every fourth seed has the rounds of a file without a checkup, and the others take the "
    "incidents in turn") {
  const Scenario scenario = standard("kills, splits", 3, {{"nemesis.value-size", "2KiB"}});
  const auto plain = scenario_with("nemesis: { tolerates: [kills, splits], value-size: 2KiB }\n");
  Names seen;
  for (std::uint64_t seed = 1; seed <= 4 * (allowed(scenario).size() + 1) / 3 + 2; ++seed) {
    Schedule schedule = scenario.materialise(seed).value();
    seen.insert(incident_of(schedule));
    if (seed % 4 != 1) continue;
    schedule.seed = seed / 4 + 1;
    schedule.about.clear();
    CHECK(to_yaml(schedule) == to_yaml(plain->materialise(seed / 4 + 1).value()));
  }
  Names expected = allowed(scenario);
  expected.insert({"", "much-data"});
  CHECK(seen == expected);
}

TEST_CASE("a file can drop a standard incident, change one, and add its own") {
  const auto scenario = scenario_with(
      "incidents:\n  standard: true\n  missed-writes: false\n"
      "  missed-deletes: { timeline: [{ label: T4, after: 9s }] }\n"
      "  mine: { about: my outage, checkup: true, timeline: [{ write: a }, { pause: all-but-last, "
      "for: 1s }] }\n");
  REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
  CHECK_FALSE(allowed(*scenario).contains("missed-writes"));
  const auto yaml_of = [&](const char* name) {
    return to_yaml(
        scenario->vary(algo::find(scenario->checkup(), name, &CheckupIncident::name)->variation)
            .value());
  };
  CHECK(yaml_of("missed-deletes").find("after: 9s") != std::string::npos);
  CHECK(yaml_of("mine").find("[node-1, node-2]") != std::string::npos);
  CHECK(scenario->checkup().back().story == "my outage");
}

TEST_CASE("a standard incident can be removed although it is also inherited") {
  const std::string all = "incidents: standard\nnemesis: { tolerates: [kills] }\n";
  const std::string fewer = "{ standard: true, missed-writes: false }";
  Names expected = allowed(scenario_with(all).value());
  REQUIRE(expected.erase("missed-writes") == 1);
  CHECK(allowed(scenario_with(all, {{"incidents", fewer}}).value()) == expected);
  const std::string base = REJOIN_BINARY_DIR "/checkup_test_base.yaml";
  std::ofstream(base) << kStore << all;
  const std::string child = "format: 1\nextends: '" + base + "'\nincidents: " + fewer + '\n';
  CHECK(allowed(read_scenario("t.yaml", child, linked_vocabulary()).value()) == expected);
}

TEST_CASE("the incidents use the one node through which the file's own timeline goes") {
  const Schedule schedule = schedule_in(
      "format: 1\ncluster: { system: { fake: { mistake: none } } }\nnemesis: { tolerates: [kills] "
      "}\n"
      "timeline: [{ write: { keys: own, via: node-2 } }]\ncheck: [linearizable]\nincidents: "
      "standard\n",
      {{"incident", "missed-writes"}}, 7);
  for (const Step& step : schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate == nullptr) continue;
    CHECK(operate->via == NodeId(2));
    CHECK(algo::count(operate->keys, "own") == 0);
  }
  CHECK(std::get<action::Operate>(schedule.timeline.back().action).kind == OperationKind::read);
}

TEST_CASE("mistakes in a checkup are rejected") {
  const auto own = [](const std::string& text) {
    return error_of("incidents: { a: { " + text + " } }\n");
  };
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  };
  CHECK(has(own("checkup: { needs: [kils] }, timeline: [{ write: a }]"), "`kils`"));
  CHECK(has(own("checkup: false, timeline: [{ write: a }]"), "`checkup` takes true"));
  CHECK(has(own("checkup: true"), "needs a `timeline`"));
  CHECK(has(own("checkup: true, timeline: [{ for-each: node, steps: [] }]"), "`for-each` takes"));
  CHECK(
      has(own("checkup: true, timeline: [{ for-each: 2, write: a }]"), "needs a list of `steps`"));
  CHECK(has(error_of("incidents: { standard: true, mine: {} }\n"), "is not part of the checkup"));
  CHECK(has(error_of("incidents: standart\n"), "`incidents` takes"));
  CHECK(has(error_of("around: true\n"), "no timeline to search around"));
}

}  // namespace
}  // namespace rejoin::sim::fake_store::checkup_test
