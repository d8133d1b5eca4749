#include "tests/sim/invariants/story.hpp"

namespace last_reads_answered_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {
const std::string kName = "last-reads-answered";
}  // namespace

TEST_CASE(
    "last-reads-answered accepts refusals, and a late timeout, before a read with an answer") {
  Story story({kName});
  story.cluster().at(1s).begin_read(request(1, 1), "k", 1);
  story.answer(request(1, 1), ResultKind::unavailable);
  story.at(2s).begin_read(request(2, 1), "k", 1);
  story.at(3s).direct_read(request(1, 2), "k", 1, {});
  story.at(4s).abandon(request(2, 1)).end();
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 1);
}

TEST_CASE("last-reads-answered rejects a system that has stopped answering") {
  Story story({kName});
  story.cluster().at(1s).direct_read(request(1, 1), "k", 1, {});
  story.at(2s).begin_read(request(1, 2), "k", 1);
  SUBCASE("by refusals") {
    story.answer(request(1, 2), ResultKind::unavailable).end();
    check_says(story, "the last read of k was refused, so its final value is unknown");
  }
  SUBCASE("by silence") {
    story.abandon(request(1, 2)).end();
    check_says(story, "the last read of k got no answer, so its final value is unknown");
  }
}

}  // namespace last_reads_answered_test
