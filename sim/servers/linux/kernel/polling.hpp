// Recognises a thread that polls, from its system calls and their results.
//
// A call costs a microsecond of virtual time and far more real time, so such a thread would all but
// stop its machine's clock. Instead it naps once in each iteration, as if it had been preempted.
//
// Invariants:
// 1. A nap is at most a sixteenth of the time that the thread has polled, and at most 1 ms.
// 2. A call that achieves something, or a real sleep, resets the count.
//
// A computation whose only calls are fruitless polls looks the same, and is slowed down likewise.
#pragma once

#include <cstdint>

#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real {

struct GuestThread;

enum class CallEffect : std::uint8_t {
  work,
  none,  // it tells nothing about whether the thread is idle
  poll,  // it looked for something in vain, read the clock, or slept very briefly
};

// Of the call that the thread has just completed, after `waited` of virtual time.
[[nodiscard]] CallEffect effect_of_call(const GuestThread& thread, long result, Nanoseconds waited);

class PollingStreak {
 public:
  // Counts a poll, and returns the length of the nap that should follow it, or 0. Equal `site`s
  // are the same call with the same first argument.
  [[nodiscard]] Nanoseconds count(std::uint64_t site);
  // Something has happened that the thread may be waiting for.
  void on_news();
  // So many more polls are certain to be followed by no nap.
  [[nodiscard]] std::int64_t free_polls() const;

 private:
  Nanoseconds polled_ = 0;
  std::uint64_t nap_site_ = 0;
  int polls_since_nap_ = 0;
  int naps_to_skip_ = 0;
};

// Recognises a process that computes, from threads that keep handing work to each other without
// input, output or rest, as during garbage collections. The work between two calls cannot be
// measured in a way that repeats, so each handover stands for some.
class ComputingStreak {
 public:
  // Counts a call, and returns the virtual time that it costs in addition. `idle` is all the time
  // in which the process has not run so far.
  [[nodiscard]] Nanoseconds count(long call, CallEffect effect, Nanoseconds idle);
  // True now and then after a poll of a long streak. Go makes those polls while its goroutines
  // are stopped, and its monitor preempts only a goroutine that it sees running.
  [[nodiscard]] bool take_preemption();
  [[nodiscard]] bool is_long() const;
  // So many more calls are certain to cost nothing in addition.
  [[nodiscard]] std::int64_t free_calls() const;

 private:
  std::int64_t length_ = 0;
  int polls_left_ = 0;  // that still count, after the last handover
  int polls_ = 0;       // since the last preemption
  Nanoseconds idle_ = 0;
};

}  // namespace rejoin::sim::real
