// Right and wrong histories for collections-justified.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::collections_justified_test {

TEST_CASE("collections-justified needs every owner to have had the delete") {
  FakeMachines machines;
  check_audit("collections-justified", "owner-missed-delete", [&](Story& story, bool is_right) {
    machines.schedule.node.store.tombstones = TombstoneRule::all_ack;
    machines.attach(story).at(1s).remove(kWrite, "k");
    for (std::uint32_t node = 1; node <= (is_right ? 3U : 2U); ++node)
      story.put(node, "k", kWrite, {.deleted = true});
    story.at(25h).put(1, "k", kWrite,
                      {.deleted = true, .erased = true, .cause = fact::WriteCause::collection});
  });
}

TEST_CASE("collections-justified waits for the grace period") {
  FakeMachines machines;
  check_audit("collections-justified", "too-early", [&](Story& story, bool is_right) {
    machines.schedule.node.store.tombstones = TombstoneRule::grace;
    machines.attach(story).remove(kWrite, "k").put(1, "k", kWrite, {.deleted = true});
    story.at(is_right ? 241h : 239h)
        .put(1, "k", kWrite,
             {.deleted = true, .erased = true, .cause = fact::WriteCause::collection});
  });
}

TEST_CASE("collections-justified needs comparisons that began after the delete") {
  FakeMachines machines;
  machines.schedule.node.store.tombstones = TombstoneRule::after_repair;
  check_audit("collections-justified", "not-compared", [&](Story& story, bool is_right) {
    const fact::RepairStarted pass{
        story.world().partition_of_key("k"), {NodeId(2), NodeId(3)}, "merkle"};
    machines.attach(story).at(1s).tell(1, pass).remove(kWrite, "k");
    for (const std::uint32_t node : {1U, 2U, 3U}) story.put(node, "k", kWrite, {.deleted = true});
    if (is_right) story.tell(1, pass);
    story.at(2h).put(1, "k", kWrite,
                     {.deleted = true, .erased = true, .cause = fact::WriteCause::collection});
  });
}

}  // namespace rejoin::sim::audits_test::collections_justified_test
