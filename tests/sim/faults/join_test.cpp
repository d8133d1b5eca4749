#include <doctest/doctest.h>

#include "model/operator.hpp"
#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::join_test {
namespace {

using namespace testing;

TEST_CASE("join empties and starts a host that has left, but not one that has crashed") {
  FaultRig rig;
  rig.machines.script(2).message = [&rig](Env& env, Address, ByteView) {
    if (rig.starts[2] == 1 && env.now() > at_time(100ms))
      env.halt_with(HaltCode::departed, kHasLeft);
  };
  rig.inject(at_time(105ms), "crash", params_of({{"target", nodes({3})}}));
  rig.inject(at_time(505ms), "join", params_of({{"target", nodes({1, 2, 3})}}));
  rig.run_until(at_time(2s));
  CHECK(rig.starts == std::vector<std::uint64_t>{0, 1, 2, 1});
  CHECK(rig.journal_at_start[2] == 0);
}

}  // namespace
}  // namespace rejoin::sim::join_test
