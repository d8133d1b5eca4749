#include <doctest/doctest.h>

#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::reset_connections_test {
namespace {

using namespace testing;

const Params kOneAndTwo = params_of({{"from", nodes({1})}, {"to", nodes({2})}});

TEST_CASE("a reset loses the messages in flight on its links, and later ones arrive") {
  FaultRig rig({.transport = Transport::stream});
  rig.inject(at_time(300'500us), "reset-connections", kOneAndTwo);
  rig.run_until(at_time(2s));
  CHECK(rig.touched == std::vector<std::uint64_t>{2});
  CHECK(rig.heard[1][2] == 99);
  CHECK(rig.heard[2][1] == 99);
  CHECK(rig.heard[1][3] == 100);
  CHECK(says("reset-connections", kOneAndTwo) == "connections are reset between node-1 and node-2");
}

TEST_CASE("a reset does not affect datagrams") {
  FaultRig rig;
  rig.inject(at_time(300'500us), "reset-connections", kOneAndTwo);
  rig.run_until(at_time(2s));
  CHECK(rig.touched == std::vector<std::uint64_t>{0});
  CHECK(rig.heard[1][2] == 100);
}

}  // namespace
}  // namespace rejoin::sim::reset_connections_test
