// The signal state that the host's kernel keeps for a stopped guest thread.
#pragma once

#include <sys/types.h>

#include <csignal>
#include <cstdint>

#include "sim/os/descriptor.hpp"
#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim::real {

// Bit n-1 stands for signal n.
[[nodiscard]] std::uint64_t host_blocked_signals(::pid_t thread);
[[nodiscard]] std::uint64_t host_caught_signals(::pid_t thread);
// The first 31 blocked signals, for a fraction of the cost. `stat` is the caller's to keep for the
// next time, and closed at first.
[[nodiscard]] std::uint64_t host_blocked_standard_signals(::pid_t thread, os::Descriptor& stat);

// Both need a thread in a signal-delivery stop.
[[nodiscard]] ::siginfo_t host_signal_info(::pid_t thread);
void set_host_signal_info(::pid_t thread, const ::siginfo_t& info);

// Ends the thread's system call with EINTR and enters the handler of a signal that is pending on
// the host, as if `mask` were the signal mask. The handler returns to the thread's own mask. The
// thread is left in a ptrace stop, and none of its instructions has run.
void enter_handler_with_mask(Guest& guest, ::pid_t thread, const ::siginfo_t& info,
                             std::uint64_t mask);

}  // namespace rejoin::sim::real
