// What supervised programs read the time from: one page that they share with us, beside the code of
// vdso.c. vdso.h is its copy of this layout.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "sim/servers/linux/shortcuts/page.h"

namespace rejoin::sim::real {

using Nanoseconds = std::int64_t;
inline constexpr Nanoseconds kMillisecond = 1'000'000;
inline constexpr Nanoseconds kSecond = 1'000'000'000;
inline constexpr std::uint64_t kPageSize = 4096;

struct ClockPage {
  Nanoseconds now = 0;          // since the run began, by this machine's monotonic clock
  Nanoseconds wall_offset = 0;  // wall time is `now` and this
  std::uint32_t reads = 0;      // since the thread was last told to go on
  std::uint32_t reads_max = 0;  // then the next read is a system call: others get a turn
  Nanoseconds read_cost = 0;    // by which a read moves `now`, without noise
  std::uint64_t noise = 0;      // these two are the state of clock_noise.h
  std::uint32_t noise_phase = 0;
  alignas(64) shortcut_page shortcuts{};
};
static_assert(offsetof(ClockPage, shortcuts) == 64 && sizeof(ClockPage) <= kPageSize);  // vdso.lds

// The page of one machine. Without memory for it `file` is below 0, and the page is nobody else's.
class GuestClock {
 public:
  // Without a seed, each read takes the same time.
  explicit GuestClock(std::optional<std::uint64_t> noise_seed);
  GuestClock(const GuestClock&) = delete;
  GuestClock& operator=(const GuestClock&) = delete;
  ~GuestClock();
  [[nodiscard]] ClockPage& page() { return *page_; }
  [[nodiscard]] const ClockPage& page() const { return *page_; }
  [[nodiscard]] int file() const { return file_; }  // code, and then the page
  // The time that a system call takes in addition if it reads a clock. 0 without noise.
  [[nodiscard]] Nanoseconds draw_noise();
  // RDTSC. It advances the clock.
  [[nodiscard]] std::uint64_t read_counter();

 private:
  const bool is_noisy_;
  int file_ = -1;
  ClockPage own_{};
  ClockPage* page_ = &own_;
};

// Programs take a monotonic clock near 0 for a machine that has just been switched on.
inline constexpr Nanoseconds kBootTime = 1'000'000'000'000;

}  // namespace rejoin::sim::real
