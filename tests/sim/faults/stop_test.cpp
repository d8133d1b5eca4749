#include <doctest/doctest.h>

#include "tests/sim/faults/operated_node.hpp"

namespace rejoin::sim::stop_fault_test {
namespace {

using namespace testing;

TEST_CASE("stop takes a node down when its programs have ended, or at the timeout") {
  OperatedNode willing;
  OperatedNode stuck;
  FaultRig rig;
  willing.move_into(rig, 1);
  stuck.move_into(rig, 2);
  rig.inject(at_time(1s), "stop",
             params_of({{"target", nodes({1, 2})}, {"timeout", Duration(5s)}}));
  rig.run_until(at_time(2s));
  CHECK(willing.calls == OperatedNode::Calls{"start", "stop TERM"});
  CHECK(rig.is_up(1));
  willing.now = Operable::Stage::stopped;
  rig.run_until(at_time(5s));
  CHECK_FALSE(rig.is_up(1));
  CHECK(rig.is_up(2));
  rig.run_until(at_time(7s));
  CHECK_FALSE(rig.is_up(2));
}

}  // namespace
}  // namespace rejoin::sim::stop_fault_test
