// Right and wrong histories for evictions-justified.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::evictions_justified_test {

TEST_CASE("evictions-justified counts only failures in a row") {
  FakeMachines machines;
  check_audit("evictions-justified", "failures-miscounted", [&](Story& story, bool is_right) {
    machines.attach(story)
        .tell(1, fact::HealthChecked{NodeId(3), false, 1})
        .tell(1, fact::HealthChecked{NodeId(3), true, 0})
        .tell(1, fact::HealthChecked{NodeId(3), false, is_right ? 1U : 2U});
  });
}

TEST_CASE("evictions-justified needs the verdict that the member is down") {
  FakeMachines machines;
  check_audit("evictions-justified", "not-down", [&](Story& story, bool is_right) {
    const fact::Health health = is_right ? fact::Health::down : fact::Health::suspect;
    machines.attach(story)
        .tell(1, fact::HealthChanged{NodeId(3), Incarnation(1), health})
        .tell(1, fact::EvictionProposed{NodeId(3)});
  });
}

TEST_CASE("evictions-justified waits for remove-after") {
  FakeMachines machines;
  check_audit("evictions-justified", "too-early", [&](Story& story, bool is_right) {
    machines.schedule.node.membership.remove_after = 5s;
    machines.attach(story).at(1s).tell(
        1, fact::HealthChanged{NodeId(3), Incarnation(1), fact::Health::down});
    story.at(is_right ? 6s : 5s).tell(1, fact::EvictionProposed{NodeId(3)});
  });
}

}  // namespace rejoin::sim::audits_test::evictions_justified_test
