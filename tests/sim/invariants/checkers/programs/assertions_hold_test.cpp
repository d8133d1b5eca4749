#include "tests/sim/invariants/story.hpp"

namespace assertions_hold_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

const std::string kName = "assertions-hold";

fact::Asserted evaluated(const std::string& kind, bool holds) {
  return {.kind = kind, .message = "in order", .is_hit = true, .holds = holds, .where = "db.go:7"};
}

}  // namespace

TEST_CASE("assertions-hold accepts a true `always`, a false `sometimes` and a declaration") {
  Story story({kName});
  story.start(1).tell(1, evaluated("always", true)).tell(1, evaluated("sometimes", false));
  story.tell(1, fact::Asserted{.kind = "unreachable", .message = "never"});
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 3);
}

TEST_CASE("assertions-hold rejects a false `always`, and says where it is") {
  Story story({kName});
  story.start(1).tell(1, evaluated("always", false));
  check_says(story, "the assertion always \"in order\" failed on node-1, at db.go:7");
}

}  // namespace assertions_hold_test
