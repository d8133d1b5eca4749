#include "tests/sim/invariants/story.hpp"

namespace claims_agree_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {
const std::string kName = "claims-agree";
}  // namespace

TEST_CASE("claims-agree accepts whoever claims the same, and other things of other subjects") {
  Story story({kName});
  story.tell(1, fact::Claimed{"the leader of term 1", "node-1"});
  story.tell(2, fact::Claimed{"the leader of term 1", "node-1"});
  story.tell(2, fact::Claimed{"the leader of term 2", "node-2"});
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 3);
}

TEST_CASE("claims-agree rejects two who claim different things of one subject") {
  Story story({kName});
  story.tell(1, fact::Claimed{"the leader of term 1", "node-1"});
  story.tell(2, fact::Claimed{"the leader of term 1", "node-2"});
  check_says(story,
             "the leader of term 1 is node-1 according to node-1, but node-2 according to node-2");
}

}  // namespace claims_agree_test
