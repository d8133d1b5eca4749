// The clocks that a program can name, and timers on them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class Linux;

struct ClockId {
  enum class Kind : std::uint8_t { monotonic, wall, process_time, thread_time };
  Kind kind = Kind::monotonic;
  int owner = 0;  // the process or thread whose processor time it counts

  [[nodiscard]] bool is_processor_time() const { return owner != 0; }
};

// Decodes a clockid_t as `thread` means it. Empty if there is no such clock.
[[nodiscard]] std::optional<ClockId> find_clock(const Linux& os, const GuestThread& thread, int id);
// The clock of a thread or process that is gone reads 0.
[[nodiscard]] Nanoseconds time_on(const Linux& os, ClockId clock);

// Calls its action when it expires, and then rests until `collect` is called. A short interval
// therefore costs nothing while the program does not look.
class Timer {
 public:
  Timer(Linux& os, ClockId clock, std::function<void()> action);
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;
  ~Timer();

  // A `first` of 0 disarms it.
  void set(Nanoseconds first, Nanoseconds interval, bool is_absolute);
  // The time until the next expiration, or 0 if there is none.
  [[nodiscard]] Nanoseconds left() const;
  [[nodiscard]] Nanoseconds interval() const { return interval_; }
  [[nodiscard]] bool is_due() const { return due_ <= time_on(os_, base_); }
  // Returns the number of expirations since the last call, and arms the next one.
  std::uint64_t collect();

  // For the kernel: the wall clock was stepped, or processor time was used.
  void on_clock_change(bool is_step);
  // Called for each step of the wall clock, while the timer is set to an absolute wall time.
  std::function<void()> on_step{};

 private:
  void arm(Nanoseconds delay_min);

  Linux& os_;
  const ClockId clock_;
  ClockId base_;  // of `due_`. Steps of the wall clock do not affect a relative time.
  std::function<void()> action_;
  Nanoseconds due_ = kNever;
  Nanoseconds interval_ = 0;
  std::uint64_t alarm_ = 0;
  bool has_fired_ = false;
};

}  // namespace rejoin::sim::real
