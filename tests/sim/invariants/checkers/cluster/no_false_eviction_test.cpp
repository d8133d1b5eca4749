#include "tests/sim/invariants/health_story.hpp"

namespace rejoin::sim::health_story::no_false_eviction_test {

namespace {

// Whether the removal of node-3 of five at 200s is a violation, after a fault from 100s to `end`.
bool is_false(const std::vector<NodeId>& nodes, const std::optional<std::vector<NodeId>>& peers,
              Duration end) {
  Story story({"no-false-eviction"}, {.nodes = 5});
  story.cluster().at(100s);
  story.tell(
      0,
      fact::FaultInjected{
          .fault = "f", .target = "", .label = "a", .lasts = true, .nodes = nodes, .peers = peers});
  story.at(end).tell(0, fact::FaultEnded{.fault = "f", .label = "a"});
  story.at(200s).tell(1, fact::MemberRemoved{.node = NodeId(3), .incarnation = Incarnation(1)});
  return !story.violations().empty();
}

}  // namespace

TEST_CASE("no-false-eviction excuses a recent fault of the member, or of half of its links") {
  CHECK_FALSE(is_false({NodeId(3)}, std::nullopt, 150s));
  CHECK(is_false({NodeId(3)}, std::nullopt, 130s));
  CHECK(is_false({NodeId(2)}, std::nullopt, 150s));
  CHECK(is_false({NodeId(1)}, std::vector{NodeId(3)}, 150s));
  CHECK_FALSE(is_false({NodeId(1), NodeId(2)}, std::vector{NodeId(3)}, 150s));
}

TEST_CASE("no-false-eviction accepts the removal of a member that is dead or has just restarted") {
  Story story = gossiping("no-false-eviction");
  story.at(100s).crash(2).crash(3).start(3);
  for (const std::uint32_t node : {2U, 3U}) {
    story.tell(1, fact::MemberRemoved{.node = NodeId(node), .incarnation = Incarnation(1)});
  }
  CHECK(story.violations().empty());
  CHECK(story.judged("no-false-eviction") == 2);
}

}  // namespace rejoin::sim::health_story::no_false_eviction_test
