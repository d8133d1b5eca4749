// `rejoin replay-steps`: the hidden command that the second process of --verify runs.
#include <cstdio>

#include "sim/app/cli/args.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/verify/replay.hpp"

namespace rejoin::app::replay_steps_command {
namespace {

Flags declare_flags() {
  return {{"--no-expect", "", "Ignore the expectations of the schedule"}};
}

Action read_flags(Args& args) {
  return [expectations = !args.has("--no-expect")] {
    const bool done = sim::replay_steps(
        stdin, stdout, {.expectations = expectations, .dispatch = guarded_dispatch()});
    return done ? ExitStatus::as_expected : ExitStatus::bad_input;
  };
}

const bool kRegistered =
    Commands::add({.name = "replay-steps", .flags = declare_flags, .read = read_flags});

}  // namespace
}  // namespace rejoin::app::replay_steps_command
