// The seeds that `around` draws near a timeline.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/run/validate/check.hpp"
#include "tests/sim/system/fake_scenario.hpp"

namespace rejoin::sim::fake_store::around_test {
namespace {

// A queue of 50 hints is enough for the 40 writes of this outage.
constexpr const char* kOutage = R"(format: 1
around: true
cluster: { nodes: 3, partitions: 4 }
membership: { remove-after: never }
versions: timestamp
sync: { hinted-handoff: { cap: 50 } }
timeline:
  - { label: away, at: 5s, crash: node-3, for: 20s }
  - { label: load, at: 10s, write: { keys: key-1..key-40, via: node-1, every: 100ms } }
  - { label: look, at: 50s, read: { keys: key-1..key-40, via: node-3, direct: true } }
check: [no-stale-read]
)";

const Step& step_of(const Schedule& schedule, const char* label) {
  return *algo::find(schedule.timeline, label, &Step::label);
}

Duration start_of(const Step& step) {
  return std::get<trigger::At>(step.trigger).time.time_since_epoch();
}

Duration end_of(const Step& step) {
  return start_of(step) + std::get<action::Inject>(step.action).lasts.value();
}

std::size_t failures(const std::string& yaml, const std::vector<Override>& settings,
                     std::uint64_t seeds) {
  std::size_t out = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed)
    out += run(schedule_in(yaml, settings, seed)).verdict == Verdict::pass ? 0U : 1U;
  return out;
}

TEST_CASE("the first seed around a timeline is the timeline itself") {
  CHECK(to_yaml(schedule_in(kOutage, {{"about", "x"}, {"nemesis", "{ tolerates: kills }"}})) ==
        to_yaml(schedule_in(
            kOutage, {{"about", "x"}, {"around", "false"}, {"limits.must-recover", "nodes"}})));
}

TEST_CASE("other seeds vary the times, lengths and targets, and keep the story") {
  TreeSet<Duration> lengths;
  TreeSet<NodeId> victims;
  TreeSet<std::size_t> sizes;
  for (std::uint64_t seed = 2; seed <= 100; ++seed) {
    CAPTURE(seed);
    const Schedule schedule = schedule_in(kOutage, {}, seed);
    REQUIRE(schedule.timeline.size() == 3);
    const Step& away = step_of(schedule, "away");
    const auto& load = std::get<action::Operate>(step_of(schedule, "load").action);
    const auto& look = std::get<action::Operate>(step_of(schedule, "look").action);
    const NodeId victim =
        std::get<action::Inject>(away.action).params.get<Selectors>("target").front().node;
    CHECK(look.via == victim);
    CHECK(load.via != victim);
    CHECK(look.keys == load.keys);
    CHECK(start_of(away) < start_of(step_of(schedule, "load")));
    CHECK(start_of(step_of(schedule, "load")) + load.every * std::ssize(load.keys) < end_of(away));
    CHECK(start_of(step_of(schedule, "look")) - end_of(away) >= 25s);
    lengths.insert(end_of(away) - start_of(away));
    victims.insert(victim);
    sizes.insert(load.keys.size());
  }
  CHECK(*lengths.begin() < 15s);
  CHECK(*lengths.rbegin() > 1min);
  CHECK(victims.size() == 3);
  CHECK(*sizes.rbegin() > 200);
}

TEST_CASE("a seed adds at most one fault, which ends in time for the last reads") {
  for (const char* const nemesis :
       {"{ tolerates: [kills, partitions, pauses] }", "{ preset: network }"}) {
    Names added;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
      CAPTURE(seed);
      const Schedule schedule = schedule_in(kOutage, {{"nemesis", nemesis}}, seed);
      CHECK(complaints_about(schedule).empty());
      CHECK(schedule.timeline.size() <= 4);
      const auto extra = algo::find(schedule.timeline, Step::Origin::nemesis, &Step::origin);
      if (extra == schedule.timeline.end()) continue;
      added.insert(std::get<action::Inject>(extra->action).fault);
      if (std::string(nemesis).find("tolerates") != std::string::npos)
        CHECK(end_of(*extra) <= start_of(step_of(schedule, "look")) - 25s);
    }
    CHECK(added.size() >= 3);
    CHECK(added.contains("pause") == (std::string(nemesis).find("pauses") != std::string::npos));
    // A second crash could take down a majority.
    CHECK_FALSE(added.contains("crash"));
  }
}

TEST_CASE(
    "a larger hint queue is no cure for a longer outage, but a comparison of the replicas is") {
  CHECK(failures(kOutage, {}, 1) == 0);
  CHECK(failures(kOutage, {{"sync.hinted-handoff.cap", "100"}}, 20) != 0);
  CHECK(failures(kOutage, {{"sync.merkle", "{}"}}, 20) == 0);
}

TEST_CASE("a seed in which the awaited event is gone is vacuous, and only that") {
  Schedule schedule = schedule_in(kOutage, {}, 2);
  schedule.timeline.push_back(
      {"never",
       trigger::When{.what = trigger::When::What::halted, .node = {}, .text = {}},
       action::Wait{},
       {}});
  schedule.limits.patience = 5s;
  schedule.check = {"acknowledged-writes-survive"};
  CHECK(run(schedule).verdict == Verdict::vacuous);
  schedule.expect.is_varied = false;
  CHECK(run(schedule).verdict == Verdict::fail);
}

TEST_CASE("the first fault never comes earlier, and a node whose copies are read keeps its keys") {
  for (std::uint64_t seed = 2; seed <= 40; ++seed) {
    const Schedule schedule = schedule_in(
        "format: 1\naround: true\ncluster: { replication: 2 }\ntimeline:\n  - { write: key-1 }\n"
        "  - { label: away, at: 5s, crash: node-3, for: 1s }\n"
        "  - { label: look, at: 9s, read: { keys: key-1, via: node-3, direct: true } }\n",
        {}, seed);
    CHECK(start_of(step_of(schedule, "away")) >= 5s);
    CHECK(std::get<action::Operate>(step_of(schedule, "look").action).via == NodeId(3));
  }
}

TEST_CASE("the event that a step waits for still comes") {
  const std::string yaml = R"(format: 1
around: true
versions: hlc
sync: merkle+hinted-handoff
timeline:
  - { label: T0, write: key-1..key-5 }
  - { label: T1, after: 5s, crash: node-3, for: 25s }
  - { label: T2, after: 4s, write: key-6..key-9 }
  - { label: T3, when: { removed: node-3 }, write: key-10 }
nemesis: { tolerates: [partitions, pauses] }
check: [replicas-converge]
)";
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    CHECK(run(schedule_in(yaml, {}, seed)).unfired.empty());
  }
}

}  // namespace
}  // namespace rejoin::sim::fake_store::around_test
