// `cluster.system`, however a file says it.
#include <doctest/doctest.h>

#include <filesystem>

#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::system_value_test {
namespace {

tl::expected<Schedule, std::string> read(const std::string& cluster, const std::string& more = "",
                                         const std::vector<Override>& overrides = {}) {
  const auto scenario = read_scenario(
      "some/where/t.yaml", "format: 1\ncluster: { " + cluster + " }\ntimeline: []\n" + more,
      linked_vocabulary(), overrides);
  if (!scenario) return tl::unexpected(scenario.error().front().message);
  return scenario->materialise(1).map_error(
      [](const Diagnostics& all) { return all.front().message; });
}

std::int64_t acks_of(const tl::expected<Schedule, std::string>& schedule) {
  REQUIRE_MESSAGE(schedule.has_value(), (schedule ? "" : schedule.error()));
  CHECK(schedule->cluster.system.name == "primary-backup");
  return schedule->cluster.system.params.get<std::int64_t>("acks");
}

TEST_CASE("a name, a map of parameters, the first one alone, and parameters beside it") {
  CHECK(acks_of(read("system: primary-backup")) == 1);
  CHECK(acks_of(read("system: Primary_Backup")) == 1);
  CHECK(acks_of(read("system: { primary-backup: { acks: 2 } }")) == 2);
  CHECK(acks_of(read("system: { primary-backup: 2 }")) == 2);
  CHECK(acks_of(read("system: { primary-backup: , acks: 2 }")) == 2);
}

TEST_CASE("an override changes a parameter, or takes another system") {
  const std::string file = "system: { primary-backup: { acks: 2 } }";
  CHECK(acks_of(read(file, "", {{"cluster.system.acks", "0"}})) == 0);
  CHECK(acks_of(read(file, "", {{"cluster.system.primary-backup.acks", "0"}})) == 0);
  CHECK(acks_of(read(file, "", {{"cluster.system.primary-backup", "0"}})) == 0);
  CHECK(acks_of(read(file, "", {{"cluster.system", "primary-backup"}})) == 1);
  CHECK(acks_of(read("system: primary-backup", "", {{"cluster.system.acks", "0"}})) == 0);
  CHECK(acks_of(read("nodes: 3", "", {{"cluster.system", "primary-backup"}})) == 1);
}

TEST_CASE("what is wrong is told where it is, with what is allowed") {
  CHECK(read("system: primary-bakup").error() == "unknown system `primary-bakup`");
  CHECK(read("system: { primary-bakup: {} }").error() == "unknown system `primary-bakup`");
  CHECK(
      read("system: [primary-backup]").error().starts_with("`system` takes the name of a system"));
  CHECK(read("system: { primary-backup: { ack: 1 } }").error() ==
        "unknown key `ack` in `primary-backup`");
  CHECK(read("system: { primary-backup: { settings: { a: 1 } } }").error() ==
        "unknown key `settings` in `primary-backup`");
}

TEST_CASE("what is about the built-in node is refused beside another system") {
  const auto refused = [](const std::string& cluster, const std::string& more) {
    const auto schedule = read("system: primary-backup" + cluster, more);
    return schedule ? std::string() : schedule.error().substr(0, schedule.error().find(','));
  };
  CHECK(refused("", "network: { loss: 1% }\ndisk: { sync: 1ms }\nclient: { timeout: 2s }\n") == "");
  CHECK(refused("", "sync: none\n") == "");
  CHECK(refused("", "sync: merkle\nversions: timestamp\n") ==
        "`sync` applies only to the built-in node");
  CHECK(refused("", "raft: { heartbeat: 10ms }\n") == "`raft` applies only to the built-in node");
  CHECK(refused("", "client: { write: quorum }\n") ==
        "`client.write` applies only to the built-in node");
  CHECK(refused(", partitions: 8", "") == "`cluster.partitions` applies only to the built-in node");
}

TEST_CASE("a schedule that is written reads back as the same system") {
  const auto schedule = read("nodes: 5, system: { primary-backup: { acks: 2 } }");
  REQUIRE(schedule.has_value());
  for (const std::string& yaml :
       {to_yaml(*schedule), to_short_yaml(*schedule, linked_vocabulary())}) {
    CAPTURE(yaml);
    const auto again = read_scenario("t.yaml", yaml, linked_vocabulary());
    REQUIRE_MESSAGE(again.has_value(), to_text(again.error().front()));
    CHECK(again->materialise(1)->cluster.system.name == "primary-backup");
    CHECK(again->materialise(1)->cluster.system.params == schedule->cluster.system.params);
    CHECK(yaml.find("sync") == std::string::npos);
  }
}

}  // namespace
}  // namespace rejoin::sim::system_value_test
