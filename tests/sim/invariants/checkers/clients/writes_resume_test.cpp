#include "tests/sim/invariants/checkers/liveness/support.hpp"
#include "tests/sim/invariants/story.hpp"

namespace writes_resume_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

const std::string kName = "writes-resume";

// Each of the first `nodes` nodes refuses two writes.
void refuse_writes(Story& story, std::uint32_t nodes) {
  for (std::uint32_t n = 0; n < 2 * nodes; ++n) {
    story.begin_write_at(n / 2 + 1, request(1, n + 1), "k");
    story.answer(request(1, n + 1), ResultKind::unavailable);
  }
}

}  // namespace

TEST_CASE("writes-resume rejects a cluster in which every node refuses writes") {
  Story story({kName});
  refuse_writes(story.cluster().at(2min), 3);
  check_says(story.end(),
             "no node accepted a write, although nothing had disturbed the cluster since 0.002s");
}

TEST_CASE("writes-resume accepts a cluster in which only the leader takes writes") {
  Story story({kName});
  refuse_writes(story.cluster().at(2min), 3);
  story.begin_write_at(3, request(2, 1), "k").answer(request(2, 1), ResultKind::ok).end();
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 1);
}

TEST_CASE("writes-resume decides nothing too early, or without having tried every node") {
  Story story({kName});
  story.cluster();
  SUBCASE("soon after a restart") {
    refuse_writes(story.at(2min).crash(3).start(3).at(179s), 3);
  }
  SUBCASE("while a node is down") {
    refuse_writes(story.crash(3).at(2min), 2);
  }
  SUBCASE("with an untried node") {
    refuse_writes(story.at(2min), 2);
  }
  CHECK(story.end().violations().empty());
  CHECK(story.judged(kName) == 0);
}

TEST_CASE("writes-resume still rejects a stuck cluster after a later fault") {
  Story story({kName});
  refuse_writes(story.cluster().at(2min), 3);
  CHECK(story.crash(3).start(3).end().violations().size() == 1);
}

TEST_CASE("redundancy-returns rejects only a rested cluster whose majority refuses writes") {
  audits_test::FakeMachines machines;
  Story story({"redundancy-returns"});
  machines.attach(story).cluster();
  Duration rest = 70s;
  Duration outage = 70s;
  std::uint32_t tried = 2;
  bool has_leader = false;
  bool is_violated = false;
  SUBCASE("every node of the majority refuses") {
    is_violated = true;
  }
  SUBCASE("one of them leads") {
    has_leader = true;
  }
  SUBCASE("the cluster had no time to catch up") {
    rest = 50s;
  }
  SUBCASE("it had no time to fail over") {
    outage = 50s;
  }
  SUBCASE("one node is untried") {
    tried = 1;
  }
  SUBCASE("there is no majority") {
    machines.healthy.excuse = &excuse::kNoMajority;
  }
  SUBCASE("the cut is one-way") {
    machines.healthy.hears_outsider = true;
  }
  story.at(rest).write(request(2, 1), "k");
  story.tell(3, fact::FaultInjected{}).crash(3).at(rest + outage);
  refuse_writes(story, tried);
  if (has_leader) story.write(request(2, 2), "k");
  story.start(3).end(machines.aftermath());
  CHECK(story.violations().size() == (is_violated ? 1 : 0));
  CHECK(story.judged("redundancy-returns") == (is_violated || has_leader ? 1 : 0));
}

}  // namespace writes_resume_test
