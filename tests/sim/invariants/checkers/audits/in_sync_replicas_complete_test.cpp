// Right and wrong histories for in-sync-replicas-complete.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::in_sync_replicas_complete_test {

TEST_CASE("in-sync-replicas-complete checks a replica when it joins, and at each write") {
  for (const bool joins_first : {true, false}) {
    check_audit(
        "in-sync-replicas-complete", "write-missing", [joins_first](Story& story, bool is_right) {
          const fact::InSyncChanged set{
              story.world().partition_of_key("k"), 1, NodeId(1), {NodeId(1), NodeId(2)}, {}, true};
          if (joins_first) story.tell(2, set);
          story.begin_write(kWrite, "k").put_durably({1, is_right ? 2U : 3U}, "k", kWrite);
          story.answer(kWrite, ResultKind::ok);
          if (!joins_first) story.tell(2, set);
        });
  }
}

}  // namespace rejoin::sim::audits_test::in_sync_replicas_complete_test
