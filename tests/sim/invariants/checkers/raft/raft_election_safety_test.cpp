#include "tests/sim/invariants/raft_facts.hpp"
#include "tests/sim/invariants/story.hpp"

namespace raft_election_safety_test {

using namespace rejoin;
using namespace rejoin::sim;
using namespace rejoin::sim::raft_facts;

namespace {
const std::string kName = "raft-election-safety";
}

TEST_CASE("raft-election-safety accepts one leader a term, and one vote of each life") {
  Story story({kName});
  story.tell(1, votes(1, 1)).tell(2, votes(1, 1)).tell(1, leads(1));
  story.tell(2, votes(2, 2)).tell(3, votes(2, 2)).tell(2, leads(2));
  // The same vote again, and the vote of another incarnation.
  story.tell(3, votes(2, 2)).tell(3, votes(2, 1), 2);
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 8);
}

TEST_CASE("raft-election-safety rejects two leaders of one term") {
  Story story({kName});
  story.at(1s).tell(1, leads(3)).at(2s).tell(2, leads(3));
  check_says(story,
             "term 3 has two leaders: node-1 (incarnation 1) since 1.000s and node-2 "
             "(incarnation 1) since 2.000s");
}

TEST_CASE("raft-election-safety rejects a second vote after a restart") {
  Story story({kName});
  story.at(1s).tell(3, votes(4, 1)).crash(3).start(3).at(2s).tell(3, votes(4, 2));
  check_says(story,
             "node-3 voted twice in term 4: for node-1 (incarnation 1) at 1.000s and for node-2 "
             "(incarnation 1) at 2.000s");
}

TEST_CASE("raft-election-safety keeps the groups apart") {
  Story story({kName});
  story.tell(1, leads(3)).tell(2, fact::BecameLeader{GroupId(2), Term(3)});
  CHECK(story.violations().empty());
}

TEST_CASE("raft-election-safety rejects votes and leaders that a node shares with its twin") {
  Story votes_twice({kName});
  votes_twice.at(1s).tell(3, votes(4, 1)).at(2s).tell_twin(3, votes(4, 2));
  CHECK(votes_twice.violations().size() == 1);
  Story leads_twice({kName});
  leads_twice.at(1s).tell(3, leads(4)).at(2s).tell_twin(3, leads(4));
  CHECK(leads_twice.violations().size() == 1);
  Story once({kName});
  once.tell(3, leads(4)).tell(3, leads(4)).tell_twin(3, votes(4, 1)).tell_twin(3, leads(5));
  CHECK(once.violations().empty());
}

TEST_CASE("raft-election-safety rejects a leader by a vote that was not durable") {
  Story story({kName});
  story.at(1s).tell(1, votes(4, 1)).at(2s).tell(1, leads(4, {1, 2}));
  check_says(story,
             "node-2 sent its vote for node-1 in term 4 before the vote was durable, and node-1 "
             "won with it at 2.000s");
}

TEST_CASE("raft-election-safety accepts votes that are durable, or may have been read back") {
  Story story({kName});
  story.tell(1, votes(4, 1)).tell(2, votes(4, 1)).tell(1, leads(4, {1, 2}));
  // The disk had the vote of node-3 when it crashed, and its process had not heard of that.
  auto log = std::get<fact::LogRecovered>(recovers(1, 9, 5));
  log.vote = NodeId(1);
  story.tell(1, votes(5, 1)).crash(3).start(3).tell(3, log).tell(1, leads(5, {1, 3}));
  CHECK(story.violations().empty());
  // It restarts in this term too, but without the vote.
  story.tell(1, votes(6, 1)).crash(3).start(3).tell(3, recovers(1, 9, 6)).tell(1, leads(6, {1, 3}));
  CHECK(story.violations().size() == 1);
}

TEST_CASE("raft-election-safety rejects a vote for another candidate as no vote for this one") {
  Story story({kName});
  story.tell(1, votes(4, 1)).tell(2, votes(4, 3)).crash(2).start(2).tell(2, recovers(1, 9, 3));
  story.tell(1, leads(4, {1, 2}));
  CHECK(story.violations().size() == 1);
}

TEST_CASE("raft-election-safety lets only a new replica of a partition vote again") {
  for (const bool is_dropped : {false, true}) {
    Story story({kName});
    story.tell(1, fact::VoteGranted{GroupId(2), Term(4), NodeId(2), Incarnation(1)});
    if (is_dropped) story.tell(1, fact::PartitionDropped{PartitionId(0), 1});
    story.tell(1, fact::VoteGranted{GroupId(2), Term(4), NodeId(3), Incarnation(1)});
    CHECK(story.violations().empty() == is_dropped);
  }
}

}  // namespace raft_election_safety_test
