// tests/e2e/campaign/saved.py tests the same through `rejoin fuzz`.
#include "sim/explore/fuzz/settings.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "sim/run/vocabulary.hpp"

namespace rejoin::sim::settings_test {

TEST_CASE("settings: what a shipped search saves applies to that search" *
          doctest::test_suite("extended")) {
  const Vocabulary words = linked_vocabulary();
  std::size_t files = 0;
  for (const auto& entry :
       std::filesystem::directory_iterator(REJOIN_SOURCE_DIR "/scenarios/fuzz")) {
    if (entry.path().extension() != ".yaml") continue;
    const std::string file = entry.path().string();
    CAPTURE(file);
    const auto scenario = load_scenario(file, words);
    REQUIRE(scenario.has_value());
    const SearchSettings settings(*scenario, words);
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
      const auto drawn = scenario->materialise(seed);
      REQUIRE(drawn.has_value());
      const auto saved = read_scenario("schedule.yaml", to_yaml(*drawn), words);
      REQUIRE(saved.has_value());
      const auto schedule = saved->materialise(seed);
      REQUIRE(schedule.has_value());
      // No failure depends on more settings than this one.
      CHECK(settings.mismatch({"unbounded", "", ""}, *schedule, *schedule) == "");
    }
    ++files;
  }
  CHECK(files > 10);
}

TEST_CASE("settings: a failure saved before a preset was corrected still applies") {
  const Vocabulary& words = linked_vocabulary();
  for (const std::string preset : {"cassandra", "riak"}) {
    const auto scenario =
        read_scenario("s.yaml", "format: 1\ntimeline: []\nsync: " + preset + "\n", words);
    REQUIRE(scenario.has_value());
    Schedule saved = scenario->materialise(1).value();
    for (auto& [name, params] : saved.node.sync.mechanisms) {
      if (name == "hinted-handoff") params.set("throttle_shared", false);
      if (name != "merkle" || preset != "riak") continue;
      params.set("visits", std::int64_t{2});
      params.set("concurrency", std::int64_t{2});
    }
    CHECK(SearchSettings(*scenario, words).mismatch({"crash", "", ""}, saved, saved).empty());
  }
}

}  // namespace rejoin::sim::settings_test
