#include <doctest/doctest.h>

#include "model/operator.hpp"
#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::leave_test {
namespace {

using namespace testing;

TEST_CASE("leave repeats its order until the timeout, and skips a host that is down") {
  FaultRig rig;
  std::uint64_t orders = 0;
  rig.machines.script(1).timer = [&orders](Env&, TimerId timer) {
    orders += timer == Order{Order::Kind::leave, NodeId(2)}.signal() ? 1U : 0U;
  };
  rig.inject(at_time(105ms), "crash", params_of({{"target", nodes({3})}}));
  rig.inject(at_time(205ms), "leave",
             params_of({{"target", nodes({2, 3})}, {"timeout", Duration(2s)}}));
  rig.run_until(at_time(5s));
  CHECK(rig.touched == std::vector<std::uint64_t>{1, 1});
  CHECK(orders == 4);
  CHECK(rig.did(1) == 0);
}

}  // namespace
}  // namespace rejoin::sim::leave_test
