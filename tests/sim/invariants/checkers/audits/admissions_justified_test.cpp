// Right and wrong histories for admissions-justified.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::admissions_justified_test {

TEST_CASE("admissions-justified needs a follower to have what its primary has") {
  check_audit("admissions-justified", "behind-primary", [](Story& story, bool is_right) {
    const PartitionId partition = story.world().partition_of_key("k");
    story.write(kWrite, "k").put_durably({1, is_right ? 2U : 3U}, "k", kWrite);
    story.tell(1, fact::BecamePrimary{partition, 1});
    story.tell(2, fact::InSyncChanged{partition, 1, NodeId(1), {NodeId(1), NodeId(2)}, {}, true});
  });
}

}  // namespace rejoin::sim::audits_test::admissions_justified_test
