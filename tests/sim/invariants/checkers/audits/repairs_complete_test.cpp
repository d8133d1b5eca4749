// Right and wrong histories for repairs-complete.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::repairs_complete_test {

TEST_CASE("repairs-complete excuses only records that came after the repair began") {
  check_audit("repairs-complete", "not-pulled", [](Story& story, bool is_right) {
    const PartitionId partition = story.world().partition_of_key("k");
    story.write(kWrite, "k").put(2, "k", kWrite);
    if (!is_right) story.sync(2);
    story.tell(1, fact::RepairStarted{partition, {NodeId(2)}, "merkle"}).sync(2);
    story.tell(1, fact::RepairCompleted{.partition = partition, .pulled_from = {NodeId(2)}});
  });
}

namespace {

struct Stamps {
  Duration earlier_write{};
  Duration later_write{};
  bool source_has_later = false;
  bool is_skewed = true;
};

// Whether a repair may complete while its two nodes hold different writes of a key.
bool accepts(const Stamps& stamps) {
  Schedule schedule;
  schedule.node.store.versions = VersionScheme::timestamp;
  Story story({"repairs-complete"});
  story.inform({.schedule = &schedule});
  story.cluster();
  if (stamps.is_skewed) story.tell(3, fact::ClockChanged{.wall_error = -10s});
  const PartitionId partition = story.world().partition_of_key("k");
  const auto write = [&](std::uint32_t node, RequestId id, Duration stamp) {
    fact::RecordWritten written;
    written.partition = partition;
    written.key = "k";
    written.origin = id;
    written.stored = true;
    written.seq = 1;
    written.version.timestamp = WallTime(stamp);
    story.write(id, "k").tell(node, written).tell(node, fact::StoreDurable{1});
  };
  write(stamps.source_has_later ? 1 : 2, kWrite, stamps.earlier_write);
  story.at(story.now().time_since_epoch() + 1s);
  write(stamps.source_has_later ? 2 : 1, {ClientId(1), 2}, stamps.later_write);
  story.tell(1, fact::RepairStarted{partition, {NodeId(2)}, "merkle"});
  story.tell(1, fact::RepairCompleted{.partition = partition, .pulled_from = {NodeId(2)}});
  CHECK(story.judged("repairs-complete") == 1);
  return story.violations().empty();
}

}  // namespace

TEST_CASE("repairs-complete requires the higher version under skew, whichever write came later") {
  CHECK(accepts({.earlier_write = 20s, .later_write = 11s, .source_has_later = true}));
  CHECK_FALSE(accepts({.earlier_write = 20s, .later_write = 11s}));
  CHECK(accepts({.earlier_write = 20s, .later_write = 21s}));
  CHECK_FALSE(accepts({.earlier_write = 20s, .later_write = 21s, .source_has_later = true}));
}

TEST_CASE("repairs-complete requires the later write if no clock was wrong") {
  CHECK_FALSE(accepts(
      {.earlier_write = 20s, .later_write = 11s, .source_has_later = true, .is_skewed = false}));
}

}  // namespace rejoin::sim::audits_test::repairs_complete_test
