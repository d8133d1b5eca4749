#include "sim/servers/linux/tracer/core_pin.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstddef>
#include <ctime>

#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real {

namespace core_pin {
namespace {

constexpr Nanoseconds kReviewEvery = 100 * kMillisecond;
constexpr unsigned kHandoversPerClockRead = 64;
// Processes of rejoin claim core N by locking this byte plus N of /dev/null. Every user can lock
// that file, and nothing is left behind.
constexpr ::off_t kFirstClaim = 0x7e30'1d00;

struct State {
  int pins = 0;
  int core = -1;  // -1: not pinned
  int claims = -1;
  ::cpu_set_t allowed{};
  unsigned handovers = 0;
  Nanoseconds reviewed = 0;
};
State state;

// A raw system call, because the vDSO reads the time stamp counter, which GuestWatch turns off.
Nanoseconds real_time() {
  ::timespec now{};
  ::syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
  return now.tv_sec * kSecond + now.tv_nsec;
}

bool set_claim(int core, short type) {
  struct ::flock range {};
  range.l_type = type;
  range.l_start = kFirstClaim + core;
  range.l_len = 1;
  return ::fcntl(state.claims, F_OFD_SETLK, &range) == 0;
}

void unpin() {
  ::sched_setaffinity(0, sizeof state.allowed, &state.allowed);
}

// Prefers the core that the host's scheduler chose, then any core that is not claimed.
void choose_core() {
  const int current = ::sched_getcpu();
  if (current < 0) return;
  state.core = current;
  for (int step = 0; step < CPU_SETSIZE; ++step) {
    const int core = (current + step) % CPU_SETSIZE;
    if (CPU_ISSET(static_cast<std::size_t>(core), &state.allowed) && set_claim(core, F_WRLCK)) {
      state.core = core;
      break;
    }
  }
  CorePin::bring(0);
  state.reviewed = real_time();
}

// Claims do not show other programs or other containers. The host's scheduler sees them: it wakes a
// thread on its previous core only if that is idle or no other is (select_idle_sibling in fair.c).
void review_core() {
  unpin();
  const ::timespec moment{.tv_sec = 0, .tv_nsec = 20'000};
  ::syscall(SYS_nanosleep, &moment, nullptr);
  set_claim(state.core, F_UNLCK);
  choose_core();
}

void forget_core() {
  if (state.core >= 0) unpin();
  if (state.claims >= 0) ::close(state.claims);
  state.core = state.claims = -1;
}

}  // namespace
}  // namespace core_pin

CorePin::CorePin() {
  using core_pin::state;
  [[maybe_unused]] static const int registered =
      ::pthread_atfork(nullptr, nullptr, core_pin::forget_core);
  ++state.pins;
  if (state.core < 0 && ::sched_getaffinity(0, sizeof state.allowed, &state.allowed) == 0 &&
      CPU_COUNT(&state.allowed) > 1) {
    if (state.claims < 0) state.claims = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
    core_pin::choose_core();
  }
  core_ = state.core;
}

CorePin::~CorePin() {
  if (--core_pin::state.pins == 0) core_pin::forget_core();
}

bool CorePin::has_moved() {
  using core_pin::state;
  if (state.core >= 0 && ++state.handovers % core_pin::kHandoversPerClockRead == 0 &&
      core_pin::real_time() - state.reviewed > core_pin::kReviewEvery) {
    core_pin::review_core();
  }
  if (core_ == state.core) return false;
  core_ = state.core;
  return true;
}

void CorePin::bring(::pid_t thread) {
  if (core_pin::state.core < 0) return;
  ::cpu_set_t one{};
  CPU_SET(static_cast<std::size_t>(core_pin::state.core), &one);
  ::sched_setaffinity(thread, sizeof one, &one);
}

}  // namespace rejoin::sim::real
