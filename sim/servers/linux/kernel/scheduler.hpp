// The scheduler's state for each thread. Its rules are in scheduler.cpp.
#pragma once

#include "sim/servers/linux/kernel/polling.hpp"
#include "sim/servers/linux/tracer/loop_probe.hpp"

namespace rejoin::sim::real {

struct ThreadScheduling {
  PollingStreak polling{};
  Nanoseconds call_began = 0;

  // A nap is a wait between two instructions of the thread, not within a system call.
  bool is_napping = false;
  bool is_stalled = false;  // a fault has imposed this nap
  Nanoseconds nap_began = 0;
  Nanoseconds nap_length = 0;
  Footprint footprint{};  // of a spinning thread: only a change of this memory is news to it
  bool holds_up_another = false;  // it was preempted with a lock on which that one spins

  // Since its last system call.
  Nanoseconds computed = 0;  // real processor time, up to the last forced preemption
  Nanoseconds spun = 0;      // virtual time
  // Exact preemptions since it last did work.
  int spins = 0;
  int spin_expected_for = 0;  // system calls
  // For KnownSpins, since its last system call.
  int known_spins = 0;
  int slices_left = 0;
};

}  // namespace rejoin::sim::real
