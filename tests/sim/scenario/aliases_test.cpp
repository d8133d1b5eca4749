// Standard names of keys, and the stored names that they stand for.
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/run/vocabulary.hpp"
#include "sim/scenario/schema/schema.hpp"
#include "tests/sim/scenario/support.hpp"

namespace rejoin::sim::aliases_test {
namespace {

std::string merged(const std::string& text, const std::vector<Override>& overrides = {}) {
  const auto scenario =
      read_scenario("t.yaml", "format: 1\n" + text, linked_vocabulary(), overrides);
  REQUIRE(scenario.has_value());
  return scenario->merged();
}

bool reports(const std::string& text, std::string_view part) {
  return complaints(with_timeline(text)).find(part) != std::string::npos;
}

const std::string kStored = R"(
cluster: { nodes: 5, founders: 3, founded-with-map: false }
membership: { join-through-founder: true }
network: { weather: { slot: 1s, rough: 5% } }
gate: fence
limits: { patience: 1m, promises: false, core: node-1 }
nemesis: { epoch: 5s }
timeline: [{ label: A, when: { gate-opened: any }, write: key-1 }]
check: [{ judged-by: ./check }]
expect: { violates: [judged-by] }
)";

}  // namespace

TEST_CASE("standard names give the same scenario as stored names") {
  CHECK(merged(R"(
cluster: { nodes: 5, initial-members: 3, initial_map: false }
membership: { join-through-first-node: true }
network: { bursts: { slot: 1s, rough: 5% } }
read-fence: fence
limits: { step-timeout: 1m, guarantees: false, must-recover: node-1 }
nemesis: { fault-window: 5s }
timeline: [{ label: A, when: { read-fence-opened: any }, write: key-1 }]
check: [{ checked-by: ./check }]
expect: { violates: [checked-by] }
)") == merged(kStored));
}

TEST_CASE("an override may use either name, in its path and in its value") {
  CHECK(merged(kStored, {{"network.bursts.slot", "2s"},
                         {"limits", "{ step-timeout: 2m }"},
                         {"timeline.A.when.read-fence-opened", "node-2"}}) ==
        merged(kStored, {{"network.weather.slot", "2s"},
                         {"limits.patience", "2m"},
                         {"timeline.A.when.gate-opened", "node-2"}}));
}

TEST_CASE("a file may extend one that uses the other name") {
  const std::string base = "extends: builtin:seed/t0-t5.yaml\n";
  const auto file = std::filesystem::path(REJOIN_BINARY_DIR) / "aliases-base.yaml";
  std::ofstream(file) << "format: 1\n" + base + "limits: { patience: 1m, guarantees: false }\n";
  CHECK(merged("extends: " + file.string() + "\nlimits: { step-timeout: 2m, promises: true }\n") ==
        merged(base + "limits: { patience: 2m, promises: true }\n"));
}

TEST_CASE("both names of a key in one map are rejected") {
  const std::string_view error = "`step-timeout` and `patience` are the same key";
  CHECK(reports("limits: { patience: 1m, step-timeout: 1m }", error));
  CHECK(reports("limits: { step-timeout: 1m, patience: 1m }", error));
}

TEST_CASE("errors use the name that was typed, and hints the standard name") {
  CHECK(reports("limits: { step-timeout: x }", "`step-timeout` takes a duration"));
  CHECK(reports("limits: { patience: x }", "`patience` takes a duration"));
  CHECK(reports("limits: { step-timeot: 1m }", "did you mean `step-timeout`?"));
  CHECK(reports("limits: { patiense: 1m }", "did you mean `step-timeout`?"));
  CHECK(reports("initial-members: 2", "`cluster.initial-members`"));
}

TEST_CASE("a name that the user chose is not treated as an alias") {
  const std::string text = merged("timeline: [{ label: bursts, set: { read-fence: checked-by } }]");
  CHECK(text.find("{ label: bursts, set: { read-fence: checked-by } }") != std::string::npos);
}

TEST_CASE("the schema gives the help, default and aliases of a field") {
  const auto schema = nlohmann::json::parse(json_schema(test_vocabulary()));
  const auto& limits = schema["properties"]["limits"];
  const auto& timeout = limits["properties"]["step-timeout"];
  CHECK(timeout.contains("description"));
  CHECK(timeout["default"] == "10m");
  CHECK(timeout["x-aliases"][0] == "patience");
  CHECK(limits["properties"]["patience"]["x-alias-of"] == "step-timeout");
  CHECK(schema["definitions"]["step"]["properties"]["workload"]["properties"]["elements"]
              ["default"] == 8);
}

}  // namespace rejoin::sim::aliases_test
