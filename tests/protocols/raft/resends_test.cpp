// What a leader sends again, and what it does not: entries that a follower has and is syncing, or
// that a stream still carries, are under way.
#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <vector>

#include "raft_world.hpp"

namespace rejoin::raft::resends_test {
namespace {

using Envelope = RaftWorld::Envelope;

constexpr std::uint32_t kLeader = 1;
constexpr std::uint32_t kSlow = 2;  // whose disk, or stream, takes its time
constexpr std::uint32_t kThird = 3;

struct World : RaftWorld {
  explicit World(const RaftOptions& options = {}) : RaftWorld(options) {
    found({kLeader, kSlow, kThird});
    REQUIRE(elect(kLeader));
    run(100ms);
    (void)take_events();
  }

  // Time passes, and all is delivered but what `holds` says. The slow server's disk completes
  // nothing.
  void run_without_disk(
      Duration duration,
      const std::function<bool(const Envelope&)>& holds = [](const Envelope&) { return false; }) {
    for (const MonotonicTime end = now() + duration; now() < end; elapse(10ms)) {
      fire_due();
      for (std::size_t at = 0; at < bag().size();) {
        if (holds(bag()[at])) {
          ++at;
          continue;
        }
        deliver_at(at);
        persist(kLeader);
        persist(kThird);
      }
    }
  }

  // Of messages to the slow server with this text in them, since the last call.
  std::size_t sent_to_slow(const std::string& text) {
    std::size_t count = 0;
    for (const std::string& event : take_events()) {
      if (event.starts_with("node-1 -> node-2: ") && event.find(text) != std::string::npos) ++count;
    }
    return count;
  }
};

bool carries_entries(const Envelope& envelope) {
  const auto* append = std::get_if<AppendEntries>(&envelope.message);
  return append != nullptr && !append->entries.empty() && envelope.to == NodeId(kSlow);
}

}  // namespace

TEST_CASE("what a follower is syncing is not sent again, however slow its disk is") {
  World world;
  for (const char* const word : {"a", "b", "c"}) CHECK(world.propose(kLeader, word).index);
  world.run_without_disk(1s);
  CHECK(world.sent_to_slow("entries 1") == 3);
  CHECK(world.core(kSlow).log().last_index() == world.core(kLeader).log().last_index());
  world.run(100ms);
  CHECK(world.state(kSlow) == std::vector<std::string>{"a", "b", "c"});
  CHECK(world.sent_to_slow("entries 1") == 0);
}

TEST_CASE("the answer to a heartbeat may overtake that to what was synced before it") {
  World world;
  CHECK(world.propose(kLeader, "a").index);
  world.run_without_disk(200ms);
  world.persist(kSlow);
  world.run_without_disk(50ms, [](const Envelope& envelope) {
    return std::holds_alternative<AppendEntriesResponse>(envelope.message);
  });
  CHECK(world.core(kLeader).commit() == world.core(kLeader).log().last_index());
  world.run(100ms);
  CHECK(world.sent_to_slow("entries 1") == 1);
}

TEST_CASE("what was lost is sent again after a heartbeat, without what the follower is syncing") {
  World world;
  CHECK(world.propose(kLeader, "a").index);
  world.run_without_disk(10ms);
  CHECK(world.propose(kLeader, "b").index);
  world.drop(kLeader, kSlow);
  CHECK(world.sent_to_slow("entries") == 2);
  world.run_without_disk(1s);
  CHECK(world.sent_to_slow("entries 1") == 1);
  world.run(100ms);
  CHECK(world.state(kSlow) == std::vector<std::string>{"a", "b"});
  CHECK(world.sent_to_slow("entries 1") == 0);
}

TEST_CASE("a lost answer is asked for again") {
  World world;
  CHECK(world.propose(kLeader, "a").index);
  world.run_without_disk(10ms);
  world.persist(kSlow);
  world.drop(kSlow, kLeader);
  world.run(200ms);
  CHECK(world.core(kLeader).peers().at(NodeId(kSlow)).match ==
        world.core(kLeader).log().last_index());
}

TEST_CASE("a follower that crashed before its sync is sent again what it lost") {
  World world;
  CHECK(world.propose(kLeader, "a").index);
  world.run_without_disk(200ms);
  world.crash(kSlow);
  world.restart(kSlow);
  world.run(500ms);
  CHECK(world.state(kSlow) == std::vector<std::string>{"a"});
}

TEST_CASE("a large append is given the time that a stream takes") {
  World world;
  CHECK(world.propose(kLeader, std::string(70'000, 'x')).index);
  world.run_without_disk(250ms, carries_entries);
  CHECK(world.sent_to_slow("entries 1") == 1);
  // A connection that breaks loses it all the same; copies wait behind the first, so they are few.
  world.run_without_disk(5s, carries_entries);
  const std::size_t copies = world.sent_to_slow("entries 1");
  CHECK(copies >= 2);
  CHECK(copies <= 5);
  world.drop(kLeader, kSlow);
  world.run(5s);
  CHECK(world.state(kSlow).size() == 1);
}

TEST_CASE("a snapshot that a follower is writing is not sent again") {
  RaftOptions options;
  options.snapshot_entries = 4;
  options.trailing_entries = 0;
  World world(options);
  world.cut(kLeader, kSlow);
  for (const char* const word : {"a", "b", "c", "d", "e"}) {
    CHECK(world.propose(kLeader, word).index);
    world.settle({kLeader, kThird});
  }
  world.compact(kLeader);
  world.save_snapshots(kLeader);
  world.heal();
  (void)world.take_events();
  world.run_without_disk(2s);
  CHECK(world.sent_to_slow("InstallSnapshot") == 1);
  world.run(200ms);
  CHECK(world.state(kSlow) == world.state(kLeader));
}

TEST_CASE("an answer to an earlier leadership is no refusal of what is sent now") {
  World world;
  CHECK(world.propose(kLeader, "a").index);
  const std::vector<Envelope> late = world.bag();
  REQUIRE(late.size() == 2);
  world.settle();
  REQUIRE(world.elect(kSlow));
  REQUIRE(world.elect(kLeader));
  (void)world.take_events();
  for (const Envelope& envelope : late) world.deliver(envelope);
  world.settle();
  CHECK(world.sent_to_slow("") == 0);
}

}  // namespace rejoin::raft::resends_test
