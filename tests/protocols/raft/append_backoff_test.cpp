// RaftOptions::append_backoff: a follower that was away is sent entries only when a pause ends that
// began while it was, although it answers heartbeats.
#include <doctest/doctest.h>

#include "raft_world.hpp"

namespace rejoin::raft::append_backoff_test {
namespace {

// How long after its return server 3 has what was committed meanwhile.
Duration behind_after(Duration away, const RaftOptions& options) {
  RaftWorld world(options);
  world.found({1, 2, 3});
  REQUIRE(world.elect(1));
  world.run(3s);
  world.crash(3);
  (void)world.propose(1, "meanwhile");
  world.run(away);
  world.restart(3);
  const MonotonicTime back = world.now();
  while (world.state(3).empty() && world.now() < back + 1min) world.run(options.heartbeat);
  CHECK(world.violations().empty());
  return world.now() - back;
}

TEST_CASE("a follower that answers again is sent what it lacks with the next heartbeat") {
  for (const Duration away : {1s, 6s, 12s})
    CHECK(behind_after(away, {}) <= 2 * RaftOptions{}.heartbeat);
}

// Measured with ClusterKit over hashicorp/raft 1.5.0: a node that was killed for 12 s had no map
// for 9.6 s more.
TEST_CASE("with append-backoff it waits for the end of a pause as long as it was away") {
  RaftOptions options;
  options.heartbeat = 1s;
  options.election = {1s, 2s};
  options.pre_vote = false;
  options.append_backoff = 10ms;
  CHECK(behind_after(12s, options) >= 8s);
  CHECK(behind_after(12s, options) <= 11s);
  options.append_backoff_max = 1s;
  CHECK(behind_after(12s, options) <= 3s);
}

}  // namespace
}  // namespace rejoin::raft::append_backoff_test
