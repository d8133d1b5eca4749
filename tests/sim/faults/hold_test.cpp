#include <doctest/doctest.h>

#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::hold_test {
namespace {

using namespace testing;

const Params kHoldSecond = params_of({{"target", nodes({2})},
                                      {"nth", std::int64_t{2}},
                                      {"behind", std::int64_t{2}},
                                      {"at_most", Duration(25ms)}});

// `3@31`: node 2 handled the third ping at 31 ms.
std::string pings_handled(FaultRig& rig) {
  rig.run_until(at_time(55ms));
  std::string out;
  for (const FaultRig::Arrival& each : rig.arrivals) {
    if (each.to != 2) continue;
    out += each.text.substr(5, 1) + "@" + std::to_string(each.at.time_since_epoch() / 1ms) + " ";
  }
  return out;
}

TEST_CASE("a held datagram is handled right after those that overtake it") {
  FaultRig rig({.nodes = 2});
  rig.inject(at_time(5ms), "hold", kHoldSecond);
  CHECK(pings_handled(rig) == "1@11 3@31 4@41 2@41 5@51 ");
  CHECK(rig.did() == 1);
}

TEST_CASE("a stream waits behind its held message until the time is over") {
  FaultRig rig({.nodes = 2, .transport = Transport::stream});
  rig.inject(at_time(5ms), "hold", kHoldSecond);
  CHECK(pings_handled(rig) == "1@13 2@46 3@46 4@46 5@51 ");  // the first had to connect
}

TEST_CASE("taking back a hold lets its message in") {
  FaultRig rig({.nodes = 2});
  rig.inject(at_time(5ms), "hold", kHoldSecond, 20ms);
  CHECK(pings_handled(rig) == "1@11 2@25 3@31 4@41 5@51 ");
}

TEST_CASE("a crash loses the message that is held") {
  FaultRig rig({.nodes = 2});
  rig.inject(at_time(5ms), "hold", kHoldSecond);
  rig.inject(at_time(22ms), "crash", params_of({{"target", nodes({2})}}), 2ms);
  CHECK(pings_handled(rig) == "1@11 3@31 4@41 5@51 ");
}

}  // namespace
}  // namespace rejoin::sim::hold_test
