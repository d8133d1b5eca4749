// What a leader tells those who return, and when they believe that they are current.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "model/algo.hpp"
#include "raft_world.hpp"

namespace rejoin::raft::read_index_test {
namespace {

bool is_caught_up(RaftWorld& world, std::uint32_t node) {
  const std::vector<std::string> events = world.take_events();
  const std::string wanted = to_name(NodeId(node)) + ": caught up";
  return algo::any_of(events, [&](const std::string& event) { return event.starts_with(wanted); });
}

// The read index in each message that waits to be delivered, by `from`.
std::vector<LogIndex> told_by(const RaftWorld& world, std::uint32_t from) {
  std::vector<LogIndex> told;
  for (const auto& envelope : world.bag()) {
    if (envelope.from != NodeId(from)) continue;
    if (const auto* m = std::get_if<AppendEntries>(&envelope.message)) told.push_back(m->settled);
    if (const auto* m = std::get_if<Heartbeat>(&envelope.message)) told.push_back(m->settled);
  }
  return told;
}

}  // namespace

TEST_CASE("a deposed leader that does not know it tells nobody who returns that he is current") {
  RaftOptions options;
  options.check_quorum = false;  // else it steps down after an election timeout
  RaftWorld world(options);
  world.found({1, 2, 3, 4, 5});
  REQUIRE(world.elect(1));
  world.run(200ms);
  for (const std::uint32_t here : {1U, 5U}) {
    for (const std::uint32_t there : {2U, 3U, 4U}) world.cut(here, there);
  }
  world.run(1s);
  REQUIRE(world.leader() != 1);
  REQUIRE(world.core(1).role() == Role::leader);
  CHECK(world.propose(*world.leader(), "news").index);
  world.crash(5);
  world.restart(5);
  (void)world.take_events();
  world.run(1s);
  CHECK(world.core(5).leader()->node == NodeId(1));
  CHECK_FALSE(is_caught_up(world, 5));
  world.heal();
  world.run(1s);
  CHECK(is_caught_up(world, 5));
  CHECK(world.state(5) == std::vector<std::string>{"news"});
}

TEST_CASE("a leader that has slept calls nothing settled before it has looked who follows it") {
  RaftWorld world(RaftOptions{});
  world.found({1, 2, 3});
  REQUIRE(world.elect(1));
  world.run(200ms);
  world.drop_all();
  world.elapse(1s);
  CHECK(world.propose(1, "late").index);
  CHECK(told_by(world, 1) == std::vector<LogIndex>(2));
}

TEST_CASE("who returns is current however the heartbeat compares with the election timeout") {
  for (const Duration heartbeat : {50ms, 150ms, 400ms}) {
    RaftOptions options;
    options.heartbeat = heartbeat;
    options.election = {150ms, 300ms};
    RaftWorld world(options);
    world.found({1, 2, 3});
    REQUIRE(world.elect(1));
    CHECK(world.propose(1, "a").index);
    world.run(100ms);
    world.crash(3);
    world.restart(3);
    (void)world.take_events();
    world.run(5s);
    INFO("heartbeats every ", heartbeat.count(), " ns");
    CHECK(is_caught_up(world, 3));
  }
}

TEST_CASE("a leader that is elected again calls no older commit settled") {
  RaftOptions options;
  options.pre_vote = false;
  RaftWorld world(options);
  world.found({1, 2, 3});
  REQUIRE(world.elect(1));
  REQUIRE(world.elect(2));
  CHECK(world.propose(2, "a").index);
  world.settle();
  world.elapse(1s);
  REQUIRE(world.timeout(1));
  world.persist(1);
  REQUIRE(world.deliver(1, 3));
  world.persist(3);
  REQUIRE(world.deliver(3, 1));
  REQUIRE(world.core(1).role() == Role::leader);
  REQUIRE_FALSE(world.core(1).commit().is_none());
  // The first entry of its term, which is not committed yet.
  CHECK(told_by(world, 1) == std::vector<LogIndex>(2, world.core(1).log().last_index()));
  CHECK(world.core(1).commit() < world.core(1).log().last_index());
  world.settle();
  REQUIRE(world.timeout(1));
  CHECK(told_by(world, 1) == std::vector<LogIndex>(2, world.core(1).commit()));
}

TEST_CASE("who heard an earlier leader is current when it has what the present one has committed") {
  RaftOptions options;
  options.entries_per_append = 1;
  RaftWorld world(options);
  world.found({1, 2, 3});
  REQUIRE(world.elect(1));
  world.cut(1, 3);
  world.cut(2, 3);
  CHECK(world.propose(1, "a").index);
  world.run(100ms);
  world.crash(3);
  world.restart(3);
  // It hears how far the log of server 1 goes, and nothing more of it.
  world.heal();
  REQUIRE(world.timeout(1));
  REQUIRE(world.deliver(1, 3));
  world.cut(1, 3);
  world.cut(2, 3);
  // Server 1 hears nobody, and gives up.
  world.elapse(1s);
  REQUIRE(world.timeout(1));
  world.drop_all();
  REQUIRE(world.elect(2, {1, 2}));
  for (const char* const word : {"b", "c", "d"}) CHECK(world.propose(2, word).index);
  world.run(100ms);
  world.heal();
  (void)world.take_events();
  REQUIRE(world.timeout(2));
  bool current = false;
  for (int steps = 0; !current && steps < 1'000; ++steps) {
    if (world.bag().empty()) REQUIRE(world.timeout(2));
    world.deliver_at(0);
    for (const std::uint32_t node : world.nodes()) world.persist(node);
    current = is_caught_up(world, 3);
  }
  CHECK(current);
  CHECK(world.core(3).commit() == world.core(2).commit());
}

}  // namespace rejoin::raft::read_index_test
