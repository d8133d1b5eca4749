#include "tests/sim/invariants/health_story.hpp"

namespace rejoin::sim::health_story::health_views_agree_test {

TEST_CASE("health-views-agree rejects doubts about a running member until they are refuted") {
  Story story = gossiping("health-views-agree");
  story.tell(2, sees(3, Health::down));
  SUBCASE("in doubt") {
    story.end();
    check_says(story,
               "10m after the last fault, node-2 considers node-3 down, although it is running and "
               "reachable");
  }
  SUBCASE("refuted") {
    story.tell(2, sees(3, Health::alive, 1)).end();
    CHECK(story.violations().empty());
  }
}

TEST_CASE("health-views-agree rejects a dead member that is down in only one view") {
  for (const std::uint32_t observer : {1U, 2U}) {
    Story story = gossiping("health-views-agree");
    story.crash(3).tell(observer, sees(3, Health::down)).end();
    REQUIRE(story.violations().size() == 1);
    CHECK(story.violations().front().code == "views-differ");
  }
}

}  // namespace rejoin::sim::health_story::health_views_agree_test
