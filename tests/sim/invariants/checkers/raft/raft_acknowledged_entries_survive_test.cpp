#include "tests/sim/invariants/raft_facts.hpp"
#include "tests/sim/invariants/story.hpp"

namespace raft_acknowledged_entries_survive_test {

using namespace rejoin;
using namespace rejoin::sim;
using namespace rejoin::sim::raft_facts;

namespace {
const std::string kName = "raft-acknowledged-entries-survive";

Story& sync(Story& story, std::uint32_t node, std::uint64_t count) {
  return story.tell(node, fact::SyncRequested{count}).tell(node, fact::SyncCompleted{count});
}

// Nodes 1 and 2 have the entries 1 to 3, durably, and node-1 has committed them.
Story three_entries() {
  Story story({kName});
  story.cluster().at(1s);
  for (const std::uint32_t node : {1U, 2U}) {
    story.tell(node, recovers(0, 0, 0));
    for (const std::uint64_t index : {1U, 2U, 3U}) story.tell(node, appends(index, 1));
    sync(story, node, 1);
  }
  story.at(2s).tell(1, commits(1, 3, {1, 2}));
  return story;
}
}  // namespace

TEST_CASE("raft-acknowledged-entries-survive accepts restarts, truncations and snapshots") {
  Story story = three_entries();
  story.tell(2, commits(1, 3)).tell(2, appends(4, 1)).crash(2).start(2).tell(2, recovers(2, 3, 1));
  story.tell(2, appends(4, 1)).tell(2, truncates(4)).tell(2, compacts(2));
  // A log that ends before the snapshot is truncated as a whole when it is installed.
  story.tell(2, truncates(3)).tell(2, installs(9, 2)).crash(2).start(2).tell(2, recovers(9, 9, 2));
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) > 3);
}

TEST_CASE("raft-acknowledged-entries-survive rejects a log that is shorter after a restart") {
  Story story = three_entries();
  story.crash(2).at(4s).start(2).tell(2, recovers(0, 2, 1));
  check_says(story, "node-2 has lost entry 3, which it had acknowledged: its log ends at entry 2");
}

TEST_CASE("raft-acknowledged-entries-survive sees a loss behind a snapshot, too") {
  Story story = three_entries();
  story.tell(2, compacts(3)).crash(2).at(4s).start(2).tell(2, recovers(1, 1, 1));
  check_says(story, "node-2 has lost entry 3, which it had acknowledged: its log ends at entry 1");
}

TEST_CASE("raft-acknowledged-entries-survive rejects a copy that is counted and not synced") {
  Story story = three_entries();
  story.tell(1, appends(4, 1)).tell(2, appends(4, 1));
  sync(story, 1, 2).at(3s).tell(1, commits(1, 4, {1, 2}));
  check_says(story, "node-2 acknowledged entry 4 before it was durable");
}

TEST_CASE("raft-acknowledged-entries-survive rejects a copy that was lost before it is counted") {
  Story story = three_entries();
  story.tell(1, appends(4, 1)).tell(2, appends(4, 1)).crash(2).start(2).tell(2, recovers(0, 3, 1));
  sync(story, 1, 2).at(3s).tell(1, commits(1, 4, {1, 2}));
  check_says(story, "node-2 has lost entry 4, which it had acknowledged: its log ends at entry 3");
}

TEST_CASE("raft-acknowledged-entries-survive rejects other entries in place of acknowledged ones") {
  Story story = three_entries();
  story.tell(2, truncates(2)).tell(2, appends(2, 7));
  check_says(story, "node-2 has lost entry 3, which it had acknowledged: its log ends at entry 1");
}

TEST_CASE("raft-acknowledged-entries-survive rejects a snapshot that is behind") {
  Story story = three_entries();
  story.tell(2, commits(1, 3)).at(3s).tell(2, installs(2, 1));
  check_says(story,
             "node-2 installed a snapshot up to entry 2 that replaces the log up to entry 3, which "
             "it had committed");
}

TEST_CASE("raft-acknowledged-entries-survive takes a wiped disk for another server") {
  Story story = three_entries();
  story.crash(2).tell(2, fact::DiskWiped{"all"}).start(2).tell(2, recovers(0, 0, 0), 2);
  // The leader still counts the copy of the server that was.
  story.tell(1, appends(4, 1));
  sync(story, 1, 2).tell(1, commits(1, 4, {1, 2}));
  CHECK(story.violations().empty());
}

TEST_CASE("raft-acknowledged-entries-survive excuses only the entries that a twin had") {
  Story story = three_entries();
  story.tell_twin(2, appends(4, 1)).tell(1, appends(4, 1));
  sync(story, 1, 2).tell(1, commits(1, 4, {1, 2}));
  CHECK(story.violations().empty());
  CHECK(story.excused().at(0).excuse == "twin");
  sync(story.tell(1, appends(5, 1)), 1, 3).tell(1, commits(1, 5, {1, 2}));
  CHECK(story.violations().size() == 1);
}

TEST_CASE("raft-acknowledged-entries-survive excuses only a log that a fault has really damaged") {
  const auto violations = [](std::uint32_t node, const Fact& harm) {
    Story story = three_entries();
    story.tell(node, harm).crash(2).start(2).tell(2, recovers(0, 1, 1));
    return story.violations().size();
  };
  constexpr auto kDamaged = fact::DiskHarmed::Kind::damaged;
  CHECK(violations(2, fact::DiskHarmed{kDamaged, "raft.log"}) == 0);
  CHECK(violations(3, fact::DiskHarmed{kDamaged, "raft.log"}) == 1);
  CHECK(violations(2, fact::DiskHarmed{kDamaged, "store.log"}) == 1);
  CHECK(violations(0, fact::FaultInjected{.fault = {},
                                          .target = {},
                                          .nodes = {NodeId(2)},
                                          .traits = {.misreports_disk = true}}) == 1);
}

}  // namespace raft_acknowledged_entries_survive_test
