// Right and wrong histories for repairs-complete.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::repairs_complete_test {

TEST_CASE("repairs-complete excuses only records that came after the repair began") {
  check_audit("repairs-complete", "not-pulled", [](Story& story, bool is_right) {
    const PartitionId partition = story.world().partition_of_key("k");
    story.write(kWrite, "k").put(2, "k", kWrite);
    if (!is_right) story.sync(2);
    story.tell(1, fact::RepairStarted{partition, {NodeId(2)}, "merkle"}).sync(2);
    story.tell(1, fact::RepairCompleted{.partition = partition, .pulled_from = {NodeId(2)}});
  });
}

}  // namespace rejoin::sim::audits_test::repairs_complete_test
