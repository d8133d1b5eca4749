// Right and wrong histories for raft-isolated-servers-yield.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::raft_isolated_servers_yield_test {

TEST_CASE("raft-isolated-servers-yield rejects endless elections and endless leadership") {
  check_audit("raft-isolated-servers-yield", "term-inflated", [](Story& story, bool is_right) {
    story.tell(0, isolation());
    for (std::uint64_t term = 2; term < (is_right ? 3U : 9U); ++term)
      story.tell(1, fact::VoteGranted{kClusterGroup, Term(term), NodeId(1), Incarnation(1)});
  });
  check_audit("raft-isolated-servers-yield", "still-leading", [](Story& story, bool is_right) {
    story.tell(1, fact::BecameLeader{kClusterGroup, Term(2)}).tell(0, isolation()).at(10s);
    if (is_right) story.tell(1, fact::LostLeadership{kClusterGroup, Term(2)});
    story.tell(0, fact::FaultEnded{"isolate", "cut"});
  });
}

}  // namespace rejoin::sim::audits_test::raft_isolated_servers_yield_test
