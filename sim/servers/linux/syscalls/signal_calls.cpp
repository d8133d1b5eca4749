// Sending signals, waiting for them, and signalfd(2).
#include <sys/signalfd.h>

#include <algorithm>
#include <vector>

#include "model/text/strings.hpp"
#include "sim/servers/linux/descriptors/anonymous_file.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/kernel/process_file.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::signal_calls {

namespace {

// Returns 0 or a negative errno.
long read_set(const GuestThread& thread, GuestAddress address, std::size_t size, SignalSet& out) {
  if (size != sizeof out) return -EINVAL;
  if (!thread.memory().read(address, &out, sizeof out)) return -EFAULT;
  out &= ~kUnblockable;
  return 0;
}

Outcome sys_rt_sigaction(Linux& /*os*/, GuestThread& thread, int signal,
                         OptionalIn<SignalAction> action, GuestAddress /*old*/, std::size_t size) {
  if (size != sizeof(SignalSet) || signal < 1 || signal > kLastSignal) return -EINVAL;
  if (!action) return Outcome::native();
  if ((signal_bit(signal) & kUnblockable) != 0) return -EINVAL;
  thread.changed_signal = signal;
  thread.changed_action = *action;
  return Outcome::native();
}

// ---- Sending -------------------------------------------------------------------------------

// A thread's id stands for its process, too.
GuestProcess* target_process(const Linux& os, int id) {
  const GuestThread* const thread = os.find_thread(id);
  return thread != nullptr ? thread->process : os.find_process(id);
}

long send_to_process(Linux& os, GuestProcess* process, const ::siginfo_t& info) {
  return process == nullptr ? -ESRCH : os.signals().send(*process, nullptr, info);
}

Outcome sys_kill(Linux& os, GuestThread& thread, int id, int signal) {
  GuestProcess& own = *thread.process;
  const ::siginfo_t info = signal_from(own.id, signal);
  if (id > 0) return send_to_process(os, target_process(os, id), info);
  const long group = id == 0 ? own.group : -static_cast<long>(id);
  std::vector<GuestProcess*> targets;
  for (const auto& [other, process] : os.processes()) {
    if (other != kInitProcess && other != own.id && (id == -1 || process->group == group)) {
      targets.push_back(process.get());
    }
  }
  if (id != -1 && own.group == group) targets.push_back(&own);
  long result = -ESRCH;
  for (GuestProcess* const each : targets) result = send_to_process(os, each, info);
  return result;
}

// A `process` of 0 matches any.
long send_to_thread(Linux& os, int process, int id, const ::siginfo_t& info) {
  if (id <= 0) return -EINVAL;
  if (GuestThread* const thread = os.find_thread(id)) {
    if (process != 0 && thread->process->id != process) return -ESRCH;
    return os.signals().send(*thread->process, thread, info);
  }
  // A zombie or init.
  return process != 0 && process != id ? -ESRCH : send_to_process(os, os.find_process(id), info);
}

Outcome sys_tkill(Linux& os, GuestThread& thread, int id, int signal) {
  return send_to_thread(os, 0, id, signal_from(thread.process->id, signal, SI_TKILL));
}

Outcome sys_tgkill(Linux& os, GuestThread& thread, int process, int id, int signal) {
  if (process <= 0) return -EINVAL;
  return send_to_thread(os, process, id, signal_from(thread.process->id, signal, SI_TKILL));
}

// Only to itself may a thread pretend to be the kernel or kill(2) (rt_sigqueueinfo(2)).
bool is_forged(const GuestThread& sender, int target, const ::siginfo_t& info) {
  return (info.si_code >= 0 || info.si_code == SI_TKILL) && target != sender.id;
}

Outcome sys_rt_sigqueueinfo(Linux& os, GuestThread& thread, int id, int signal,
                            In<::siginfo_t> info) {
  if (is_forged(thread, id, *info)) return -EPERM;
  info.value.si_signo = signal;
  return send_to_process(os, target_process(os, id), *info);
}

Outcome sys_rt_tgsigqueueinfo(Linux& os, GuestThread& thread, int process, int id, int signal,
                              In<::siginfo_t> info) {
  if (process <= 0 || id <= 0) return -EINVAL;
  if (is_forged(thread, id, *info)) return -EPERM;
  info.value.si_signo = signal;
  return send_to_thread(os, process, id, *info);
}

// The process of a pidfd or of a directory /proc/PID. 0 for any other file.
int process_id_of(const OpenFile& file) {
  if (const auto* const pidfd = dynamic_cast<const ProcessFile*>(&file)) return pidfd->id();
  constexpr std::string_view kProc = "/proc/";
  const std::string path = file.dentry ? file.dentry->path() : std::string();
  if (!path.starts_with(kProc)) return 0;
  return parse_number<int>(path.substr(kProc.size())).value_or(0);
}

Outcome sys_pidfd_send_signal(Linux& os, GuestThread& thread, const Fd& file, int signal,
                              OptionalIn<::siginfo_t> info, Flags<0> /*flags*/) {
  const int id = process_id_of(*file);
  if (id == 0) return -EBADF;
  if (info && info->si_signo != signal) return -EINVAL;
  if (info && is_forged(thread, id, *info)) return -EPERM;
  return send_to_process(os, target_process(os, id),
                         info.value_or(signal_from(thread.process->id, signal)));
}

// ---- Waiting -------------------------------------------------------------------------------

Outcome sys_pause(Linux& os, GuestThread& thread) {
  return os.wait(thread);
}

Outcome sys_rt_sigsuspend(Linux& os, GuestThread& thread, GuestAddress mask, std::size_t size) {
  if (mask == 0) return -EFAULT;
  if (const long error = os.wait_with_mask(thread, mask, size)) return error;
  return os.wait(thread);
}

Outcome sys_rt_sigpending(Linux& os, GuestThread& thread, GuestAddress out, std::size_t size) {
  SignalSet pending = thread.pending_signals();
  if (size > sizeof pending) return -EINVAL;
  if (pending != 0) pending &= os.signals().blocked(thread);
  return thread.memory().write(out, &pending, size) ? 0 : -EFAULT;
}

Outcome sys_rt_sigtimedwait(Linux& os, GuestThread& thread, GuestAddress set, Out<::siginfo_t> out,
                            Timeout timeout, std::size_t size) {
  if (const long error = read_set(thread, set, size, thread.awaited_signals)) return error;
  if (const auto info = os.signals().take(thread, thread.awaited_signals)) {
    return out.put_if_given(*info) != 0 ? -EFAULT : info->si_signo;
  }
  if (thread.has_timed_out || timeout.value == 0) return -EAGAIN;
  os.limit_wait(thread, timeout.value);
  return os.wait(thread);
}

// ---- signalfd ------------------------------------------------------------------------------

::signalfd_siginfo record_of(const ::siginfo_t& info) {
  ::signalfd_siginfo out{};
  out.ssi_signo = static_cast<std::uint32_t>(info.si_signo);
  out.ssi_errno = info.si_errno;
  out.ssi_code = info.si_code;
  if (info.si_code == SI_TIMER) {
    out.ssi_tid = static_cast<std::uint32_t>(info.si_timerid);
    out.ssi_overrun = static_cast<std::uint32_t>(info.si_overrun);
  } else if (info.si_code > 0 && info.si_code != SI_KERNEL && info.si_signo != SIGCHLD) {
    out.ssi_band = static_cast<std::uint32_t>(info.si_band);
    out.ssi_fd = info.si_fd;
  } else {
    out.ssi_pid = static_cast<std::uint32_t>(info.si_pid);
    out.ssi_uid = info.si_uid;
  }
  if (info.si_code < 0) {
    out.ssi_int = info.si_int;
    out.ssi_ptr = reinterpret_cast<std::uint64_t>(info.si_ptr);
  } else if (info.si_signo == SIGCHLD) {
    out.ssi_status = info.si_status;
    out.ssi_utime = static_cast<std::uint64_t>(info.si_utime);
  }
  return out;
}

class SignalFile final : public AnonymousFile {
 public:
  SignalFile(Linux& os, SignalSet signals) : AnonymousFile(os, "[signalfd]"), signals_(signals) {
    os.signals().files().push_back(this);
  }
  SignalFile(const SignalFile&) = delete;
  SignalFile& operator=(const SignalFile&) = delete;
  ~SignalFile() override { std::erase(os_.signals().files(), this); }

  void set_signals(SignalSet signals) {
    signals_ = signals;
    if (readiness() != 0) notify(EPOLLIN);
  }

  [[nodiscard]] std::uint32_t readiness() override {
    return (os_.signals().observed() & signals_) != 0 ? EPOLLIN : 0U;
  }

  Outcome read(GuestThread& thread, const Buffers& to, int flags) override {
    const std::size_t room = size_of(to);
    if (room < sizeof(::signalfd_siginfo)) return -EINVAL;
    std::string data;
    while (room - data.size() >= sizeof(::signalfd_siginfo)) {
      const auto info = os_.signals().take(thread, signals_);
      if (!info) break;
      const ::signalfd_siginfo record = record_of(*info);
      data.append(reinterpret_cast<const char*>(&record), sizeof record);
    }
    if (data.empty()) return wait_for(thread, flags);
    return copy_out(thread, to, data) ? std::ssize(data) : -EFAULT;
  }

 private:
  SignalSet signals_;
};

Outcome sys_signalfd4(Linux& os, GuestThread& thread, int number, GuestAddress set,
                      std::size_t size, Flags<SFD_NONBLOCK | SFD_CLOEXEC> flags) {
  SignalSet signals = 0;
  if (const long error = read_set(thread, set, size, signals)) return error;
  if (number != -1) {
    FdOf<SignalFile> existing;
    if (const int error = existing.decode(thread, 0)) return error;
    existing->set_signals(signals);
    return number;
  }
  auto file = std::make_shared<SignalFile>(os, signals);
  file->set_nonblocking(flags.has(SFD_NONBLOCK));
  return os.add_descriptor(thread, std::move(file), flags.has(SFD_CLOEXEC));
}

Outcome sys_signalfd(Linux& os, GuestThread& thread, int number, GuestAddress set,
                     std::size_t size) {
  return sys_signalfd4(os, thread, number, set, size, {});
}

constexpr Syscall kRows[] = {
    full<sys_rt_sigaction>("rt_sigaction"),
    on_host("rt_sigprocmask"),
    on_host("rt_sigreturn"),
    on_host("sigaltstack"),
    on_host("restart_syscall"),
    full<sys_kill>("kill", "No signal dumps core. A stop interrupts no waiting call."),
    full<sys_tkill>("tkill"),
    full<sys_tgkill>("tgkill"),
    full<sys_rt_sigqueueinfo>("rt_sigqueueinfo"),
    full<sys_rt_tgsigqueueinfo>("rt_tgsigqueueinfo"),
    full<sys_pidfd_send_signal>("pidfd_send_signal"),
    full<sys_pause>("pause"),
    full<sys_rt_sigsuspend>("rt_sigsuspend"),
    full<sys_rt_sigpending>("rt_sigpending"),
    full<sys_rt_sigtimedwait>("rt_sigtimedwait"),
    full<sys_signalfd>("signalfd"),
    full<sys_signalfd4>("signalfd4"),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::signal_calls
