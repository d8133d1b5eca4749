// Right and wrong histories for hybrid-clocks-advance.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::hybrid_clocks_advance_test {

namespace {

Version version_at(Duration time) {
  return {.timestamp = WallTime(time), .writer = NodeId(1)};
}

Story& store_at_five(Story& story) {
  fact::RecordWritten written{};
  written.partition = story.world().partition_of_key("k");
  written.key = "k";
  written.origin = kWrite;
  written.stored = true;
  written.seq = 1;
  written.version = version_at(5s);
  return story.write(kWrite, "k").tell(1, written);
}

}  // namespace

TEST_CASE("hybrid-clocks-advance needs a stamp after every stored version") {
  check_audit("hybrid-clocks-advance", "stamp-behind", [](Story& story, bool is_right) {
    store_at_five(story).tell(1, fact::HybridClockSet{version_at(is_right ? 6s : 5s)});
  });
}

TEST_CASE("hybrid-clocks-advance needs recovery to restore the clock") {
  check_audit("hybrid-clocks-advance", "not-restored", [](Story& story, bool is_right) {
    store_at_five(story).tell(1, fact::HybridClockSet{version_at(is_right ? 5s : 0s), true});
  });
}

}  // namespace rejoin::sim::audits_test::hybrid_clocks_advance_test
