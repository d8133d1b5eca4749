#include <doctest/doctest.h>

#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::restore_test {
namespace {

using namespace testing;

TEST_CASE("restore starts a host with what was synced at the named backup, or at the latest") {
  FaultRig rig;
  const Params second = params_of({{"target", nodes({2})}});
  rig.inject(at_time(105ms), "backup", second);
  rig.inject(at_time(305ms), "backup", second);
  rig.inject(at_time(505ms), "restore",
             params_of({{"target", nodes({2})}, {"backup", std::string("step-0")}}));
  rig.inject(at_time(705ms), "restore", second);
  rig.run_until(at_time(600ms));
  CHECK(rig.journal_at_start[2] == 10);
  rig.run_until(at_time(2s));
  CHECK(rig.journal_at_start[2] == 30);
}

TEST_CASE("restore leaves a host without a backup alone") {
  FaultRig rig;
  rig.inject(at_time(105ms), "backup", params_of({{"target", nodes({1})}}));
  rig.inject(at_time(505ms), "restore", params_of({{"target", nodes({2})}}));
  rig.run_until(at_time(2s));
  CHECK(rig.touched == std::vector<std::uint64_t>{1, 0});
  CHECK(rig.starts[2] == 1);
}

}  // namespace
}  // namespace rejoin::sim::restore_test
