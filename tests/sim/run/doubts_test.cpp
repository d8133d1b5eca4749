// Settings that a composition never uses, and copies that overwrite, are told of.
#include "sim/builtin/settings/doubts.hpp"

#include <doctest/doctest.h>

#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/process.hpp"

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
    "`read-fence` has no effect: no mechanism in `sync` repairs a node that returns or gains a "
    "partition, so the fence opens at once";
constexpr const char* kUncompared =
    "`tombstones` are kept forever: the rule after-repair waits for comparisons that push data "
    "to peers (direction both or push), and no mechanism in `sync` makes any";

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
        std::vector<std::string>{
            "`tombstones` are kept forever: without `versions`, a collected tombstone cannot "
            "be distinguished from one that never arrived"});
}

TEST_CASE("a delay of another tombstone rule is told of") {
  const auto with = [](const std::string& tombstones) {
    return idle("versions: timestamp\nsync: merkle\ntombstones: " + tombstones + "\n");
  };
  CHECK(with("{ rule: grace, grace: 5s }").empty());
  CHECK(with("{ rule: all-ack, ack-delay: 5s }").empty());
  CHECK(with("{ rule: after-repair, repair-delay: 5s }").empty());
  CHECK(with("{ rule: keep, grace: 5s }") ==
        std::vector<std::string>{
            "`tombstones.grace` applies to the rule grace, but another rule is set"});
  CHECK(with("{ rule: grace, repair-delay: 5s, ack-delay: 5s }") ==
        std::vector<std::string>{
            "`tombstones.repair-delay` applies to the rule after-repair, but another rule is set",
            "`tombstones.ack-delay` applies to the rule all-ack, but another rule is set"});
}

TEST_CASE("a merge by versions without any, and a blind copy beside one, are told of") {
  const std::vector<std::string> alone = idle("sync: merkle\n");
  REQUIRE(alone.size() == 1);
  CHECK(alone[0].find("`merkle` merges by version, but versions are off") == 0);
  CHECK(idle("versions: timestamp\nsync: merkle\n").empty());
  CHECK(
      idle("versions: timestamp\nsync: hook-copy+merkle\n") ==
      std::vector<std::string>{"`hook-copy` overwrites data that `merkle` has merged by version"});
  CHECK(idle("sync: hook-copy\n").empty());  // it says so itself
}

TEST_CASE("a placement that crowds copies into one site gets a warning") {
  const auto with = [](const std::string& cluster, const std::string& sites) {
    return placement_warning(given("cluster: { " + cluster + " }\ntopology: { " + sites + " }\n"))
        .value_or("");
  };
  const std::string zones =
      "sites: { a: node-1..node-4, b: node-5..node-8, c: node-9..node-12 }, links: [{ between: "
      "[a, b], latency: 1ms }, { between: [b, c], latency: 1ms }]";
  // The numbers are from an independent computation of rendezvous hashing.
  CHECK(with("nodes: 12, partitions: 256", zones) ==
        "placement `rendezvous` ignores zones: 179 of 256 partitions span fewer sites than they "
        "could (partition-6 has 3 of its 3 copies in `c`), so the loss of one site can make keys "
        "unavailable or lose them");
  CHECK(with("nodes: 12, replication: 1", zones).empty());
  CHECK(with("nodes: 12, capacity: { node-5..node-12: 0 }", zones).empty());
  CHECK(with("nodes: 12, replication: 9", zones).empty());  // any nine nodes span all three
  CHECK(with("nodes: 12", "sites: { a: node-1..node-12 }").empty());
  CHECK(with("nodes: 12", "sites: { a: [client-1] }").empty());
  CHECK(with("nodes: 12, system: primary-backup", zones).empty());
  // Each level counts: the racks of one zone, and the zone around racks of one node each.
  CHECK(with("nodes: 4, replication: 2",
             "sites: { z: { kind: zone }, r: { kind: rack, within: z, nodes: node-1..node-2 }, "
             "s: { kind: rack, within: z, nodes: node-3..node-4 } }")
            .find("2 of its 2 copies") != std::string::npos);
  CHECK(with("nodes: 3, replication: 2",
             "sites: { z: { kind: zone }, r: { kind: rack, within: z, nodes: node-1 }, "
             "s: { kind: rack, within: z, nodes: node-2 } }")
            .find("copies in `z`") != std::string::npos);
}

TEST_CASE("every command that runs or validates a scenario shows the placement warning") {
  const test::Scratch scratch;
  const std::string file = scratch.write(
      "zones.yaml",
      "format: 1\ncluster: { nodes: 4, replication: 2, partitions: 8 }\nversions: timestamp\n"
      "topology: { sites: { a: node-1..node-3 } }\ntimeline: [{ write: key-1 }]\n");
  const std::vector<std::vector<std::string>> commands = {
      {"run", file},
      {"validate", file},
      {"fuzz", file, "--runs=1", "-j1", "--no-shrink", "--save-dir", scratch.path("found")},
      {"compare", file, "--sync=none,merkle", "--seeds=1", "-j1", "--no-hazards"}};
  for (const auto& words : commands) {
    const test::Finished done = test::rejoin(words);
    const std::string said = done.out + done.err;
    const std::size_t first = said.find("ignores zones");
    CHECK_MESSAGE(first != std::string::npos, said);
    CHECK_MESSAGE(first == said.rfind("ignores zones"), said);
  }
}

TEST_CASE("a run warns of them") {
  const RunRecord record = run(given("versions: timestamp\ngate: fence\nsync: none\n"));
  CHECK(sentences_of(record.warnings()) == std::vector<std::string>{kGate});
}

}  // namespace
}  // namespace rejoin::sim::doubts_test
