// Watches a thread that runs without system calls, and decides when to take the processor from it.
//
// Invariants:
// 1. Real time decides when a thread is examined. It affects the run only through Spin::forced and
//    Spin::exhausted: a thread that is not preempted goes on as if nothing had happened.
// 2. Probes come at doubling intervals, and take a small share of the time that a thread computes.
//
// Not here: what happens to a preempted thread (kernel/scheduler.cpp).
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sim/servers/linux/tracer/clock_page.hpp"
#include "sim/servers/linux/tracer/loop_probe.hpp"

namespace rejoin::sim::real {

// Why a thread has stopped without a system call.
enum class Spin : std::uint8_t {
  repeats,      // its state repeats; it has stopped at a point that every replay finds
  reads_clock,  // with rdtsc, as often as the clock page allows
  allocates,    // it has grown its heap several times, and is about to do so again
  forced,       // at a point that depends on real time
  exhausted,    // it has used up its patience
  wanders,      // LoopProbe::Finding::wanders, at a point that depends on real time
};

// For one thread, until it next stops. Times are of the real processor.
struct SpinLimits {
  bool may_preempt = false;                     // false if nothing else could happen meanwhile
  bool is_expected = false;                     // it has spun a moment ago
  bool guesses_locks = true;                    // as for LoopProbe::settle
  std::uint64_t variant = 0;                    // selects the point of a cycle
  Nanoseconds force_waiting_after = INT64_MAX;  // if it seems to wait
  Nanoseconds force_after = INT64_MAX;
  Nanoseconds patience = INT64_MAX;
  bool reports_wandering = false;
};

class Preemption {
 public:
  struct Verdict {
    std::optional<Spin> spin{};       // it is preempted
    std::optional<int> other_stop{};  // it has stopped for another reason, as waitpid has it
    bool hangs = false;               // it neither runs nor stops
  };

  void set_limits(const SpinLimits& limits) { limits_ = limits; }
  // The host's kernel runs a system call for the thread, which an interrupt would restart.
  void set_in_host_call(bool is) { is_in_host_call_ = is; }
  // A thread has been resumed.
  void begin();
  // At each tick of the GuestWatch. The thread runs on if the verdict is empty.
  [[nodiscard]] Verdict on_tick(::pid_t thread);

  // The thread is about to grow its heap. True if that is the place to preempt it.
  [[nodiscard]] bool on_heap_growth();

  // ---- After a preemption ----
  [[nodiscard]] Nanoseconds used() const { return used_; }
  [[nodiscard]] Footprint take_footprint() { return std::exchange(footprint_, {}); }

 private:
  [[nodiscard]] Verdict interrupt(::pid_t thread, bool is_due);
  [[nodiscard]] std::optional<Spin> probe(LoopProbe& loop, bool is_due);

  SpinLimits limits_;
  bool is_in_host_call_ = false;
  bool has_outrun_collector_ = false;
  // Since `begin`.
  Nanoseconds first_user_ = -1;
  Nanoseconds first_total_ = -1;
  Nanoseconds used_ = 0;
  Nanoseconds next_probe_ = 0;
  Nanoseconds early_tick_ = 0;  // the delay of the last one; 0 when they are over
  int idle_ticks_ = 0;
  int heap_growths_ = 0;

  Footprint footprint_;
};

}  // namespace rejoin::sim::real
