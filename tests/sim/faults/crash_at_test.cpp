#include <doctest/doctest.h>

#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::crash_at_test {
namespace {

using namespace testing;

// Node 2 pings nodes 1 and 3, appends a byte and syncs it, every 10 ms.
Params trap_at(const std::string& boundary, std::int64_t nth, const std::string& of = "machine") {
  return params_of({{"target", nodes({2})},
                    {"boundary", boundary},
                    {"nth", nth},
                    {"down", Duration(100ms)},
                    {"of", of}});
}

TEST_CASE("a crash between two sends lets out the first, and nothing that follows it") {
  for (const Params& params : {trap_at("after-send", 3), trap_at("before-send", 4)}) {
    FaultRig rig;
    rig.inject(at_time(5ms), "crash-at", params);
    rig.run_until(at_time(119ms));
    CHECK_FALSE(rig.is_up(2));
    CHECK(rig.heard[2][1] == 2);
    CHECK(rig.heard[2][3] == 1);
    rig.run_until(at_time(2s));
    CHECK(rig.did() == 1);
    CHECK(rig.starts[2] == 2);
    CHECK(rig.journal_at_start[2] == 1);
  }
}

TEST_CASE("a crash at a message comes before or after its handler") {
  for (const bool after : {false, true}) {
    FaultRig rig;
    rig.inject(at_time(5ms), "crash-at", trap_at(after ? "after-receive" : "before-receive", 3));
    rig.run_until(at_time(100ms));
    CHECK(rig.heard[1][2] + rig.heard[3][2] == (after ? 3 : 2));
  }
}

TEST_CASE("a power cut during a sync may lose its bytes; one after it, or a kill, never does") {
  const auto kept = [](const Params& params) {
    int out = 0;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      FaultRig rig({.seed = seed});
      rig.inject(at_time(5ms), "crash-at", params);
      rig.run_until(at_time(140ms));
      out += rig.journal_at_start[2] == 2 ? 1 : 0;
    }
    return out;
  };
  CHECK(kept(trap_at("before-sync", 2)) < 20);
  CHECK(kept(trap_at("during-sync", 2)) < 20);
  CHECK(kept(trap_at("after-sync", 2)) == 20);
  CHECK(kept(trap_at("during-sync", 2, "process")) == 20);
}

TEST_CASE("taking back a crash at a boundary disarms it, or restarts the host at once") {
  for (const bool struck : {false, true}) {
    FaultRig rig;
    rig.inject(at_time(5ms), "crash-at", trap_at("after-send", struck ? 1 : 9), 20ms);
    rig.run_until(at_time(26ms));
    CHECK(rig.is_up(2));
    rig.run_until(at_time(1s));
    CHECK(rig.starts[2] == (struck ? 2 : 1));
  }
}

TEST_CASE("a host stays down when another fault crashes it before its restart from a boundary") {
  FaultRig rig;
  rig.inject(at_time(5ms), "crash-at", trap_at("after-send", 1), 500ms);
  rig.inject(at_time(50ms), "crash", params_of({{"target", nodes({2})}}));
  rig.run_until(at_time(1s));
  CHECK_FALSE(rig.is_up(2));
  CHECK(says("crash-at", trap_at("during-sync", 12)) ==
        "node-2 will crash for 100ms during the 12th sync");
}

}  // namespace
}  // namespace rejoin::sim::crash_at_test
