#include <doctest/doctest.h>

#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::backup_test {
namespace {

using namespace testing;

TEST_CASE("backup copies a disk without disturbing its host") {
  FaultRig rig;
  rig.inject(at_time(505ms), "backup", params_of({{"target", nodes({2})}}));
  rig.run_until(at_time(2s));
  CHECK(rig.machines.kernel.backups_of(Address(2)) == std::vector<std::string>{"step-0"});
  CHECK(rig.machines.kernel.backups_of(Address(1)).empty());
  CHECK(rig.starts[2] == 1);
  CHECK(rig.heard[2][1] == 100);
}

}  // namespace
}  // namespace rejoin::sim::backup_test
