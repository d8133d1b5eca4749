// Right and wrong histories for raft-quorums-decide.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::raft_quorums_decide_test {

namespace {

constexpr GroupId kGroup{2};

std::vector<fact::RaftServer> servers(const std::vector<std::uint32_t>& nodes) {
  std::vector<fact::RaftServer> out;
  for (const std::uint32_t node : nodes) out.push_back({NodeId(node), Incarnation(1)});
  return out;
}

Story& founded(Story& story) {
  return story.tell(
      1, fact::LogRecovered{kGroup, LogIndex(1), LogIndex(1), Term(1), servers({1, 2, 3})});
}

}  // namespace

TEST_CASE("raft-quorums-decide needs a majority of the votes") {
  check_audit("raft-quorums-decide", "election-without-quorum", [](Story& story, bool is_right) {
    founded(story).tell(1, fact::BecameLeader{kGroup, Term(2), servers({1, is_right ? 2U : 4U})});
  });
}

TEST_CASE("raft-quorums-decide needs both halves of a joint configuration") {
  check_audit("raft-quorums-decide", "commit-without-quorum", [](Story& story, bool is_right) {
    founded(story).tell(1, fact::EntryAppended{kGroup,
                                               LogIndex(2),
                                               Term(2),
                                               0,
                                               servers({1, 2, 3, 4}),
                                               {NodeId(1), NodeId(2), NodeId(3)},
                                               {NodeId(1), NodeId(2), NodeId(4)}});
    story.tell(1, fact::Committed{kGroup, Term(2), LogIndex(2), servers({1, is_right ? 2U : 4U})});
  });
}

TEST_CASE("raft-quorums-decide forbids replacing a voter in one step") {
  check_audit("raft-quorums-decide", "disjoint-quorums", [](Story& story, bool is_right) {
    founded(story).tell(1,
                        fact::EntryAppended{kGroup, LogIndex(2), Term(2), 0,
                                            is_right ? servers({1, 2, 3, 4}) : servers({1, 2, 4})});
  });
}

}  // namespace rejoin::sim::audits_test::raft_quorums_decide_test
