#include "sim/servers/linux/kernel/polling.hpp"

#include <linux/futex.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <utility>

#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

namespace polling {
namespace {

constexpr Nanoseconds kPollCost = 1'000;
constexpr Nanoseconds kNapsAfter = 64 * kPollCost;
constexpr Nanoseconds kNapShare = 16;
constexpr Nanoseconds kNapMax = kMillisecond;
// Longer sleeps advance the clock fast enough by themselves.
constexpr Nanoseconds kBriefSleep = 100'000;
// If the call at which a thread naps has not recurred in so many polls, it is in another loop.
constexpr int kIterationPollsMax = 64;

// A shorter streak of computing costs no time.
constexpr std::int64_t kFreeLength = 500;
constexpr std::int64_t kPollWeight = 8;

CallEffect poll_if(bool is_fruitless, CallEffect otherwise = CallEffect::work) {
  return is_fruitless ? CallEffect::poll : otherwise;
}

}  // namespace
}  // namespace polling

CallEffect effect_of_call(const GuestThread& thread, long result, Nanoseconds waited) {
  using polling::poll_if;
  if (waited >= polling::kBriefSleep) return CallEffect::work;
  switch (thread.call.number) {
    case SYS_sched_yield:
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time:
    case SYS_times:
    case SYS_getrusage:
    case SYS_getitimer:
    case SYS_timer_gettime:
    case SYS_timerfd_gettime:
    case SYS_rt_sigpending:
    case SYS_getppid:
      return CallEffect::poll;
    case SYS_select:
    case SYS_pselect6:
    case SYS_poll:
    case SYS_ppoll:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
      // A socket is nearly always writable. The next call shows whether that was of any use.
      return poll_if(result == 0, CallEffect::none);
    case SYS_read:
    case SYS_readv:
    case SYS_wait4:
    case SYS_io_getevents:
    case SYS_io_pgetevents:
      return poll_if(result == 0 || result == -EAGAIN);
    case SYS_waitid:
      return poll_if(result == 0 && (thread.int_arg(3) & WNOHANG) != 0 &&
                     thread.memory().get<::siginfo_t>(thread.arg(2)).si_pid == 0);
    case SYS_kill:
      return poll_if(result == 0 && thread.int_arg(1) == 0);
    case SYS_ioctl:
      return poll_if(thread.int_arg(1) == FIONREAD);
    case SYS_futex:
      if ((thread.int_arg(1) & FUTEX_CMD_MASK) == FUTEX_WAKE && result == 0)
        return CallEffect::none;
      return poll_if(result == -ETIMEDOUT);
    case SYS_getpid:
    case SYS_gettid:
    case SYS_getcpu:
    case SYS_sched_getaffinity:
    case SYS_rt_sigprocmask:
      return CallEffect::none;
    default:
      return poll_if(result == -EAGAIN || result == -ENOMSG);
  }
}

Nanoseconds PollingStreak::count(std::uint64_t site) {
  polled_ += polling::kPollCost;
  if (polled_ <= polling::kNapsAfter) {
    nap_site_ = site;
    return 0;
  }
  if (site != nap_site_ && ++polls_since_nap_ < polling::kIterationPollsMax) return 0;
  nap_site_ = site;
  polls_since_nap_ = 0;
  if (naps_to_skip_ > 0) {
    --naps_to_skip_;
    return 0;
  }
  const Nanoseconds nap = std::min(polled_ / polling::kNapShare, polling::kNapMax);
  polled_ = std::min(polled_ + nap, polling::kNapShare * polling::kNapMax);
  return nap;
}

// The result of the call before the nap is stale, so the thread gets a whole iteration to look
// again. It does not start over: it would never speed up beside a thread that wakes up often.
void PollingStreak::on_news() {
  polled_ = std::max(polled_ / 2, polling::kNapsAfter);
  naps_to_skip_ = 1;
}

std::int64_t PollingStreak::free_polls() const {
  return (polling::kNapsAfter - polled_) / polling::kPollCost;
}

std::int64_t ComputingStreak::free_calls() const {
  return (polling::kFreeLength - length_) / polling::kPollWeight;
}

bool ComputingStreak::is_long() const {
  return length_ > polling::kFreeLength;
}

bool ComputingStreak::take_preemption() {
  constexpr int kPollsPerPreemption = 31;  // odd, to follow both polls of a collection in turn
  return polls_ >= kPollsPerPreemption && std::exchange(polls_, 0) != 0;
}

Nanoseconds ComputingStreak::count(long call, CallEffect effect, Nanoseconds idle) {
  using polling::kFreeLength;
  constexpr std::int64_t kLengthMax = 1'000;
  constexpr std::int64_t kOtherCallWeight = 16;
  constexpr Nanoseconds kHandoverCostMax = 20'000;
  constexpr Nanoseconds kPollCostMax = 2 * kMillisecond;
  const auto lengthen = [&](std::int64_t weight, Nanoseconds cost_max) {
    length_ = std::min(length_ + weight, std::int64_t{kLengthMax});
    return cost_max * std::max<std::int64_t>(length_ - kFreeLength, 0) / (kLengthMax - kFreeLength);
  };
  // Each millisecond of rest halves the streak.
  length_ >>= std::clamp<Nanoseconds>((idle - std::exchange(idle_, idle)) / kMillisecond, 0, 16);
  // Go polls the network twice in each collection, and allocates at least 4 MB between two.
  if (call == SYS_epoll_pwait && effect == CallEffect::poll && (polls_left_ > 0 || is_long())) {
    polls_left_ = std::max(polls_left_ - 1, 0);
    polls_ = is_long() ? polls_ + 1 : 0;
    return lengthen(polling::kPollWeight, kPollCostMax);
  }
  if (effect != CallEffect::work) return 0;
  switch (call) {
    case SYS_futex:
    case SYS_tgkill:
      polls_left_ = polling::kIterationPollsMax / 2;
      return lengthen(1, kHandoverCostMax);
    case SYS_sched_yield:
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
    case SYS_rt_sigreturn:
    case SYS_madvise:
      return 0;
    default:
      length_ = std::max<std::int64_t>(length_ - kOtherCallWeight, 0);
      return 0;
  }
}

}  // namespace rejoin::sim::real
