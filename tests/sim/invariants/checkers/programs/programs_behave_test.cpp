#include "tests/sim/invariants/story.hpp"

namespace programs_behave_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {
const std::string kName = "programs-behave";
}  // namespace

TEST_CASE("programs-behave accepts processes that start, crash and start again") {
  Story story({kName});
  story.start(1).crash(1).start(1);
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 2);
}

TEST_CASE("programs-behave rejects a program that failed, with its last words") {
  Story story({kName});
  story.start(1).tell(1, fact::ProgramFailed{"it ended (exit status 1)", "Traceback:\nKeyError\n"});
  check_says(story, "node-1: it ended (exit status 1)");
  const std::vector<std::string> evidence = story.violations().front().evidence;
  REQUIRE(evidence.size() == 2);
  CHECK(evidence.back().ends_with("node-1: wrote: KeyError"));
}

}  // namespace programs_behave_test
