#include "sim/servers/linux/kernel/timers.hpp"

#include <algorithm>
#include <utility>

#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

// A periodic timer fires at most this often, and counts the rest as overruns. Otherwise a program
// could spend all of its time in the signal handler.
constexpr Nanoseconds kTimerPeriodMin = 20'000;

}  // namespace

std::optional<ClockId> find_clock(const Linux& os, const GuestThread& thread, int id) {
  using Kind = ClockId::Kind;
  switch (id) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_REALTIME_ALARM:
    case CLOCK_TAI:
      return ClockId{Kind::wall};
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_BOOTTIME:
    case CLOCK_BOOTTIME_ALARM:
      return ClockId{Kind::monotonic};
    case CLOCK_PROCESS_CPUTIME_ID:
      return ClockId{Kind::process_time, thread.process->id};
    case CLOCK_THREAD_CPUTIME_ID:
      return ClockId{Kind::thread_time, thread.id};
    default:
      break;
  }
  // The encoding is in include/linux/posix-timers.h. Type 3 is a descriptor of a clock device.
  if (id >= 0 || (id & 3) == 3) return std::nullopt;
  const int owner = ~(id >> 3);
  if ((id & 4) != 0) {
    const GuestThread* const other = owner == 0 ? &thread : os.find_thread(owner);
    if (other == nullptr || other->process != thread.process) return std::nullopt;
    return ClockId{Kind::thread_time, other->id};
  }
  const GuestProcess* const other =
      owner == 0 || owner == thread.id ? thread.process : os.find_process(owner);
  if (other == nullptr) return std::nullopt;
  return ClockId{Kind::process_time, other->id};
}

Nanoseconds time_on(const Linux& os, ClockId clock) {
  if (clock.kind == ClockId::Kind::monotonic) return kBootTime + os.now();
  if (clock.kind == ClockId::Kind::wall) return os.wall_now();
  if (clock.kind == ClockId::Kind::thread_time) {
    const GuestThread* const thread = os.find_thread(clock.owner);
    return thread == nullptr ? 0 : thread->used;
  }
  const GuestProcess* const process = os.find_process(clock.owner);
  return process == nullptr ? 0 : process->used();
}

Timer::Timer(Linux& os, ClockId clock, std::function<void()> action)
    : os_(os), clock_(clock), base_(clock), action_(std::move(action)) {
  if (clock.kind != ClockId::Kind::monotonic) os.timers_on(clock).push_back(this);
}

Timer::~Timer() {
  os_.cancel_alarm(alarm_);
  std::erase(os_.timers_on(clock_), this);
}

void Timer::set(Nanoseconds first, Nanoseconds interval, bool is_absolute) {
  base_ = clock_.kind == ClockId::Kind::wall && !is_absolute ? ClockId{} : clock_;
  interval_ = interval;
  due_ = is_absolute ? first : later_by(time_on(os_, base_), first);
  // The largest time still counts as armed.
  due_ = first == 0 ? kNever : std::min(due_, kNever - 1);
  arm(0);
}

Nanoseconds Timer::left() const {
  if (due_ == kNever) return 0;
  const Nanoseconds late = time_on(os_, base_) - due_;
  if (late < 0) return -late;
  return interval_ == 0 ? 0 : interval_ - late % interval_;
}

std::uint64_t Timer::collect() {
  if (!is_due()) {
    arm(0);
    return 0;
  }
  const Nanoseconds now = time_on(os_, base_);
  const Nanoseconds count = interval_ == 0 ? 1 : (now - due_) / interval_ + 1;
  due_ = interval_ == 0 ? kNever : later_by(now, left());
  arm(interval_ < kTimerPeriodMin ? kTimerPeriodMin : 0);
  return static_cast<std::uint64_t>(count);
}

void Timer::arm(Nanoseconds delay_min) {
  os_.cancel_alarm(alarm_);
  has_fired_ = false;
  if (due_ >= kNever - 1 || (base_.is_processor_time() && !is_due())) return;
  const Nanoseconds delay = std::max(due_ - time_on(os_, base_), delay_min);
  alarm_ = os_.set_alarm(later_by(os_.now(), delay), [this] {
    alarm_ = 0;
    has_fired_ = true;
    // The action may end the process, which destroys the timer.
    const std::function<void()> action = action_;
    action();
  });
}

void Timer::on_clock_change(bool is_step) {
  if (base_.kind == ClockId::Kind::monotonic) return;
  if (is_step && on_step) on_step();
  if (base_.is_processor_time() ? alarm_ == 0 && !has_fired_ : !has_fired_ || !is_due()) arm(0);
}

}  // namespace rejoin::sim::real
