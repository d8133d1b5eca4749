// Right and wrong histories for healthy-cluster-serves.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::healthy_cluster_serves_test {

TEST_CASE("healthy-cluster-serves allows failures only soon after a fault") {
  check_audit("healthy-cluster-serves", "no-answer", [](Story& story, bool is_right) {
    story.at(100s)
        .write(kWrite, "k")
        .tell(0, isolation())
        .tell(0, fact::FaultEnded{"isolate", "cut"});
    story.at(is_right ? 150s : 170s).begin_write(request(1, 2), "k").abandon(request(1, 2));
  });
}

TEST_CASE("healthy-cluster-serves is suspended neither by a new map nor by a stuck repair") {
  check_audit("healthy-cluster-serves", "no-answer", [](Story& story, bool is_right) {
    story.at(100s).map(2, {1, 2}).tell(2, fact::RepairStarted{PartitionId(0), {NodeId(1)}, "any"});
    story.begin_write(kWrite, "k");
    is_right ? story.answer(kWrite, ResultKind::ok) : story.abandon(kWrite);
  });
}

}  // namespace rejoin::sim::audits_test::healthy_cluster_serves_test
