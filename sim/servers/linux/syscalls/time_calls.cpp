// Clocks, sleeps, and the timers of setitimer(2), timer_create(2) and timerfd_create(2).
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/timex.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "sim/servers/linux/descriptors/anonymous_file.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::time_calls {

namespace {

::timeval to_timeval(Nanoseconds time) {
  return {.tv_sec = time / kSecond, .tv_usec = time % kSecond / 1000};
}

// ---- Clocks --------------------------------------------------------------------------------

Outcome sys_clock_gettime(Linux& os, GuestThread& thread, int id, Out<::timespec> out) {
  const std::optional<ClockId> clock = find_clock(os, thread, id);
  return clock ? out.put(timespec_of(time_on(os, *clock))) : -EINVAL;
}

Outcome sys_clock_getres(Linux& os, GuestThread& thread, int id, Out<::timespec> out) {
  return find_clock(os, thread, id) ? out.put_if_given(timespec_of(1)) : -EINVAL;
}

Outcome sys_gettimeofday(Linux& os, GuestThread& /*thread*/, Out<::timeval> time,
                         Out<struct timezone> zone) {
  if (const long error = time.put_if_given(to_timeval(os.wall_now()))) return error;
  return zone.put_if_given({});
}

Outcome sys_time(Linux& os, GuestThread& /*thread*/, Out<std::int64_t> out) {
  const std::int64_t now = os.wall_now() / kSecond;
  return out.put_if_given(now) != 0 ? -EFAULT : now;
}

Outcome sys_clock_settime(Linux& os, GuestThread& thread, int id, In<::timespec> time) {
  if (id < 0 && find_clock(os, thread, id)) return -EPERM;
  return id == CLOCK_REALTIME && is_valid(*time) ? -EPERM : -EINVAL;
}

// The machine believes that its clock is synchronized, whatever fault is injected.
long read_adjustment(Linux& os, const GuestThread& thread, Out<::timex> buffer) {
  unsigned modes = 0;
  if (!thread.memory().read(buffer.address, &modes, sizeof modes)) return -EFAULT;
  if (modes != 0 && modes != ADJ_OFFSET_SS_READ) return -EPERM;
  ::timex out{};
  out.modes = modes;
  out.maxerror = 1000;
  out.esterror = 100;
  out.status = STA_PLL;
  out.constant = 2;
  out.precision = 1;
  out.tolerance = 500L << 16U;
  out.time = to_timeval(os.wall_now());
  out.tick = kClockTick / 1000;
  return buffer.put(out);
}

Outcome sys_adjtimex(Linux& os, GuestThread& thread, Out<::timex> buffer) {
  return read_adjustment(os, thread, buffer);
}

Outcome sys_clock_adjtime(Linux& os, GuestThread& thread, int id, Out<::timex> buffer) {
  if (id == CLOCK_REALTIME) return read_adjustment(os, thread, buffer);
  return find_clock(os, thread, id) ? -EOPNOTSUPP : -EINVAL;
}

// The error for a clock that cannot have timers, or 0.
long check_timer_clock(int id) {
  if (id == CLOCK_REALTIME_ALARM || id == CLOCK_BOOTTIME_ALARM) return -EPERM;
  const bool is_read_only =
      id == CLOCK_MONOTONIC_RAW || id == CLOCK_REALTIME_COARSE || id == CLOCK_MONOTONIC_COARSE;
  return is_read_only ? -EOPNOTSUPP : 0;
}

// ---- Sleeps --------------------------------------------------------------------------------

// A thread that sleeps again and again, with no other call between, watches the memory of the
// others, as the monitor of Go's runtime does. A sleep may always take longer (nanosleep(2)), and
// these would be half of all calls.
Nanoseconds stretched(const GuestThread& thread, Nanoseconds length) {
  const bool watches = thread.last_call == thread.call.number && thread.process->threads.size() > 1;
  return watches ? std::max(length, kMillisecond) : length;
}

Outcome sys_nanosleep(Linux& os, GuestThread& thread, In<::timespec> time, Out<::timespec> left) {
  if (!is_valid(*time)) return -EINVAL;
  const Nanoseconds length = nanoseconds_of(*time);
  if (thread.has_timed_out || length == 0) return 0;
  os.limit_wait(thread, stretched(thread, length));
  const Outcome outcome = os.wait(thread);
  if (outcome.kind == Outcome::Kind::wait) return outcome;
  const Nanoseconds rest = std::clamp<Nanoseconds>(thread.deadline - os.now(), 0, length);
  return left.put_if_given(timespec_of(rest)) != 0 ? Outcome(-EFAULT) : outcome;
}

// Linux ignores all flags but TIMER_ABSTIME, here and in timer_settime.
Outcome sys_clock_nanosleep(Linux& os, GuestThread& thread, int id, int flags, In<::timespec> time,
                            Out<::timespec> left) {
  const std::optional<ClockId> clock = find_clock(os, thread, id);
  if (id == CLOCK_THREAD_CPUTIME_ID) return -EOPNOTSUPP;
  if (!clock || !is_valid(*time)) return -EINVAL;
  if (const long error = check_timer_clock(id)) return error;
  if (clock->is_processor_time())
    return clock->owner == thread.id && id < 0 ? -EINVAL : -EOPNOTSUPP;
  if ((flags & TIMER_ABSTIME) == 0) return sys_nanosleep(os, thread, time, left);
  if (thread.has_timed_out || nanoseconds_of(*time) <= time_on(os, *clock)) return 0;
  os.limit_wait_until(thread, *clock, nanoseconds_of(*time));
  return os.wait(thread);
}

Outcome sys_sched_yield(Linux& os, GuestThread& thread) {
  if (thread.is_again || thread.is_interrupted) return 0;
  const Outcome outcome = os.wait(thread);
  os.wake(thread);
  return outcome;
}

// ---- setitimer -----------------------------------------------------------------------------

Timer& interval_timer(Linux& os, GuestProcess& process, int which) {
  const int id = -1 - which;
  std::shared_ptr<Timer>& timer = process.timers[id].timer;
  if (timer) return *timer;
  const ClockId clock =
      which == ITIMER_REAL ? ClockId{} : ClockId{ClockId::Kind::process_time, process.id};
  const int signal = which == ITIMER_REAL ? SIGALRM : which == ITIMER_PROF ? SIGPROF : SIGVTALRM;
  timer = std::make_shared<Timer>(os, clock, [&os, &process, id, signal] {
    (void)process.timers[id].timer->collect();
    (void)os.send_signal(process, signal);
  });
  return *timer;
}

::itimerval itimerval_of(const Timer& timer) {
  // An armed timer must not read as zero.
  const Nanoseconds left = timer.left() == 0 ? 0 : std::max<Nanoseconds>(timer.left(), 1000);
  return {.it_interval = to_timeval(timer.interval()), .it_value = to_timeval(left)};
}

std::optional<Nanoseconds> from_timeval(const ::timeval& time) {
  if (time.tv_sec < 0 || time.tv_usec < 0 || time.tv_usec >= 1'000'000) return std::nullopt;
  return nanoseconds_of({.tv_sec = time.tv_sec, .tv_nsec = time.tv_usec * 1000});
}

Outcome sys_getitimer(Linux& os, GuestThread& thread, int which, Out<::itimerval> out) {
  if (which < ITIMER_REAL || which > ITIMER_PROF) return -EINVAL;
  return out.put(itimerval_of(interval_timer(os, *thread.process, which)));
}

Outcome sys_setitimer(Linux& os, GuestThread& thread, int which, OptionalIn<::itimerval> given,
                      Out<::itimerval> old) {
  const ::itimerval wanted = given.value_or(::itimerval{});
  const std::optional<Nanoseconds> first = from_timeval(wanted.it_value);
  const std::optional<Nanoseconds> interval = from_timeval(wanted.it_interval);
  if (which < ITIMER_REAL || which > ITIMER_PROF || !first || !interval) return -EINVAL;
  Timer& timer = interval_timer(os, *thread.process, which);
  const ::itimerval before = itimerval_of(timer);
  timer.set(*first, *first == 0 && which == ITIMER_REAL ? 0 : *interval, false);
  return old.put_if_given(before);
}

Outcome sys_alarm(Linux& os, GuestThread& thread, std::uint32_t seconds) {
  Timer& timer = interval_timer(os, *thread.process, ITIMER_REAL);
  const Nanoseconds left = timer.left();
  timer.set(seconds * kSecond, 0, false);
  return left == 0 ? 0 : std::max<Nanoseconds>(later_by(left, kSecond / 2) / kSecond, 1);
}

// ---- POSIX timers --------------------------------------------------------------------------

::itimerspec itimerspec_of(const Timer& timer) {
  return {.it_interval = timespec_of(timer.interval()), .it_value = timespec_of(timer.left())};
}

long set_timer(Timer& timer, const ::itimerspec& wanted, bool is_absolute, Out<::itimerspec> old) {
  if (!is_valid(wanted.it_value) || !is_valid(wanted.it_interval)) return -EINVAL;
  const ::itimerspec before = itimerspec_of(timer);
  timer.set(nanoseconds_of(wanted.it_value), nanoseconds_of(wanted.it_interval), is_absolute);
  return old.put_if_given(before);
}

// Expirations while the timer's signal is pending count as its overruns (timer_getoverrun(2)).
void expire(Linux& os, GuestProcess& process, int id, const ::sigevent& event) {
  const std::uint64_t count = process.timers[id].timer->collect();
  GuestThread* thread = nullptr;
  if (event.sigev_notify == SIGEV_THREAD_ID) {
    thread = os.find_thread(event._sigev_un._tid);
    if (thread == nullptr) return;
  }
  const auto capped = [](std::uint64_t overrun) {
    return static_cast<int>(std::min<std::uint64_t>(overrun, INT_MAX));
  };
  if (count == 0) return;
  if (::siginfo_t* const queued = (thread ? thread->pending : process.pending).of_timer(id)) {
    queued->si_overrun = capped(static_cast<std::uint64_t>(queued->si_overrun) + count);
    return;
  }
  ::siginfo_t info = signal_from(0, event.sigev_signo, SI_TIMER);
  info.si_timerid = id;
  info.si_overrun = capped(count - 1);
  info.si_value = event.sigev_value;
  (void)os.signals().send(process, thread, info);
}

bool is_valid_event(const Linux& os, const GuestProcess& process, const ::sigevent& event) {
  if (event.sigev_notify == SIGEV_NONE) return true;
  if (event.sigev_signo < 1 || event.sigev_signo > kLastSignal) return false;
  if (event.sigev_notify == SIGEV_SIGNAL || event.sigev_notify == SIGEV_THREAD) return true;
  const GuestThread* const thread = os.find_thread(event._sigev_un._tid);
  return event.sigev_notify == SIGEV_THREAD_ID && thread != nullptr && thread->process == &process;
}

Outcome sys_timer_create(Linux& os, GuestThread& thread, int clock_id, OptionalIn<::sigevent> given,
                         Out<int> out) {
  GuestProcess& process = *thread.process;
  const std::optional<ClockId> clock = find_clock(os, thread, clock_id);
  if (!clock) return -EINVAL;
  if (const long error = check_timer_clock(clock_id)) return error;
  if (process.timers.size() >= limit_of(process, RLIMIT_SIGPENDING).rlim_cur) return -EAGAIN;
  const int id = process.next_timer;
  ::sigevent event{};
  event.sigev_signo = SIGALRM;
  event.sigev_value.sival_int = id;
  event = given.value_or(event);
  if (!is_valid_event(os, process, event)) return -EINVAL;
  if (const long error = out.put(id)) return error;
  ++process.next_timer;
  process.timers[id].timer = std::make_shared<Timer>(os, *clock, [&os, &process, id, event] {
    if (event.sigev_notify != SIGEV_NONE) expire(os, process, id, event);
  });
  return 0;
}

// The id of a POSIX timer of the calling process.
struct TimerId {
  int id = 0;
  IntervalTimer* entry = nullptr;

  int decode(GuestThread& thread, std::size_t index) {
    id = thread.int_arg(index);
    const auto found = thread.process->timers.find(id);
    if (id < 0 || found == thread.process->timers.end()) return -EINVAL;
    entry = &found->second;
    return 0;
  }
};

Outcome sys_timer_settime(Linux& /*os*/, GuestThread& /*thread*/, TimerId timer, int flags,
                          OptionalIn<::itimerspec> wanted, Out<::itimerspec> old) {
  if (!wanted) return -EINVAL;
  timer.entry->overrun = 0;
  return set_timer(*timer.entry->timer, *wanted, (flags & TIMER_ABSTIME) != 0, old);
}

Outcome sys_timer_gettime(Linux& /*os*/, GuestThread& /*thread*/, TimerId timer,
                          Out<::itimerspec> out) {
  return out.put(itimerspec_of(*timer.entry->timer));
}

Outcome sys_timer_getoverrun(Linux& /*os*/, GuestThread& /*thread*/, TimerId timer) {
  return timer.entry->overrun;
}

Outcome sys_timer_delete(Linux& /*os*/, GuestThread& thread, TimerId timer) {
  thread.process->timers.erase(timer.id);
  return 0;
}

// ---- timerfd -------------------------------------------------------------------------------

class TimerFile final : public AnonymousFile {
 public:
  using SetFlags = Flags<TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET>;

  TimerFile(Linux& os, ClockId clock)
      : AnonymousFile(os, "[timerfd]"), timer_(os, clock, [this] { notify(EPOLLIN); }) {
    timer_.on_step = [this] {
      is_canceled_ = cancels_on_step_;
      if (is_canceled_) notify(EPOLLIN);
    };
  }

  [[nodiscard]] const Timer& timer() const { return timer_; }

  long set(const ::itimerspec& wanted, SetFlags flags, Out<::itimerspec> old) {
    if (const long error = set_timer(timer_, wanted, flags.has(TFD_TIMER_ABSTIME), old)) {
      return error;
    }
    cancels_on_step_ = flags.has(TFD_TIMER_ABSTIME) && flags.has(TFD_TIMER_CANCEL_ON_SET);
    // The timer is set nevertheless (timerfd_create(2), NOTES).
    const bool is_armed = nanoseconds_of(wanted.it_value) != 0;
    return std::exchange(is_canceled_, false) && cancels_on_step_ && is_armed ? -ECANCELED : 0;
  }

  [[nodiscard]] std::uint32_t readiness() override {
    return is_canceled_ || timer_.is_due() ? EPOLLIN : 0U;
  }

  Outcome read(GuestThread& thread, const Buffers& to, int flags) override {
    if (size_of(to) < sizeof(std::uint64_t)) return -EINVAL;
    if (readiness() == 0) return wait_for(thread, flags);
    const std::uint64_t count = timer_.collect();
    if (std::exchange(is_canceled_, false)) return -ECANCELED;
    const std::string_view data(reinterpret_cast<const char*>(&count), sizeof count);
    return copy_out(thread, to, data) ? std::ssize(data) : -EFAULT;
  }

 private:
  Timer timer_;
  bool cancels_on_step_ = false;
  bool is_canceled_ = false;
};

Outcome sys_timerfd_create(Linux& os, GuestThread& thread, int id,
                           Flags<TFD_NONBLOCK | TFD_CLOEXEC> flags) {
  if (id == CLOCK_REALTIME_ALARM || id == CLOCK_BOOTTIME_ALARM) return -EPERM;
  if (id != CLOCK_REALTIME && id != CLOCK_MONOTONIC && id != CLOCK_BOOTTIME) return -EINVAL;
  const ClockId clock{id == CLOCK_REALTIME ? ClockId::Kind::wall : ClockId::Kind::monotonic};
  auto file = std::make_shared<TimerFile>(os, clock);
  file->set_nonblocking(flags.has(TFD_NONBLOCK));
  return os.add_descriptor(thread, std::move(file), flags.has(TFD_CLOEXEC));
}

Outcome sys_timerfd_settime(Linux& /*os*/, GuestThread& /*thread*/, const FdOf<TimerFile>& file,
                            TimerFile::SetFlags flags, In<::itimerspec> wanted,
                            Out<::itimerspec> old) {
  return file->set(*wanted, flags, old);
}

Outcome sys_timerfd_gettime(Linux& /*os*/, GuestThread& /*thread*/, const FdOf<TimerFile>& file,
                            Out<::itimerspec> out) {
  return out.put(itimerspec_of(file->timer()));
}

constexpr std::string_view kReadOnly = "It only reads, and always reports a synchronized clock.";
constexpr Syscall kRows[] = {
    full<sys_clock_gettime>("clock_gettime",
                            "Processor time is the virtual time that a thread's calls have cost."),
    full<sys_clock_getres>("clock_getres", "Every clock has a resolution of 1 ns."),
    full<sys_gettimeofday>("gettimeofday"),
    full<sys_time>("time"),
    full<sys_clock_settime>("clock_settime", "The user may not set the clock."),
    rejected("settimeofday", EPERM, "The user may not set the clock."),
    full<sys_adjtimex>("adjtimex", kReadOnly),
    full<sys_clock_adjtime>("clock_adjtime", kReadOnly),
    full<sys_nanosleep>("nanosleep",
                        "In a process with threads, back-to-back sleeps take at least 1 ms."),
    partial<sys_clock_nanosleep>("clock_nanosleep",
                                 "A sleep on processor time fails with EOPNOTSUPP. In a process "
                                 "with threads, back-to-back sleeps take at least 1 ms."),
    full<sys_sched_yield>("sched_yield"),
    full<sys_getitimer>("getitimer"),
    full<sys_setitimer>("setitimer"),
    full<sys_alarm>("alarm"),
    full<sys_timer_create>("timer_create"),
    full<sys_timer_settime>("timer_settime"),
    full<sys_timer_gettime>("timer_gettime"),
    full<sys_timer_getoverrun>("timer_getoverrun"),
    full<sys_timer_delete>("timer_delete"),
    full<sys_timerfd_create>("timerfd_create"),
    full<sys_timerfd_settime>("timerfd_settime"),
    full<sys_timerfd_gettime>("timerfd_gettime"),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::time_calls
