#include <doctest/doctest.h>

#include "tests/sim/faults/operated_node.hpp"

namespace rejoin::sim::run_fault_test {
namespace {

using namespace testing;

TEST_CASE("run retries on one node before it goes to the next, and kills what hangs") {
  OperatedNode first;
  OperatedNode second;
  first.failures = {"exit status 1", ""};
  FaultRig rig;
  first.move_into(rig, 1);
  second.move_into(rig, 2);
  rig.inject(at_time(1s), "run",
             params_of({{"command", std::string("check")},
                        {"on", nodes({1, 2})},
                        {"retries", std::int64_t{1}}}));
  rig.run_until(at_time(1900ms));
  CHECK(second.calls == OperatedNode::Calls{"start"});
  rig.run_until(at_time(100s));
  CHECK(first.calls == OperatedNode::Calls{"start", "run check", "run check"});
  CHECK(second.calls == OperatedNode::Calls{"start", "run check", "abort", "run check", "abort"});
  CHECK(rig.did() == 1);
}

}  // namespace
}  // namespace rejoin::sim::run_fault_test
