// Right and wrong histories for majority-serves.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::majority_serves_test {

TEST_CASE("majority-serves allows failures only within the bound") {
  FakeMachines machines;
  check_audit("majority-serves", "no-answer", [&](Story& story, bool is_right) {
    machines.healthy.since = {};
    machines.attach(story).at(11s).write(kWrite, "k");
    machines.healthy.since = MonotonicTime(is_right ? 12s : 9s);
    story.at(20s).begin_write(request(1, 2), "k").abandon(request(1, 2));
  });
}

TEST_CASE("majority-serves ignores tries at other nodes") {
  FakeMachines machines;
  check_audit("majority-serves", "no-answer", [&](Story& story, bool is_right) {
    machines.attach(story).at(11s).write(kWrite, "k");
    machines.tries = is_right ? 0 : 3;
    story.at(20s).begin_write(request(1, 2), "k").abandon(request(1, 2));
  });
}

TEST_CASE("majority-serves asks nothing of nodes that do not suffice") {
  FakeMachines machines;
  check_audit("majority-serves", "no-answer", [&](Story& story, bool is_right) {
    machines.bound = 10s;
    machines.attach(story).at(11s).write(kWrite, "k");
    if (is_right) machines.bound.reset();
    story.at(20s).begin_write(request(1, 2), "k").abandon(request(1, 2));
  });
}

}  // namespace rejoin::sim::audits_test::majority_serves_test
