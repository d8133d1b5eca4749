// Halts and reports of corruption, with and without a cause in the simulator's record.
#include "tests/sim/invariants/story.hpp"

namespace rejoin::sim::no_unexplained_halt_test {

using Harm = fact::DiskHarmed::Kind;

TEST_CASE("no-unexplained-halt believes a report of corruption only for a file that is harmed") {
  Story story({"no-unexplained-halt"});
  story.cluster();
  bool is_true = false;
  SUBCASE("no fault") {}
  SUBCASE("a fault that found nothing to damage") {
    story.tell(
        0,
        fact::FaultInjected{
            .fault = {}, .target = {}, .nodes = {NodeId(1)}, .traits = {.misreports_disk = true}});
  }
  SUBCASE("the loss of unsynced data") {
    story.tell(1, fact::DiskHarmed{Harm::unsynced_lost, "raft.log"});
  }
  SUBCASE("damage to another component") {
    story.tell(1, fact::DiskHarmed{Harm::damaged, "store.log"});
  }
  SUBCASE("damage on another node") {
    story.tell(2, fact::DiskHarmed{Harm::damaged, "raft.log"});
  }
  SUBCASE("damage to a file that has been replaced") {
    story.tell(1, fact::DiskHarmed{Harm::damaged, "raft.log"});
    story.tell(1, fact::DiskHarmed{Harm::replaced, "raft.log"});
  }
  SUBCASE("a misread of an earlier process") {
    story.tell(1, fact::DiskHarmed{Harm::misread, "raft.log"});
  }
  SUBCASE("damage") {
    story.tell(1, fact::DiskHarmed{Harm::damaged, "raft.log"});
    is_true = true;
  }
  story.crash(1).start(1).tell(1, fact::StorageCorrupt{"raft.log", 7, "checksum"});
  story.tell(1, fact::DiskHarmed{Harm::damaged, "raft.log"});  // too late to excuse it
  CHECK(story.violations().size() == (is_true ? 0 : 1));
  CHECK(story.excused().size() == (is_true ? 1 : 0));
}

TEST_CASE("no-unexplained-halt goes by the code of a halt, and not by its words") {
  Story story({"no-unexplained-halt"});
  story.cluster().tell(1, fact::DiskHarmed{Harm::failed, "store.log"});
  story.tell(1, fact::ProcessHalted{"the disk failed", HaltCode::departed});
  REQUIRE(story.violations().size() == 1);
  CHECK(story.violations().front().code == "halted");
}

}  // namespace rejoin::sim::no_unexplained_halt_test
