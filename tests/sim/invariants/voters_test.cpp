#include "sim/invariants/voters.hpp"

#include "tests/sim/invariants/raft_facts.hpp"
#include "tests/sim/invariants/story.hpp"

namespace rejoin::sim::voters_test {
namespace {

using namespace raft_facts;

const std::string kName = "raft-leader-exists";

std::vector<fact::RaftServer> servers(const std::vector<std::uint32_t>& nodes) {
  std::vector<fact::RaftServer> out;
  out.reserve(nodes.size());
  for (const std::uint32_t node : nodes) out.push_back({NodeId(node), Incarnation(1)});
  return out;
}

Fact configures(std::uint64_t index, std::uint64_t term, const std::vector<std::uint32_t>& nodes) {
  return fact::EntryAppended{kClusterGroup, LogIndex(index), Term(term), 0, servers(nodes)};
}

Fact founds() {
  return fact::LogRecovered{kClusterGroup, LogIndex(1), LogIndex(1), Term(1), servers({1, 2, 3})};
}

Story founded() {
  Story story({kName});
  story.cluster().tell(1, founds());
  return story;
}

std::string lost(const Story& story) {
  return story.world().voters().lost_majority();
}

}  // namespace

TEST_CASE("three voters can spare one log, and must then still elect a leader") {
  Story story = founded();
  CHECK(story.world().voters().can_spare(NodeId(2)));
  story.tell(2, fact::DiskWiped{"all"});
  CHECK(lost(story).empty());
  CHECK(!story.world().voters().can_spare(NodeId(3)));
  story.at(30s).end();
  CHECK(story.violations().size() == 1);
}

TEST_CASE("a removal counts before it commits, and two voters can spare no log") {
  Story story = founded();
  story.tell(1, configures(2, 2, {1, 2}));
  CHECK(story.world().voters().can_spare(NodeId(3)));
  CHECK(!story.world().voters().can_spare(NodeId(2)));
  story.tell(2, fact::DiskWiped{"consensus"}).at(30s).end();
  CHECK(story.violations().empty());
  CHECK(story.lacked(kName) == "node-2 lost its log, which leaves no majority of 2 voters");
}

TEST_CASE("a configuration that was overwritten counts no more, and a committed one alone does") {
  Story story = founded();
  story.tell(1, configures(5, 2, {1, 2})).tell(3, applies(2, 3));
  CHECK(story.world().voters().can_spare(NodeId(2)));
  story.tell(3, configures(3, 3, {1, 3})).tell(3, applies(3, 3));
  story.tell(3, configures(4, 3, {1, 2, 3}));
  CHECK(!story.world().voters().can_spare(NodeId(1)));
  story.tell(3, applies(4, 3));
  CHECK(story.world().voters().can_spare(NodeId(1)));
}

TEST_CASE("a voter is lost with its log, until the same incarnation takes part again") {
  Story story = founded();
  story.tell(1, fact::DiskWiped{"data"}).tell(2, fact::DiskWiped{"half"});
  CHECK(lost(story).empty());
  const fact::ProcessHalted halt{"raft.log is corrupt", HaltCode::corrupt};
  story.tell(3, fact::StorageCorrupt{"raft.log", 0, "checksum"}).tell(3, halt);
  CHECK_MESSAGE(lost(story).empty(), "the node's own report counts for nothing");
  story.tell(3, fact::DiskHarmed{fact::DiskHarmed::Kind::damaged, "raft.log"})
      .start(3)
      .tell(3, halt);
  CHECK(lost(story) == "node-2 and node-3 lost their logs, which leaves no majority of 3 voters");
  story.tell(3, appends(2, 2), 2);
  CHECK(!lost(story).empty());
  story.tell(2, votes(2, 1));
  CHECK(lost(story).empty());
}

TEST_CASE("founders that are wiped before any log was read are lost too") {
  Story story({kName});
  story.cluster().tell(1, fact::DiskWiped{"all"}).tell(2, fact::DiskWiped{"all"});
  CHECK(!lost(story.tell(3, founds())).empty());
}

}  // namespace rejoin::sim::voters_test
