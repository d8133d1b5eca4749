#include <doctest/doctest.h>

#include "model/operator.hpp"
#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::remove_test {
namespace {

using namespace testing;

TEST_CASE("remove gives the running nodes its order about a host that is down") {
  FaultRig rig;
  bool is_ordered = false;
  rig.machines.script(1).timer = [&is_ordered](Env&, TimerId timer) {
    is_ordered = is_ordered || timer == Order{Order::Kind::remove, NodeId(3)}.signal();
  };
  rig.inject(at_time(105ms), "crash", params_of({{"target", nodes({3})}}));
  rig.inject(at_time(205ms), "remove", params_of({{"target", nodes({3})}}));
  rig.run_until(at_time(1s));
  CHECK(is_ordered);
}

}  // namespace
}  // namespace rejoin::sim::remove_test
