#include <doctest/doctest.h>

#include "tests/sim/faults/operated_node.hpp"

namespace rejoin::sim::signal_fault_test {
namespace {

using namespace testing;

TEST_CASE("signal leaves the node up, and its end revives the process") {
  OperatedNode node;
  FaultRig rig;
  node.move_into(rig, 1);
  rig.inject(at_time(1s), "signal",
             params_of({{"target", nodes({1, 2})},
                        {"process", std::string("agent")},
                        {"signal", std::string("STOP")}}),
             1s);
  rig.run_until(at_time(1500ms));
  CHECK(rig.is_up(1));
  CHECK(node.calls == OperatedNode::Calls{"start", "STOP agent"});
  rig.run_until(at_time(3s));
  CHECK(node.calls == OperatedNode::Calls{"start", "STOP agent", "revive"});
  CHECK(rig.touched == std::vector<std::uint64_t>{1});  // node-2 runs no programs
}

}  // namespace
}  // namespace rejoin::sim::signal_fault_test
