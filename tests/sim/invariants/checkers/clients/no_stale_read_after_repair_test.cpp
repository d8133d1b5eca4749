#include "tests/sim/invariants/story.hpp"

namespace no_stale_read_after_repair_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

const std::string kName = "no-stale-read-after-repair";

// Node-3 repairs the key's partition from then on until that time.
Story& repair(Story& story, const Key& key, Duration from, Duration until) {
  const PartitionId partition = story.world().partition_of_key(key);
  story.at(from).tell(3, fact::RepairStarted{partition, {NodeId(1)}, "rejoin-sync"});
  return story.at(until).tell(3, fact::RepairCompleted{partition, 1, 1, MonotonicTime(from)});
}

}  // namespace

TEST_CASE("no-stale-read-after-repair checks a read at level first once all owners are repaired") {
  Story story({kName}, {.partitions = 1});
  story.cluster().write(request(1, 1), "k");
  repair(story, "k", 5s, 6s).read(request(2, 1), "k", Consistency::first, {});
  CHECK(story.judged(kName) == 0);
  for (const std::uint32_t node : {1U, 2U}) story.tell(node, fact::RepairCompleted{PartitionId(0)});
  story.read(request(2, 2), "k", Consistency::first, {});
  CHECK(story.violations().size() == 1);
}

TEST_CASE("no-stale-read-after-repair applies the same rule to the claim of a process") {
  Story story({kName});
  story.cluster().at(10s).write(request(1, 1), "k");
  story.at(20s).write(request(1, 2), "k");
  Operation read;
  read.kind = OperationKind::read;
  read.key = "k";
  read.via = NodeId(3);
  read.result = ResultKind::value;
  read.observed = {request(1, 1)};
  const auto old = std::make_shared<const Operation>(read);
  story.at(21s).tell(3, fact::RepairClaimTested{MonotonicTime(15s), MonotonicTime(21s), old});
  CHECK(story.violations().empty());
  story.at(30s).tell(
      3, fact::RepairClaimTested{MonotonicTime(25s), MonotonicTime(29s), old, "restarted"});
  CHECK(story.judged(kName) == 2);
  REQUIRE(story.violations().size() == 1);
  CHECK(story.violations().front().code == "incomplete-repair");
  CHECK(story.violations().front().node == NodeId(3));
  CHECK(story.violations().front().role == "restarted");
}

TEST_CASE("no-stale-read-after-repair says that the node had gained the key") {
  Story story({kName});
  story.cluster().at(10s).write(request(1, 1), "k");
  story.at(30s).write(request(1, 2), "k");
  const auto answer = [&story](ResultKind result, std::vector<RequestId> observed) {
    Operation read;
    read.kind = OperationKind::read;
    read.key = "k";
    read.via = NodeId(3);
    read.result = result;
    read.observed = std::move(observed);
    story.at(50s).tell(3, fact::RepairClaimTested{.started = MonotonicTime(20s),
                                                  .claimed = MonotonicTime(21s),
                                                  .read = std::make_shared<const Operation>(read),
                                                  .disowned = MonotonicTime(40s)});
  };
  // The second write came before the gain, but after the start of the process.
  answer(ResultKind::value, {request(1, 1)});
  CHECK(story.violations().empty());
  answer(ResultKind::not_found, {});
  REQUIRE(story.violations().size() == 1);
  CHECK(story.violations().front().code == "gained-key");
  CHECK(story.violations().front().says.find("later gained k") != std::string::npos);
}

TEST_CASE("no-stale-read-after-repair accepts what was written after the repair started") {
  Story story({kName});
  story.cluster().at(10s).write(request(1, 1), "k");
  const PartitionId partition = story.world().partition_of_key("k");
  story.at(15s).tell(3, fact::RepairStarted{partition, {NodeId(1)}, "rejoin-sync"});
  story.at(20s).write(request(1, 2), "k");
  story.at(21s).tell(3, fact::RepairCompleted{partition, 1, 1, MonotonicTime(15s)});
  story.direct_read(request(2, 1), "k", 3, {request(1, 1)});
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 1);
}

TEST_CASE("no-stale-read-after-repair dates a Raft catch-up by the index that the leader sent") {
  const GroupId group = kClusterGroup.next();
  const auto caught_up_to = [group](std::uint64_t target) {
    Story story({kName}, {.partitions = 1});
    story.cluster();
    for (const std::uint64_t n : {1U, 2U, 3U}) {
      story.tell(1, fact::Committed{group, Term(2), LogIndex(n), {{NodeId(1), Incarnation(1)}}});
      story.write(request(1, n), "k");
    }
    story.tell(3, fact::CatchUpTargetSet{group, LogIndex(target)});
    repair(story, "k", 5s, 6s).tell(3, fact::GateOpened{PartitionId(0), true, MonotonicTime(5s)});
    return story;
  };
  const auto accepts_second_write = [](Story& story) {
    return story.direct_read(request(2, 1), "k", 3, {request(1, 2)}).violations().empty();
  };
  Story delayed = caught_up_to(2);
  CHECK(accepts_second_write(delayed));
  delayed.direct_read(request(2, 2), "k", 3, {request(1, 1)});
  CHECK(delayed.violations().size() == 1);

  Story short_of_target = caught_up_to(3);
  CHECK_FALSE(accepts_second_write(short_of_target));

  Story without_new_target = caught_up_to(2);
  CHECK_FALSE(accepts_second_write(repair(without_new_target, "k", 7s, 8s)));
}

TEST_CASE("no-stale-read-after-repair rejects a version from before the repair") {
  Story story({kName});
  story.cluster().at(10s).write(request(1, 1), "k").at(11s).write(request(1, 2), "k");
  repair(story, "k", 15s, 21s);
  story.at(30s).direct_read(request(2, 1), "k", 3, {request(1, 1)});
  check_says(story, "node-3 reported " + to_name(story.world().partition_of_key("k")) +
                        " repaired as of 15.000s, then answered a direct read of k at node-3 with "
                        "\"v1.1\" (client-1/1), older than the write of \"v1.2\" (client-1/2) "
                        "acknowledged at 11.001s");
}

TEST_CASE("no-stale-read-after-repair rejects a node that opens its gate without a repair") {
  Story story({kName});
  story.cluster().at(10s).write(request(1, 1), "k").at(20s);
  story.tell(3, fact::GateOpened{story.world().partition_of_key("k"), true, MonotonicTime(19s)});
  story.at(30s).direct_read(request(2, 1), "k", 3, {});
  check_says(story, "node-3 served " + to_name(story.world().partition_of_key("k")) +
                        " as if repaired since 19.000s, then answered a direct read of k at "
                        "node-3 with NOT FOUND, older than the write of \"v1.1\" (client-1/1) "
                        "acknowledged at 10.001s");
}

TEST_CASE("no-stale-read-after-repair rejects a node that says that it began earlier than it did") {
  Story repaired({kName});
  repaired.cluster().at(10s).write(request(1, 1), "k");
  const PartitionId partition = repaired.world().partition_of_key("k");
  repaired.at(15s).tell(3, fact::RepairStarted{partition, {NodeId(1)}, "rejoin-sync"});
  repaired.at(21s).tell(3, fact::RepairCompleted{partition, 1, 1, MonotonicTime(9s)});
  repaired.at(30s).direct_read(request(2, 1), "k", 3, {});
  CHECK(repaired.violations().size() == 1);

  Story never_begun({kName});
  never_begun.cluster().at(10s).write(request(1, 1), "k");
  never_begun.at(21s).tell(3, fact::RepairCompleted{partition, 1, 1, MonotonicTime(9s)});
  never_begun.at(30s).direct_read(request(2, 1), "k", 3, {});
  CHECK(never_begun.violations().size() == 1);
}

TEST_CASE("no-stale-read-after-repair rejects a gate that claims less than its node has to") {
  Story started({kName});
  started.cluster().at(10s).write(request(1, 1), "k").crash(3).at(20s).start(3);
  const PartitionId partition = started.world().partition_of_key("k");
  started.tell(3, fact::GateOpened{partition, true, MonotonicTime(1s)});
  started.at(30s).direct_read(request(2, 1), "k", 3, {});
  CHECK(started.violations().size() == 1);

  Story admitted({kName});
  admitted.cluster().members({1, 2}).at(10s).write(request(1, 1), "k").at(20s).members({1, 2, 3});
  admitted.tell(3, fact::GateOpened{partition, true, MonotonicTime(1s)});
  admitted.at(30s).direct_read(request(2, 1), "k", 3, {});
  CHECK(admitted.violations().size() == 1);
}

TEST_CASE("no-stale-read-after-repair judges nobody who claimed nothing, or no longer") {
  Story story({kName});
  story.cluster().at(10s).write(request(1, 1), "k").at(20s);
  const PartitionId partition = story.world().partition_of_key("k");
  story.direct_read(request(2, 1), "k", 3, {});
  story.tell(3, fact::GateOpened{partition, false, MonotonicTime(19s)});
  story.direct_read(request(2, 2), "k", 3, {});
  // Invoked before the claim was made.
  story.begin_read(request(2, 3), "k", 3);
  repair(story, "k", 21s, 22s).answer(request(2, 3), ResultKind::not_found);
  story.crash(3).start(3).direct_read(request(2, 4), "k", 3, {});
  repair(story, "k", 23s, 24s).map(2, {1, 2}, 3).direct_read(request(2, 5), "k", 3, {});
  CHECK(story.judged(kName) == 0);
  CHECK(story.violations().empty());
}

}  // namespace no_stale_read_after_repair_test
