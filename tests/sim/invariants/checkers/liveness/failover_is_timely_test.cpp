// Right and wrong histories for failover-is-timely.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::failover_is_timely_test {

TEST_CASE("failover-is-timely bounds an election") {
  FakeMachines machines;
  check_audit("failover-is-timely", "no-leader", [&](Story& story, bool is_right) {
    machines.attach(story).tell(3, fact::BecameLeader{kClusterGroup, Term(8)});
    story.at(is_right ? 9s : 11s).tell(1, fact::BecameLeader{kClusterGroup, Term(9)});
    story.end(machines.aftermath());
  });
}

TEST_CASE("failover-is-timely bounds the detection of a silent member") {
  FakeMachines machines;
  check_audit("failover-is-timely", "undetected", [&](Story& story, bool is_right) {
    machines.attach(story).tell(1, fact::BecameLeader{kClusterGroup, Term(9)});
    story.at(is_right ? 9s : 11s).tell(1, fact::HealthChecked{NodeId(3), false, 3, true});
    story.at(30s).end(machines.aftermath());
  });
}

}  // namespace rejoin::sim::audits_test::failover_is_timely_test
