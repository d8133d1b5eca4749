// The calls that wait for several descriptors: poll(2), select(2) and epoll(7).
#include <poll.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/time.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <vector>

#include "sim/servers/linux/descriptors/epoll.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::polling_calls {

namespace {

Nanoseconds from_milliseconds(int timeout) {
  return timeout < 0 ? kNever : timeout * kMillisecond;
}

// Whether a call that has found nothing returns 0 now.
bool gives_up(const GuestThread& thread, Nanoseconds timeout) {
  return timeout == 0 || thread.has_timed_out;
}

// Unlike epoll_pwait, ppoll and pselect look for a signal that their mask lets through even with a
// timeout of zero. They do so by waiting for no time.
bool checks_signals(const GuestThread& thread) {
  return thread.blocked_meanwhile && !thread.has_timed_out;
}

// The part of the timeout that a finished call has not used.
Nanoseconds time_left(const Linux& os, const GuestThread& thread, Nanoseconds timeout) {
  if (thread.has_timed_out) return 0;
  return thread.deadline == kNever ? timeout : std::max<Nanoseconds>(thread.deadline - os.now(), 0);
}

// Linux ignores a fault here, because the timeout may be in read-only memory (fs/select.c).
Outcome with_time_left(const Linux& os, const GuestThread& thread, Outcome outcome,
                       Nanoseconds timeout, GuestAddress address) {
  if (outcome.kind == Outcome::Kind::result && timeout != 0 && timeout != kNever) {
    thread.memory().put(address, timespec_of(time_left(os, thread, timeout)));
  }
  return outcome;
}

// ---- poll ----------------------------------------------------------------------------------

Outcome poll_files(Linux& os, GuestThread& thread, GuestAddress address, unsigned count,
                   Nanoseconds timeout) {
  if (count > limit_of(*thread.process, RLIMIT_NOFILE).rlim_cur) return -EINVAL;
  std::vector<::pollfd> all(count);
  const std::size_t size = all.size() * sizeof(::pollfd);
  if (!thread.memory().read(address, all.data(), size)) return -EFAULT;
  Descriptors& table = *thread.process->files;
  long ready = 0;
  for (::pollfd& each : all) {
    each.revents = 0;
    if (each.fd < 0) continue;
    const Descriptor* const entry = table.entry(each.fd);
    if (entry == nullptr || (entry->file->flags() & O_PATH) != 0) {
      each.revents = POLLNVAL;
    } else {
      const std::uint32_t asked = static_cast<std::uint16_t>(each.events) | EPOLLERR | EPOLLHUP;
      each.revents = static_cast<short>(entry->file->readiness() & asked);
    }
    if (each.revents != 0) ++ready;
  }
  Outcome outcome = ready;
  if (ready == 0 && (checks_signals(thread) || !gives_up(thread, timeout))) {
    os.limit_wait(thread, timeout);
    for (const ::pollfd& each : all) {
      if (each.fd >= 0) table.entry(each.fd)->file->await(thread);
    }
    outcome = os.wait(thread);
    if (outcome.kind == Outcome::Kind::wait) return outcome;
  }
  return thread.memory().write(address, all.data(), size) ? outcome : Outcome(-EFAULT);
}

Outcome sys_poll(Linux& os, GuestThread& thread, GuestAddress files, unsigned count, int timeout) {
  return poll_files(os, thread, files, count, from_milliseconds(timeout));
}

Outcome sys_ppoll(Linux& os, GuestThread& thread, GuestAddress files, unsigned count,
                  Timeout timeout, GuestAddress mask, std::size_t mask_size) {
  if (const long error = os.wait_with_mask(thread, mask, mask_size)) return error;
  const Outcome outcome = poll_files(os, thread, files, count, timeout.value);
  return with_time_left(os, thread, outcome, timeout.value, thread.arg(2));
}

// ---- select --------------------------------------------------------------------------------

// For the sets of readable, writable and exceptional descriptors.
constexpr std::array<std::uint32_t, 3> kSetEvents = {kReadable | EPOLLRDBAND | EPOLLHUP | EPOLLERR,
                                                     kWritable | EPOLLWRBAND | EPOLLERR, EPOLLPRI};

// Linux looks only at numbers that its table has room for, which is a power of two. Programs rely
// on that when they pass their limit of open files with a smaller set.
std::size_t table_size(const Descriptors& table) {
  const int highest = table.all().empty() ? 0 : table.all().rbegin()->first;
  return std::max<std::size_t>(std::bit_ceil(static_cast<std::size_t>(highest) + 1), FD_SETSIZE);
}

// The three sets are the thread's arguments 1 to 3.
Outcome select_files(Linux& os, GuestThread& thread, int count, Nanoseconds timeout) {
  if (count < 0) return -EINVAL;
  Descriptors& table = *thread.process->files;
  const std::size_t bits = std::min(static_cast<std::size_t>(count), table_size(table));
  const std::size_t words = (bits + 63) / 64;
  std::vector<std::uint64_t> sets(kSetEvents.size() * words);
  std::vector<OpenFile*> files;
  long ready = 0;
  for (std::size_t set = 0; set < kSetEvents.size(); ++set) {
    if (thread.arg(set + 1) == 0) continue;
    std::uint64_t* const first = sets.data() + set * words;
    if (!thread.memory().read(thread.arg(set + 1), first, words * 8)) return -EFAULT;
    for (std::size_t word = 0; word < words; ++word) {
      for (std::uint64_t asked = std::exchange(first[word], 0); asked != 0; asked &= asked - 1) {
        const std::size_t number = word * 64 + static_cast<std::size_t>(std::countr_zero(asked));
        if (number >= bits) break;
        const Descriptor* const entry = table.entry(static_cast<int>(number));
        if (entry == nullptr && !thread.is_again) return -EBADF;
        // A descriptor that was closed during the wait counts as ready.
        if (entry != nullptr && (entry->file->readiness() & kSetEvents[set]) == 0) {
          files.push_back(entry->file.get());
          continue;
        }
        first[word] |= std::uint64_t{1} << number % 64;
        ++ready;
      }
    }
  }
  if (ready == 0 && (checks_signals(thread) || !gives_up(thread, timeout))) {
    os.limit_wait(thread, timeout);
    for (OpenFile* const each : files) each->await(thread);
    return os.wait(thread);
  }
  for (std::size_t set = 0; set < kSetEvents.size(); ++set) {
    const GuestAddress address = thread.arg(set + 1);
    if (address != 0 && !thread.memory().write(address, sets.data() + set * words, words * 8)) {
      return -EFAULT;
    }
  }
  return ready;
}

Outcome sys_select(Linux& os, GuestThread& thread, int count, GuestAddress /*readable*/,
                   GuestAddress /*writable*/, GuestAddress /*exceptional*/,
                   OptionalIn<::timeval> limit) {
  constexpr long kMicroseconds = 1'000'000;
  if (!limit) return select_files(os, thread, count, kNever);
  if (limit->tv_sec < 0 || limit->tv_usec < 0) return -EINVAL;
  const Nanoseconds timeout = nanoseconds_of(
      {.tv_sec = std::min(limit->tv_sec, kNever / 2) + limit->tv_usec / kMicroseconds,
       .tv_nsec = limit->tv_usec % kMicroseconds * 1'000});
  const Outcome outcome = select_files(os, thread, count, timeout);
  if (outcome.kind == Outcome::Kind::result && timeout != 0 && timeout != kNever) {
    const ::timespec left = timespec_of(time_left(os, thread, timeout));
    thread.memory().put(thread.arg(4), ::timeval{left.tv_sec, left.tv_nsec / 1'000});
  }
  return outcome;
}

struct MaskArgument {
  GuestAddress address = 0;
  std::size_t size = 0;
};

Outcome sys_pselect6(Linux& os, GuestThread& thread, int count, GuestAddress /*readable*/,
                     GuestAddress /*writable*/, GuestAddress /*exceptional*/, Timeout timeout,
                     OptionalIn<MaskArgument> mask) {
  if (mask) {
    if (const long error = os.wait_with_mask(thread, mask->address, mask->size)) return error;
  }
  return with_time_left(os, thread, select_files(os, thread, count, timeout.value), timeout.value,
                        thread.arg(4));
}

// ---- epoll ---------------------------------------------------------------------------------

Outcome sys_epoll_create1(Linux& os, GuestThread& thread, Flags<EPOLL_CLOEXEC> flags) {
  return os.add_descriptor(thread, std::make_shared<Epoll>(os), flags.has(EPOLL_CLOEXEC));
}

Outcome sys_epoll_create(Linux& os, GuestThread& thread, int size) {
  return size <= 0 ? Outcome(-EINVAL) : sys_epoll_create1(os, thread, {});
}

Outcome sys_epoll_ctl(Linux& /*os*/, GuestThread& thread, const Fd& instance, int operation,
                      const Fd& file, GuestAddress address) {
  ::epoll_event event{};
  if (operation != EPOLL_CTL_DEL && !thread.memory().read(address, &event, sizeof event)) {
    return -EFAULT;
  }
  if (!file->has_readiness()) return -EPERM;
  auto* const epoll = dynamic_cast<Epoll*>(&*instance);
  if (epoll == nullptr || instance.file == file.file) return -EINVAL;
  switch (operation) {
    case EPOLL_CTL_ADD:
      return epoll->add(file.number, *file, event);
    case EPOLL_CTL_MOD:
      return epoll->change(file.number, *file, event);
    case EPOLL_CTL_DEL:
      return epoll->remove(file.number, *file);
    default:
      return -EINVAL;
  }
}

Outcome sys_epoll_pwait2(Linux& os, GuestThread& thread, const FdOf<Epoll>& epoll,
                         GuestAddress events, int count, Timeout timeout, GuestAddress mask,
                         std::size_t mask_size) {
  constexpr int kEventsMax = INT32_MAX / sizeof(::epoll_event);
  if (count <= 0 || count > kEventsMax) return -EINVAL;
  if (const long error = os.wait_with_mask(thread, mask, mask_size)) return error;
  const long ready = epoll->deliver(thread, events, static_cast<std::size_t>(count));
  if (ready != 0 || gives_up(thread, timeout.value)) return ready;
  os.limit_wait(thread, timeout.value);
  epoll->await(thread);
  return os.wait(thread);
}

Outcome sys_epoll_pwait(Linux& os, GuestThread& thread, const FdOf<Epoll>& epoll,
                        GuestAddress events, int count, int timeout, GuestAddress mask,
                        std::size_t mask_size) {
  return sys_epoll_pwait2(os, thread, epoll, events, count, {from_milliseconds(timeout)}, mask,
                          mask_size);
}

Outcome sys_epoll_wait(Linux& os, GuestThread& thread, const FdOf<Epoll>& epoll,
                       GuestAddress events, int count, int timeout) {
  return sys_epoll_pwait(os, thread, epoll, events, count, timeout, 0, 0);
}

constexpr std::string_view kNeverImplemented = "Linux has never implemented it.";

constexpr Syscall kRows[] = {
    full<sys_poll>("poll"),
    full<sys_ppoll>("ppoll"),
    full<sys_select>("select"),
    full<sys_pselect6>("pselect6"),
    full<sys_epoll_create>("epoll_create"),
    full<sys_epoll_create1>("epoll_create1"),
    full<sys_epoll_ctl>("epoll_ctl"),
    full<sys_epoll_wait>("epoll_wait"),
    full<sys_epoll_pwait>("epoll_pwait"),
    full<sys_epoll_pwait2>("epoll_pwait2"),
    rejected("epoll_ctl_old", ENOSYS, kNeverImplemented),
    rejected("epoll_wait_old", ENOSYS, kNeverImplemented),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::polling_calls
