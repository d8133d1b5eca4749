// A machine that is on answers for a process that is gone; one without power, or out of reach, says
// nothing.
#include <doctest/doctest.h>

#include <optional>

#include "tests/support/machines.hpp"

namespace rejoin::sim::refusals_test {
namespace {

using namespace testing;

// node-1 sends one message to node-2 at 20 ms; `before` happens at 10 ms. When it is refused.
std::optional<MonotonicTime> refused_at(Refusal asked,
                                        const std::function<void(Machines&)>& before) {
  KernelOptions options;
  options.seed = 1;
  options.network = constant_network(1ms);
  Machines machines(options, 2);
  std::optional<MonotonicTime> refused;
  machines.script(1) = {
      .start = [](Env& env) { env.arm(kTick, at_time(20ms)); },
      .timer =
          [asked](Env& env, TimerId) {
            const Tag tag{
                .kind = kPing, .purpose = Purpose::membership, .identity = 1, .refusal = asked};
            env.send(Address(2), Transport::datagram, {}, tag);
          },
      .refused =
          [&refused](Env& env, Address by) {
            CHECK(by == Address(2));
            refused = env.now();
          },
  };
  machines.at(at_time(10ms), [&] { before(machines); });
  machines.start_all();
  machines.run();
  return refused;
}

TEST_CASE("a message to a process that was killed is refused one round trip later") {
  const auto kill = [](Machines& m) { m.kernel.crash(Address(2), CrashScope::process); };
  CHECK(refused_at(Refusal::wanted, kill) == at_time(22ms));
  CHECK_FALSE(refused_at(Refusal::silent, kill).has_value());
}

TEST_CASE("nobody refuses for a process that runs, a machine without power, or across a cut") {
  CHECK_FALSE(refused_at(Refusal::wanted, [](Machines&) {}).has_value());
  CHECK_FALSE(refused_at(Refusal::wanted, [](Machines& m) {
                m.kernel.crash(Address(2), CrashScope::machine);
              }).has_value());
  for (const bool there : {true, false}) {
    CAPTURE(there);
    CHECK_FALSE(refused_at(Refusal::wanted, [there](Machines& m) {
                  m.kernel.crash(Address(2), CrashScope::process);
                  const std::pair<Address, Address> way =
                      there ? std::pair(Address(1), Address(2)) : std::pair(Address(2), Address(1));
                  (void)m.kernel.network().cut(LinkSet::pairs({way}));
                }).has_value());
  }
}

}  // namespace
}  // namespace rejoin::sim::refusals_test
