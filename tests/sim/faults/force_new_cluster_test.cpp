#include <doctest/doctest.h>

#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::force_new_cluster_test {
namespace {

using namespace testing;

TEST_CASE("force-new-cluster sets its flag for one start only") {
  FaultRig rig;
  const Params second = params_of({{"target", nodes({2})}});
  rig.inject(at_time(105ms), "force-new-cluster", second);
  rig.inject(at_time(305ms), "restart", second);
  rig.run_until(at_time(200ms));
  CHECK(rig.machines.installed[2].forces_new_cluster);
  CHECK_FALSE(rig.machines.installed[1].forces_new_cluster);
  rig.run_until(at_time(1s));
  CHECK_FALSE(rig.machines.installed[2].forces_new_cluster);
}

}  // namespace
}  // namespace rejoin::sim::force_new_cluster_test
