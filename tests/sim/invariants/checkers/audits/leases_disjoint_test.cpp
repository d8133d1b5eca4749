// Right and wrong histories for leases-disjoint.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::leases_disjoint_test {

TEST_CASE("leases-disjoint rejects a lease after a later election of its group") {
  check_audit("leases-disjoint", "overlap", [](Story& story, bool is_right) {
    story.tell(2, fact::BecameLeader{GroupId(is_right ? 3 : 2), Term(3)});
    story.tell(1, fact::LeaseHeld{GroupId(2), Term(2)});
  });
}

}  // namespace rejoin::sim::audits_test::leases_disjoint_test
