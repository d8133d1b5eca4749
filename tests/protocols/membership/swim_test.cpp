// The formulas of SWIM. tests/e2e/cluster/detectors.py runs the protocol.
#include <doctest/doctest.h>

#include "protocols/membership/swim/protocol.hpp"

namespace rejoin::membership::swim::swim_test {

// The expected values are those of memberlist 0.5.3's functions for the same arguments.
TEST_CASE("swim scales suspicions, retransmissions and push-pull as memberlist does") {
  const ViewOptions lan{.interval = 1s};
  const auto seconds = [](Duration duration) {
    return doctest::Approx(static_cast<double>(duration.count()) / 1e9).epsilon(0.001);
  };
  CHECK(seconds(suspicion_timeout(lan, 5, 2)) == 4);
  CHECK(seconds(suspicion_timeout(lan, 50, 2)) == 6.792);
  CHECK(seconds(suspicion_timeout(lan, 10'000, 2)) == 16);
  CHECK(seconds(suspicion_timeout(lan, 5, 0)) == 24);
  CHECK(seconds(suspicion_timeout(lan, 5, 1)) == 11.381);
  // Too few members to confirm it.
  CHECK(seconds(suspicion_timeout(lan, 3, 0)) == 4);
  CHECK(retransmit_limit(lan, 9) == 4);
  CHECK(retransmit_limit(lan, 10) == 8);
  CHECK(retransmit_limit(lan, 10'000) == 20);
  CHECK(push_pull_interval(30s, 32) == 30s);
  CHECK(push_pull_interval(30s, 33) == 60s);
  CHECK(push_pull_interval(30s, 64) == 60s);
  CHECK(push_pull_interval(30s, 65) == 90s);
  CHECK(push_pull_interval(30s, 10'000) == 300s);
}

}  // namespace rejoin::membership::swim::swim_test
