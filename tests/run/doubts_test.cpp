// Settings that a composition never uses, and copies that overwrite, are told of.
#include "sim/run/doubts.hpp"

#include <doctest/doctest.h>

#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::doubts_test {
namespace {

// As the file says, without a timeline; REQUIRES that it is right.
Schedule given(const std::string& lines) {
  const auto scenario =
      read_scenario("t.yaml", "format: 1\ntimeline: []\n" + lines, linked_vocabulary());
  REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
  const auto schedule = scenario->materialise(1);
  REQUIRE(schedule.has_value());
  return *schedule;
}

std::vector<std::string> idle(const std::string& lines) {
  return doubts_about(given(lines));
}

constexpr const char* kGate =
    "`gate` has no effect: no mechanism of `sync` repairs a node that returns or gains a "
    "partition, so it opens at once";
constexpr const char* kUncompared =
    "`tombstones` are kept for ever: rule after-repair waits for comparisons that give others "
    "what they lack (direction both or push), and no mechanism of `sync` makes any";

TEST_CASE("a gate that nobody's repair opens is told of") {
  const std::vector<std::string> told = {kGate};
  const std::string fence = "versions: timestamp\ngate: fence\nsync: ";
  for (const std::string sync : {"none\n", "read-repair\n", "hinted-handoff+read-repair\n",
                                 "{ merkle: { on-return: false } }\n"}) {
    CAPTURE(sync);
    CHECK(idle(fence + sync) == told);
  }
  for (const std::string sync :
       {"hook-copy\n", "rejoin-sync\n", "{ rejoin-sync: { on-return: false } }\n", "merkle\n",
        "read-repair+digest-list\n", "versioned-merge\n"}) {
    CAPTURE(sync);
    CHECK(idle(fence + sync).empty());
  }
  CHECK(idle("versions: timestamp\nsync: none\n").empty());
  CHECK(idle("versions: timestamp\ngate: redirect\nsync: none\n") == told);
}

TEST_CASE("tombstones that can never be forgotten, by their rule, are told of") {
  const std::string rule = "versions: timestamp\ntombstones: { rule: after-repair }\nsync: ";
  const std::vector<std::string> told = {kUncompared};
  CHECK(idle(rule + "rejoin-sync\n") == told);
  CHECK(idle(rule + "{ merkle: { direction: pull } }\n") == told);
  CHECK(idle(rule + "{ merkle: { direction: push } }\n").empty());
  CHECK(idle(rule + "rejoin-sync+digest-list\n").empty());
  CHECK(idle("tombstones: { rule: grace }\nsync: none\n") ==
        std::vector<std::string>{"`tombstones` are kept for ever: without `versions` nobody can "
                                 "tell a forgotten one from one that never came"});
}

TEST_CASE("a delay of another tombstone rule is told of") {
  const auto with = [](const std::string& tombstones) {
    return idle("versions: timestamp\nsync: merkle\ntombstones: " + tombstones + "\n");
  };
  CHECK(with("{ rule: grace, grace: 5s }").empty());
  CHECK(with("{ rule: all-ack, ack-delay: 5s }").empty());
  CHECK(with("{ rule: after-repair, repair-delay: 5s }").empty());
  CHECK(with("{ rule: keep, grace: 5s }") ==
        std::vector<std::string>{"`tombstones.grace` is for rule grace, and another rule is set"});
  CHECK(with("{ rule: grace, repair-delay: 5s, ack-delay: 5s }") ==
        std::vector<std::string>{
            "`tombstones.repair-delay` is for rule after-repair, and another rule is set",
            "`tombstones.ack-delay` is for rule all-ack, and another rule is set"});
}

TEST_CASE("a merge by versions without any, and a blind copy beside one, are told of") {
  const std::vector<std::string> alone = idle("sync: merkle\n");
  REQUIRE(alone.size() == 1);
  CHECK(alone[0].find("`merkle` merges by version, and there are none") == 0);
  CHECK(idle("versions: timestamp\nsync: merkle\n").empty());
  CHECK(idle("versions: timestamp\nsync: hook-copy+merkle\n") ==
        std::vector<std::string>{"`hook-copy` overwrites what `merkle` has merged by version"});
  CHECK(idle("sync: hook-copy\n").empty());  // it says so itself
}

TEST_CASE("a run warns of them") {
  const RunRecord record = run(given("versions: timestamp\ngate: fence\nsync: none\n"));
  CHECK(record.warnings == std::vector<std::string>{kGate});
}

}  // namespace
}  // namespace rejoin::sim::doubts_test
