#include <doctest/doctest.h>

#include "model/algo.hpp"
#include "tests/sim/faults/operated_node.hpp"

namespace rejoin::sim::upgrade_program_fault_test {
namespace {

using namespace testing;

TEST_CASE("upgrade-program goes on to the next node only when the previous one is ready") {
  for (const bool comes_back : {true, false}) {
    OperatedNode first;
    OperatedNode second;
    FaultRig rig;
    first.move_into(rig, 1);
    second.move_into(rig, 2);
    rig.inject(at_time(1s), "upgrade-program",
               params_of({{"program", std::string("./v2")}, {"target", nodes({1, 2})}}));
    rig.run_until(at_time(2s));
    CHECK(first.calls == OperatedNode::Calls{"start", "install ./v2", "stop TERM"});
    if (!comes_back) first.stage_at_start = Operable::Stage::starting;
    rig.run_until(at_time(300s));
    CHECK(algo::count(second.calls, "install ./v2") == (comes_back ? 1 : 0));
    CHECK(rig.did() == (comes_back ? 2 : 0));
  }
}

}  // namespace
}  // namespace rejoin::sim::upgrade_program_fault_test
