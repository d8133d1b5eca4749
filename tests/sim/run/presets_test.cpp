// What the compositions of known systems come to in a run.
#include "model/tree_map.hpp"
#include "protocols/sync/preset.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "sim/builtin/settings/doubts.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::presets_test {
namespace {

Schedule under(const std::string& file, const std::string& preset,
               std::vector<Override> overrides = {}) {
  overrides.insert(overrides.begin(), {"sync", preset});
  const auto scenario =
      load_scenario(REJOIN_SOURCE_DIR "/scenarios/" + file, linked_vocabulary(), overrides);
  REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
  const auto schedule = scenario->materialise(scenario->seed());
  REQUIRE(schedule.has_value());
  return *schedule;
}

TreeSet<std::string> broken(const RunRecord& record) {
  TreeSet<std::string> out;
  for (const Violation& each : record.violations) out.insert(each.invariant);
  return out;
}

std::vector<std::string> mechanisms_of(const Schedule& schedule) {
  std::vector<std::string> out;
  for (const auto& each : schedule.node.sync.mechanisms) out.push_back(each.name);
  return out;
}

TEST_CASE("presets: each is a composition that is not refused") {
  CHECK(Presets::names() == std::vector<std::string>{"anti-entropy", "cassandra", "cockroach",
                                                     "full-sync", "garage", "kafka", "mongodb",
                                                     "postgres", "redis", "riak", "sync-manager",
                                                     "version-vectors"});
  for (const PresetSpec& preset : Presets::all()) {
    CAPTURE(preset.name);
    const auto scenario =
        read_scenario("t.yaml", "format: 1\ntimeline: []\nsync: " + std::string(preset.name) + "\n",
                      linked_vocabulary());
    REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
    const auto schedule = scenario->materialise(1);
    REQUIRE(schedule.has_value());
    CHECK(check_schedule(*schedule).empty());
    CHECK(complaints_about(*schedule).empty());
    CHECK(doubts_about(*schedule).empty());
    CHECK((preset.help.starts_with("A sketch") ||
           preset.details.find("Sources: ") != std::string::npos));
    if (preset.name != "cassandra" && preset.name != "riak") continue;
    const bool streams = preset.name == "cassandra";
    std::vector<std::string> mechanisms = {"hinted-handoff", "read-repair", "merkle"};
    if (streams) mechanisms.insert(mechanisms.begin(), "rejoin-sync");
    CHECK(mechanisms_of(*schedule) == mechanisms);
    CHECK(schedule->node.sync.gate == (streams ? GateMode::fence : GateMode::open));
  }
}

TEST_CASE("presets: a scenario that uses one has a note on how it differs from the real system") {
  const auto notes = [](const std::string& sync, const std::vector<Override>& overrides = {}) {
    const std::string text = "format: 1\ntimeline: []\nsync: " + sync + "\n";
    const auto scenario = read_scenario("t.yaml", text, linked_vocabulary(), overrides);
    REQUIRE(scenario.has_value());
    std::string out;
    for (const std::string& note : scenario->notes()) out += note + "\n";
    return out;
  };
  const std::string redis = notes("redis");
  CHECK(redis.starts_with("the preset `redis` assumes `appendonly yes`"));
  CHECK(notes("none", {{"sync", "redis"}}) == redis);
  CHECK(notes("redis", {{"sync.delta-log.backlog", "2MiB"}}) == redis);
  CHECK(notes("redis", {{"sync", "none"}}).find("the preset") == std::string::npos);
  CHECK(notes("riak").find("Riak also reads from fallback nodes") != std::string::npos);
}

TEST_CASE("presets: hints and comparisons have the rates of the real systems") {
  const auto params = [](const std::string& preset, std::size_t mechanism) {
    return under("cases/hints-short-outage.yaml", preset).node.sync.mechanisms.at(mechanism).params;
  };
  CHECK(params("cassandra", 1).get<bool>("throttle_shared"));
  CHECK(params("riak", 2).get<std::int64_t>("visits") == 1);
}

TEST_CASE("cassandra: an outage below the hint window is made good by hints, with nothing else") {
  const RunRecord record = run(under("cases/hints-short-outage.yaml", "cassandra"));
  CHECK(broken(record).empty());
  CHECK(*record.metrics.at("hints_delivered") > 0);
  CHECK(*record.metrics.at("repairs_completed") == 0);  // the next pass is a week away
}

TEST_CASE("cassandra: who restarts after hints have ended stays stale until it is read") {
  const RunRecord record = run(under("cases/hints-short-outage.yaml", "cassandra",
                                     {{"sync.hinted-handoff.window", "1s"},
                                      {"sync.hinted-handoff.lifetime", "1s"},
                                      {"store.fsync", "always"}}));
  CHECK(broken(record).contains("no-stale-read"));
  CHECK(*record.metrics.at("stale_keys") == 30);
  CHECK(*record.metrics.at("repairs_started") == 0);
}

TEST_CASE("cassandra: who was removed and comes back streams what it owns before it serves") {
  const RunRecord record = run(under("seed/t0-t5.yaml", "cassandra", {{"versions", "timestamp"}}));
  CHECK(broken(record).empty());
  CHECK(*record.metrics.at("repairs_completed") > 0);
  CHECK(*record.metrics.at("missing_keys") + *record.metrics.at("stale_keys") == 0);
}

TEST_CASE("riak: the trees bring what hints cannot, one partition every 15 s") {
  Schedule schedule =
      under("seed/t0-t5.yaml", "riak", {{"versions", "dvv"}, {"cluster.partitions", "4"}});
  schedule.limits.settle = 10min;
  schedule.limits.settle_quiet = 2min;  // longer than a pass
  const RunRecord record = run(schedule);
  // It serves at once, and at the read no tick has come to its partition.
  CHECK(broken(record) == TreeSet<std::string>{"no-stale-read", "no-stale-read-after-repair"});
  CHECK(*record.metrics.at("stale_keys") + *record.metrics.at("missing_keys") == 0);
  // Within four ticks, each of the four partitions was compared.
  CHECK(*record.metrics.at("stale_ns") > 1'000'000'000);
  CHECK(*record.metrics.at("stale_ns") < 61'000'000'000);
}

}  // namespace
}  // namespace rejoin::sim::presets_test
