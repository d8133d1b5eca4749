#include "tests/sim/invariants/raft_facts.hpp"
#include "tests/sim/invariants/story.hpp"

namespace raft_followers_catch_up_test {

using namespace rejoin;
using namespace rejoin::sim;
using namespace rejoin::sim::raft_facts;

namespace {
const std::string kName = "raft-followers-catch-up";

// Node-1 leads, and has committed two entries by 2 s; node-2 has applied both, node-3 the first.
Story one_behind() {
  Story story({kName});
  story.cluster().tell(1, leads(1));
  for (const std::uint64_t index : {1U, 2U}) {
    story.at(1s * index).tell(1, commits(1, index)).tell(1, applies(index, 1));
    story.tell(2, applies(index, 1));
  }
  story.tell(3, applies(1, 1));
  return story;
}
}  // namespace

TEST_CASE("raft-followers-catch-up accepts members that have applied what is committed") {
  Story story = one_behind();
  story.tell(3, applies(2, 1)).at(30s).end();
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 2);
}

TEST_CASE("raft-followers-catch-up rejects a member that stays behind") {
  Story story = one_behind();
  story.at(30s).end();
  check_says(story,
             "at the end node-3, a live member, has applied the log only up to entry 1, "
             "although node-1, which leads and can reach it, has committed entry 2");
}

TEST_CASE("raft-followers-catch-up does not wait for who is down, away or just back") {
  Story down = one_behind();
  down.crash(3).at(30s).end();
  Story away = one_behind();
  away.at(30s).end({.reach = [](NodeId, NodeId b) { return b != NodeId(3); }});
  Story restarted = one_behind();
  restarted.at(28s).crash(3).start(3).at(30s).end();
  Story healed = one_behind();
  healed.at(28s).tell(0, fact::FaultInjected{"heal", ""}).at(30s).end();
  Story fresh = one_behind();
  fresh.tell(3, applies(2, 1)).at(28s).tell(1, commits(1, 3)).tell(1, applies(3, 1));
  fresh.tell(2, applies(3, 1)).at(30s).end();
  for (const Story* story : {&down, &away, &restarted, &healed, &fresh}) {
    CHECK(story->violations().empty());
    CHECK(story->judged(kName) == 1);
  }
}

TEST_CASE("raft-followers-catch-up says why there was nobody to judge") {
  Story nobody({kName});
  nobody.cluster().at(30s).end();
  CHECK(nobody.lacked(kName) == "there was no leader at the end");
  Story lasting = one_behind();
  lasting.at(30s).end({.reach = [](NodeId, NodeId) { return false; }});
  CHECK(lasting.lacked(kName) ==
        "no follower was up and reachable from the leader after all faults had ended");
}

}  // namespace raft_followers_catch_up_test
