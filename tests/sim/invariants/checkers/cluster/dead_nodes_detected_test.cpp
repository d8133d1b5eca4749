#include "tests/sim/invariants/health_story.hpp"

namespace rejoin::sim::health_story::dead_nodes_detected_test {

TEST_CASE("dead-nodes-detected needs the verdict of every member, and a suspicion is none") {
  Story story = gossiping("dead-nodes-detected");
  story.crash(3).tell(1, sees(3, Health::down)).tell(2, sees(3, Health::suspect));
  SUBCASE("suspected") {
    story.end();
    check_says(
        story,
        "10m after the last fault, node-2 has not declared node-3 down, whose process is dead");
  }
  SUBCASE("down") {
    story.tell(2, sees(3, Health::down)).end();
    CHECK(story.violations().empty());
    CHECK(story.judged("dead-nodes-detected") == 1);
  }
  SUBCASE("the faults go on") {
    story.end({.is_healed = false});
    CHECK(story.violations().empty());
    CHECK(story.judged("dead-nodes-detected") == 0);
  }
}

TEST_CASE("dead-nodes-detected spares a node only if it cannot learn the member list") {
  for (const bool has_majority : {false, true}) {
    for (const bool knows_members : {false, true}) {
      Story story = gossiping("dead-nodes-detected");
      fact::LogRecovered log;
      log.group = kClusterGroup;
      for (const std::uint32_t node : {1U, 2U, 3U})
        log.voters.push_back({NodeId(node), Incarnation(1)});
      const fact::EntryApplied change{kClusterGroup, LogIndex(9), Term(1)};
      story.tell(1, log).tell(1, change).members({1, 2, 3}, 1);
      if (knows_members) story.tell(2, change);
      story.crash(3).tell(1, sees(3, Health::down));
      if (!has_majority) story.crash(1);
      story.end();
      CHECK(story.violations().empty() == (!has_majority && !knows_members));
    }
  }
}

}  // namespace rejoin::sim::health_story::dead_nodes_detected_test
