// Right and wrong histories for raft-leader-waits.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::raft_leader_waits_test {

TEST_CASE("raft-leader-waits rejects early commits and early changes") {
  const std::vector<fact::RaftServer> voters{{NodeId(1), Incarnation(1)}};
  const auto elect = [](Story& story) -> Story& {
    story.tell(1, fact::BecameLeader{kClusterGroup, Term(2)});
    return story.tell(1, fact::EntryAppended{kClusterGroup, LogIndex(5), Term(2)});
  };
  const auto commit = [&](std::uint64_t index) {
    return fact::Committed{kClusterGroup, Term(2), LogIndex(index), voters};
  };
  const auto change = [&](std::uint64_t index) {
    return fact::EntryAppended{kClusterGroup, LogIndex(index), Term(2), 0, voters};
  };
  check_audit("raft-leader-waits", "old-term-committed",
              [&](Story& story, bool is_right) { elect(story).tell(1, commit(is_right ? 5 : 4)); });
  check_audit("raft-leader-waits", "change-before-commit", [&](Story& story, bool is_right) {
    elect(story);
    if (is_right) story.tell(1, commit(5));
    story.tell(1, change(6));
  });
  check_audit("raft-leader-waits", "changes-overlap", [&](Story& story, bool is_right) {
    elect(story).tell(1, commit(5)).tell(1, change(6));
    story.tell(1, commit(is_right ? 6 : 5)).tell(1, change(7));
  });
}

}  // namespace rejoin::sim::audits_test::raft_leader_waits_test
