#include "tests/sim/invariants/raft_facts.hpp"
#include "tests/sim/invariants/story.hpp"

namespace rejoin::sim::rebalance_finishes_test {

TEST_CASE("rebalance-finishes rejects a move that stalls although its replicas are running") {
  Story story({"rebalance-finishes"}, {.nodes = 4, .partitions = 1});
  PartitionMap moving{.epoch = Epoch(3), .owners = {{NodeId(1), NodeId(2), NodeId(3)}}};
  moving.moves = {{.partition = PartitionId(0), .from = NodeId(3), .to = NodeId(4)}};
  story.cluster().tell(1, raft_facts::leads(1)).map(2, {1, 2, 3});
  story.tell(1, fact::MapApplied{.map = std::make_shared<PartitionMap>(moving)});
  SUBCASE("finished") {
    story.map(4, {1, 2, 4}).at(1h).end();
    CHECK(story.violations().empty());
    CHECK(story.judged("rebalance-finishes") == 1);
  }
  SUBCASE("a replica is down") {
    story.crash(4).at(1h).end();
    CHECK(story.violations().empty());
    CHECK(story.judged("rebalance-finishes") == 0);
  }
  SUBCASE("still copying") {
    story.write(request(1, 1), "k").at(55min);
    story.put(4, "k", request(1, 1), {.cause = fact::WriteCause::repair}).at(1h).end();
    CHECK(story.violations().empty());
  }
  SUBCASE("stalled") {
    story.at(1h).end();
    REQUIRE(story.violations().size() == 1);
    CHECK(story.violations().front().code == "never-copied");
  }
}

}  // namespace rejoin::sim::rebalance_finishes_test
