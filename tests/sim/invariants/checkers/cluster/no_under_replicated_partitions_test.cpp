#include "tests/sim/invariants/raft_facts.hpp"
#include "tests/sim/invariants/story.hpp"

namespace no_under_replicated_partitions_test {

using namespace rejoin;
using namespace rejoin::sim;
using namespace rejoin::sim::raft_facts;

namespace {
const std::string kName = "no-under-replicated-partitions";

// Four nodes; each partition belongs to three of them, node-3 included.
Story four_nodes() {
  Story story({kName}, {.nodes = 4, .partitions = 2, .copies = 3});
  story.cluster().map(2, {1, 2, 3}).tell(1, leads(1)).tell(1, commits(1, 1)).at(5s);
  return story;
}

// So that its list counts as the newest.
Story& remove_node_3(Story& story) {
  return story.tell(1, applies(5, 1)).members({1, 2, 4});
}
}  // namespace

TEST_CASE("no-under-replicated-partitions accepts as many members as were asked for") {
  Story story = four_nodes();
  remove_node_3(story).map(3, {1, 2, 4}).at(9s).end();
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 2);
}

TEST_CASE("no-under-replicated-partitions rejects a rebalance that was lost") {
  Story story = four_nodes();
  remove_node_3(story).at(9s).end();
  check_says(story,
             "at the end 2 partitions of 2 belong to fewer than 3 members, although there are 3: "
             "partition-0 to node-1 and node-2 alone");
}

TEST_CASE("no-under-replicated-partitions asks for no more owners than there are members") {
  Story story({kName}, {.nodes = 3, .partitions = 2, .copies = 3});
  story.cluster()
      .tell(1, leads(1))
      .tell(1, commits(1, 1))
      .tell(1, applies(5, 1))
      .members({1, 2})
      .at(9s)
      .end();
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 2);
}

TEST_CASE("no-under-replicated-partitions counts owners that are down and still members") {
  Story story = four_nodes();
  story.crash(3).at(9s).end();
  CHECK(story.violations().empty());
}

TEST_CASE("no-under-replicated-partitions takes no refusal where there are members enough") {
  Story story = four_nodes();
  remove_node_3(story).tell(1, fact::RebalanceRefused{"too few"}).at(9s).end();
  CHECK(story.violations().size() == 1);
}

TEST_CASE("no-under-replicated-partitions says why nobody could be asked for a map") {
  Story late = four_nodes();
  remove_node_3(late).at(9s).end({.reach = {}, .rebalance_delay = 5s});
  CHECK(late.lacked(kName) == "members, leader or owners had changed just before the end");
  Story refused = four_nodes();
  remove_node_3(refused).members({1, 2}).tell(1, fact::RebalanceRefused{"too few"}).at(9s).end();
  CHECK(refused.lacked(kName) == "the leader refused to spread the partitions over so few members");
  Story alone = four_nodes();
  remove_node_3(alone).at(9s).end({.reach = [](NodeId, NodeId) { return false; }});
  CHECK(alone.lacked(kName) ==
        "the leader could not reach a majority of the members after all faults had ended");
  Story elected = four_nodes();
  remove_node_3(elected).tell(2, leads(2)).at(9s).end();
  CHECK(elected.lacked(kName) ==
        "the leader had committed nothing in its term, and could not change the map");
  Story nobody = four_nodes();
  remove_node_3(nobody).crash(1).at(9s).end();
  CHECK(nobody.lacked(kName) == "there was no leader at the end to move partitions");
}

}  // namespace no_under_replicated_partitions_test
