// The history that a run leaves: what is judged, in order of time.
#include <doctest/doctest.h>

#include "model/tree_map.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::history_times_test {

TEST_CASE("a history never goes back in time, also when clients read before they write") {
  const auto scenario =
      load_scenario(REJOIN_SOURCE_DIR "/scenarios/fuzz/partition-rejoin.yaml", linked_vocabulary(),
                    {{"client.read-first", "true"}, {"versions", "dvv"}});
  REQUIRE(scenario.has_value());
  const auto schedule = scenario->materialise(1);
  REQUIRE(schedule.has_value());
  REQUIRE(schedule->client.read_first);
  const RunRecord record = run(*schedule, {.expectations = false});
  MonotonicTime last{};
  TreeMap<ClientId, MonotonicTime> returned;
  for (const Operation& operation : record.history) {
    CHECK(operation.invoked >= last);
    last = operation.invoked;
    MonotonicTime& own = returned[operation.id.client];
    CHECK(operation.invoked >= own);
    own = operation.returned.value_or(own);
  }
}

}  // namespace rejoin::sim::history_times_test
