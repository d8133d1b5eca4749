#include "tests/sim/invariants/story.hpp"

namespace primary_reads_fresh_test {

using namespace rejoin;
using namespace rejoin::sim;

TEST_CASE("primary-reads-fresh excuses a deposed primary only until it knows, or its lease ends") {
  Story story({"primary-reads-fresh"}, {.partitions = 1});
  const auto appoint = [&](std::uint32_t node, std::uint64_t epoch) {
    story.tell(node, fact::EntryApplied{kClusterGroup, LogIndex(10 * epoch), Term(1)});
    story.tell(node, fact::BecamePrimary{PartitionId(0), epoch});
  };
  const auto write_at = [&](std::uint32_t node) {
    Operation write{};
    write.id = request(1, 1);
    write.key = "k";
    write.via = write.served_by = NodeId(node);
    story.invoke(write).answer(write.id, ResultKind::ok);
  };
  const auto miss_at = [&](std::uint32_t node, Duration time) {
    story.at(time)
        .begin_read(request(2, 1), "k", node, false)
        .answer(request(2, 1), ResultKind::not_found);
    return story.violations().empty() ? "allowed" : story.violations().front().code;
  };
  const auto fence = [&](bool is_cut) {
    story.inform({.is_cut = [is_cut](NodeId, NodeId) { return is_cut; }, .lease = 1s});
  };
  story.cluster().tell(3, fact::BecameLeader{kClusterGroup, Term(1)});
  appoint(1, 1);
  SUBCASE("its own write") {
    write_at(1);
    CHECK(miss_at(1, 1s) == "own-write");
  }
  SUBCASE("its predecessor's write") {
    write_at(1);
    appoint(2, 2);
    CHECK(miss_at(2, 1s) == "after-failover");
    CHECK(story.violations().front().premise == "acknowledged-writes-survive");
  }
  SUBCASE("its successor's write") {
    appoint(2, 2);
    write_at(2);
    SUBCASE("without a fence") {
      CHECK(miss_at(1, 9s) == "allowed");
    }
    SUBCASE("when it knows") {
      story.tell(1, fact::EntryApplied{kClusterGroup, LogIndex(20), Term(1)});
      CHECK(miss_at(1, 1s) == "deposed");
    }
    SUBCASE("within the lease") {
      fence(true);
      CHECK(miss_at(1, 1s) == "allowed");
    }
    SUBCASE("after the lease") {
      fence(true);
      CHECK(miss_at(1, 9s) == "not-fenced");
    }
    SUBCASE("while it hears the controller") {
      fence(false);
      CHECK(miss_at(1, 9s) == "allowed");
    }
  }
}

}  // namespace primary_reads_fresh_test
