// How this process waits for a guest's thread: in one system call, which ends when the thread asks
// for something, when a child stops or ends, and at a tick every 10 ms of real time.
//
// Invariants:
// 1. What happens between two waits ends the second at once.
// 2. Ticks disturb no code of this process but while a watch lives.
//
// Not here: what a stop means (Guest).
#pragma once

#include <linux/seccomp.h>

#include <functional>
#include <optional>

#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
inline constexpr bool kIsSanitized = true;
#elif defined(__has_feature)
inline constexpr bool kIsSanitized =
    // NOLINTNEXTLINE(misc-redundant-expression): both are 0 in an ordinary build
    __has_feature(address_sanitizer) || __has_feature(thread_sanitizer);
#else
inline constexpr bool kIsSanitized = false;
#endif

class GuestWatch {
 public:
  static constexpr Nanoseconds kTick = 10 * kMillisecond;

  // Before a process starts a guest. False: the real kernel has no timer for it.
  [[nodiscard]] static bool prepare();

  // `on_tick` is called from `take_tick`.
  explicit GuestWatch(std::function<void()> on_tick = {});
  GuestWatch(const GuestWatch&) = delete;
  GuestWatch& operator=(const GuestWatch&) = delete;
  ~GuestWatch();
  // A watch forbids this thread to execute CPUID until this is called. It forbids RDTSC too, until
  // this is called or the thread executes it, as it does when it reads a real clock.
  static void allow_instructions();

  // The next system call at this seccomp listener. None: look for a stop, and for a tick.
  [[nodiscard]] static std::optional<::seccomp_notif> next_call(int listener);
  // True once after each tick.
  [[nodiscard]] static bool take_tick();
  // Moves the next tick. `delay` is below a second.
  static void tick_after(Nanoseconds delay);

 private:
  const std::function<void()> on_tick_;
};

}  // namespace rejoin::sim::real
