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

}  // namespace rejoin::sim::health_story::dead_nodes_detected_test
