// Which system calls of a guest the real kernel does by itself, and which it asks us about.
#pragma once

#include <linux/filter.h>

#include <cstdint>

namespace rejoin::sim::real {

// Descriptors of the host that a thread holds while it starts a program. The program never sees
// them: its own descriptors are the supervisor's business.
inline constexpr int kLinkerSlot = 2;
inline constexpr int kProgramSlot = 3;
inline constexpr int kClockSlot = 4;

// The fifth argument of a call that the supervisor makes in a guest, which the filter lets through.
// mmap takes the low half for its descriptor.
inline constexpr std::uint64_t kSupervisorCall = 0x7e30'1d5a'0000'0000 | kClockSlot;

// Call it before a fork: the child must not allocate, because an allocator may read the processor's
// clock, which is trapped there.
[[nodiscard]] const sock_fprog& seccomp_filter();
// For the calling process and all that it will start. The descriptor on which calls are announced,
// or below 0 with errno set.
[[nodiscard]] int install_filter(const sock_fprog& program);

}  // namespace rejoin::sim::real
