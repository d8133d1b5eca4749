#include "tests/sim/invariants/health_story.hpp"

namespace rejoin::sim::health_story::departed_stay_departed_test {

TEST_CASE("departed-stay-departed accepts a late refutation, but not old gossip") {
  Story story = gossiping("departed-stay-departed");
  story.crash(3).tell(1, sees(3, Health::down, 4)).tell(2, sees(3, Health::down, 4));
  story.tell(1, sees(3, Health::alive, 5));
  CHECK(story.violations().empty());
  story.tell(2, sees(3, Health::alive, 4));
  REQUIRE(story.violations().size() == 1);
  CHECK(story.violations().front().code == "dead-returns");
}

TEST_CASE("departed-stay-departed rejects a removed incarnation in a view, but not the next one") {
  Story story = gossiping("departed-stay-departed");
  story.tell(1, fact::MemberRemoved{.node = NodeId(3), .incarnation = Incarnation(1)});
  story.tell(1, fact::HealthChanged{.target = NodeId(3), .incarnation = Incarnation(2)});
  CHECK(story.violations().empty());
  story.tell(1, sees(3, Health::alive, 9));
  REQUIRE(story.violations().size() == 1);
  CHECK(story.violations().front().code == "removed-returns");
}

}  // namespace rejoin::sim::health_story::departed_stay_departed_test
