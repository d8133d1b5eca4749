// `coalesce-timers`: lets the timers of Go's runtime expire late, as any timer may (time(7)).
// Otherwise half the system calls of a Go server are those of its scheduler.
//
// Invariants:
// 1. The runtime's monitor thread sleeps for long only while no thread blocks in a system call,
//    because it has to give that thread's processor to other goroutines.
// 2. A goroutine's timer is at most 1 ms later than without coalescing.
#pragma once

#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class Linux;

// For a thread that is about to wait. It may move the deadline, or wake the monitor thread.
void coalesce_timers(Linux& os, GuestThread& thread);

}  // namespace rejoin::sim::real
