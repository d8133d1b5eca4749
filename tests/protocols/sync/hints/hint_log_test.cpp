// The file of hints through power cuts that leave any of what was not synced.
#include "protocols/sync/hints/hint_log.hpp"

#include <doctest/doctest.h>

#include "tests/support/hand_env.hpp"

namespace rejoin::hint_log_test {
namespace {

using namespace sync_detail;

constexpr std::size_t kSteps = 24;

// A process that keeps hints on a hand-moved machine.
struct Keeper {
  explicit Keeper(HandDisk& disk)
      : machine(disk, Address(1)), env(machine, Channel::sync, "sync"), log(env, bus, true) {
    log.start();
  }

  void complete() {
    IoDone done = machine.complete();
    done.token = IoToken(done.token.value & kHandIdMask);
    (void)log.on_io(done);
  }
  void settle() {
    while (!machine.ops.empty() && machine.halted.empty()) complete();
  }
  // Two hints come, or one ends, for each operation that completes.
  void step(std::size_t n) {
    if (n % 4 == 3) {
      if (!machine.ops.empty()) complete();
    } else if (n % 4 == 2) {
      log.end(log.hints().begin()->first, "delivered");
    } else {
      Hint hint{.owner = NodeId(2), .incarnation = Incarnation(1), .kept = {}, .record = {}};
      hint.record.key = "key-" + std::to_string(n);
      log.keep(std::move(hint));
    }
  }

  HandEnv machine;
  HandBus bus;
  SubEnv env;
  HintLog log;
};

TEST_CASE("the hint by which the file grows enough to be written anew is in the new file") {
  HandDisk disk;
  Keeper keeper(disk);
  keeper.settle();
  for (std::size_t kept = 1; kept <= 12; ++kept) {
    Hint hint;
    hint.record.value = std::string(100'000, 'x');
    keeper.log.keep(std::move(hint));
    keeper.settle();
    CHECK(read_hints(disk["sync.hints"].content).hints.size() == kept);
  }
}

TEST_CASE(
    "hints whose tail is torn at any byte are no corruption, and the durable ones are there") {
  for (std::size_t steps = 0; steps <= kSteps; ++steps) {
    bool more_to_tear = true;
    for (std::size_t at = 0; more_to_tear; ++at) {
      HandDisk disk;
      std::uint64_t durable = 0;
      {
        Keeper keeper(disk);
        keeper.settle();
        for (std::size_t n = 0; n < steps; ++n) keeper.step(n);
        durable = keeper.log.durable_sequence();
      }
      HandFile& file = disk["sync.hints"];
      const std::size_t unsynced = file.content.size() - file.durable;
      more_to_tear = at + 1 < unsynced;
      if (at < unsynced) file.content[file.durable + at] ^= 0xffU;
      file.durable = file.content.size();
      Keeper back(disk);
      back.settle();
      INFO(steps, " steps, byte ", at, " of the tail: ", back.machine.halted);
      REQUIRE(back.machine.halted.empty());
      REQUIRE(back.log.ready());
      REQUIRE(back.log.durable_sequence() >= durable);
    }
  }
}

}  // namespace
}  // namespace rejoin::hint_log_test
