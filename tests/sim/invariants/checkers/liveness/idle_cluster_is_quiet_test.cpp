// Right and wrong histories for idle-cluster-is-quiet.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::idle_cluster_is_quiet_test {

TEST_CASE("idle-cluster-is-quiet forbids a late election") {
  FakeMachines machines;
  check_audit("idle-cluster-is-quiet", "election", [&](Story& story, bool is_right) {
    machines.attach(story)
        .at(is_right ? 50s : 70s)
        .tell(1, fact::BecameLeader{kClusterGroup, Term(9)});
    story.at(5min).end(machines.aftermath());
  });
}

TEST_CASE("idle-cluster-is-quiet forbids a late map") {
  FakeMachines machines;
  check_audit("idle-cluster-is-quiet", "map-change", [&](Story& story, bool is_right) {
    machines.attach(story).at(is_right ? 50s : 70s).map(2, {1, 2});
    story.at(5min).end(machines.aftermath());
  });
}

TEST_CASE("idle-cluster-is-quiet allows the eviction of a dead node only") {
  FakeMachines machines;
  check_audit("idle-cluster-is-quiet", "eviction", [&](Story& story, bool is_right) {
    machines.attach(story).crash(is_right ? 3 : 2);
    story.at(70s).tell(1, fact::MemberRemoved{NodeId(3), Incarnation(1), true});
    story.at(5min).end(machines.aftermath());
  });
}

TEST_CASE("idle-cluster-is-quiet waits for a slow detector to find a dead node") {
  FakeMachines machines;
  check_audit("idle-cluster-is-quiet", "map-change", [&](Story& story, bool is_right) {
    machines.attach(story).crash(is_right ? 3 : 2);
    story.at(3min)
        .tell(1, fact::HealthChanged{NodeId(3), Incarnation(1), fact::Health::down})
        .map(2, {1, 2});
    story.at(5min).end(machines.aftermath());
  });
}

TEST_CASE("idle-cluster-is-quiet allows passes, but no endless repair") {
  FakeMachines machines;
  check_audit("idle-cluster-is-quiet", "copy", [&](Story& story, bool is_right) {
    machines.attach(story);
    for (const Duration at : {10s, 40s, 80s})
      story.at(at).tell(2, fact::RepairCompleted{.partition = PartitionId(0), .claims = !is_right});
    story.at(5min).end(machines.aftermath());
  });
}

TEST_CASE("idle-cluster-is-quiet allows a second snapshot only if it is newer") {
  FakeMachines machines;
  check_audit("idle-cluster-is-quiet", "copy", [&](Story& story, bool is_right) {
    machines.attach(story).at(10s).tell(
        2, fact::SnapshotInstalled{kClusterGroup, LogIndex(8), Term(1)});
    story.at(3min).tell(
        2, fact::SnapshotInstalled{kClusterGroup, LogIndex(is_right ? 9 : 8), Term(1)});
    story.at(5min).end(machines.aftermath());
  });
}

TEST_CASE("idle-cluster-is-quiet forbids a third snapshot") {
  FakeMachines machines;
  check_audit("idle-cluster-is-quiet", "copy", [&](Story& story, bool is_right) {
    machines.attach(story).at(10s).tell(
        2, fact::SnapshotInstalled{kClusterGroup, LogIndex(8), Term(1)});
    story.at(20s).tell(2, fact::SnapshotInstalled{kClusterGroup, LogIndex(9), Term(1)});
    story.at(3min).tell(is_right ? 3 : 2,
                        fact::SnapshotInstalled{kClusterGroup, LogIndex(10), Term(1)});
    story.at(5min).end(machines.aftermath());
  });
}

}  // namespace rejoin::sim::audits_test::idle_cluster_is_quiet_test
