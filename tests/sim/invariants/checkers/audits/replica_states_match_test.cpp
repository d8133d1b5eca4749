// Right and wrong histories for replica-states-match.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::replica_states_match_test {

TEST_CASE("replica-states-match compares records and configurations at one position") {
  using Of = fact::StateReached::Of;
  check_audit("replica-states-match", "records-differ", [](Story& story, bool is_right) {
    const fact::StateReached state{Of::partition, story.world().partition_of_key("k").value, 1, 1};
    story.put(1, "k", kWrite)
        .tell(1, state)
        .put(2, "k", request(1, is_right ? 1 : 2))
        .tell(2, state);
  });
  check_audit("replica-states-match", "configurations-differ", [](Story& story, bool is_right) {
    story.tell(1, fact::StateReached{Of::configuration, 1, 2, 5, 7});
    story.tell(2, fact::StateReached{Of::configuration, 1, 3, 5, 8});
    story.tell(1, fact::StateReached{Of::configuration, 1, 2, 5, is_right ? 7U : 8U});
  });
}

}  // namespace rejoin::sim::audits_test::replica_states_match_test
