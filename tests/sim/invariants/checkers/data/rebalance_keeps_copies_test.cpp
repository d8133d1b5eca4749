#include "tests/sim/invariants/story.hpp"

namespace rejoin::sim::rebalance_keeps_copies_test {

TEST_CASE("rebalance-keeps-copies needs a quorum write on a quorum of the new owners") {
  Story story({"rebalance-keeps-copies"}, {.nodes = 4});
  story.cluster().map(2, {1, 2, 3});
  story.write(request(1, 1), "k", Consistency::quorum).put_durably({1, 3}, "k", request(1, 1));
  SUBCASE("copied first") {
    story.put_durably({4}, "k", request(1, 1)).map(3, {1, 2, 4});
    CHECK(story.violations().empty());
  }
  SUBCASE("an owner without it leaves") {
    story.map(3, {1, 3, 4});
    CHECK(story.violations().empty());
  }
  SUBCASE("not copied") {
    story.map(3, {1, 2, 4});
    check_says(
        story,
        "the write of \"v1.1\" (client-1/1) of k was acknowledged by 2 replicas, but in the map "
        "of epoch 3 it is on 1 of its 3 owners");
  }
  CHECK(story.judged("rebalance-keeps-copies") == 1);
}

}  // namespace rejoin::sim::rebalance_keeps_copies_test
