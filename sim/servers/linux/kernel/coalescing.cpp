#include "sim/servers/linux/kernel/coalescing.hpp"

#include <sys/syscall.h>

#include <ctime>

#include "model/algo.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace coalescing {
namespace {

constexpr Nanoseconds kMonitorSleep = 200 * kMillisecond;

// sysmon in runtime/proc.go starts with sleeps of 20 us. C libraries use clock_nanosleep instead.
bool is_monitor(const GuestThread& thread) {
  constexpr long kFirstSleep = 20'000;
  const GuestProcess& process = *thread.process;
  if (thread.call.number != SYS_nanosleep || process.threads.size() < 2 ||
      &thread != process.threads[1])
    return false;
  const auto length = thread.memory().get<::timespec>(thread.arg(0));
  return length.tv_sec == 0 && (length.tv_nsec == kFirstSleep ||
                                (process.monitor && length.tv_nsec <= 10 * kMillisecond));
}

// The runtime makes these calls itself. Any other one is a goroutine's.
bool blocks_goroutine(const GuestThread* thread) {
  const long call = thread->call.number;
  return thread->state == GuestThread::State::waiting && thread->has_call && call != SYS_futex &&
         call != SYS_epoll_pwait && call != SYS_nanosleep && call != SYS_sched_yield;
}

}  // namespace
}  // namespace coalescing

void coalesce_timers(Linux& os, GuestThread& thread) {
  std::optional<Waiter>& monitor = thread.process->monitor;
  if (coalescing::blocks_goroutine(&thread)) {
    if (!monitor || !monitor->is_current()) return;
    monitor->thread->has_timed_out = true;
    os.wake(*monitor->thread);
  } else if (thread.is_again || thread.deadline == kNever) {
    return;
  } else if (coalescing::is_monitor(thread)) {
    if (algo::any_of(thread.process->threads, coalescing::blocks_goroutine)) return;
    thread.deadline = os.now() + coalescing::kMonitorSleep;
    monitor = Waiter{&thread, thread.wait};
  } else if (monitor && thread.call.number == SYS_epoll_pwait) {
    // The runtime rounds the timeout down to milliseconds, and would then wait for the rest.
    thread.deadline += kMillisecond;
  }
}

}  // namespace rejoin::sim::real
