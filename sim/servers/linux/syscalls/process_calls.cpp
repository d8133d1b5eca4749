// Creating processes and waiting for them, process groups and sessions, and pidfds.
#include <linux/sched.h>
#include <sys/syscall.h>
#include <sys/times.h>
#include <sys/wait.h>

#include <climits>

#include "model/algo.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/kernel/process_file.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::process_calls {

namespace {

// ---- Ids -----------------------------------------------------------------------------------

// 0 is the caller. A thread's id stands for its process.
GuestProcess* process_of(const Linux& os, const GuestThread& caller, int id) {
  const GuestThread* const thread = id == 0 ? &caller : os.find_thread(id);
  return thread != nullptr ? thread->process : os.find_process(id);
}

// Any member of the group, or null.
const GuestProcess* member_of(const Linux& os, int group) {
  for (const auto& [id, process] : os.processes()) {
    if (process->group == group) return process.get();
  }
  return nullptr;
}

Outcome sys_getpid(Linux& /*os*/, GuestThread& thread) {
  return thread.process->id;
}

Outcome sys_gettid(Linux& /*os*/, GuestThread& thread) {
  return thread.id;
}

Outcome sys_getppid(Linux& /*os*/, GuestThread& thread) {
  return thread.process->parent_id;
}

Outcome sys_getpgrp(Linux& /*os*/, GuestThread& thread) {
  return thread.process->group;
}

Outcome sys_getpgid(Linux& os, GuestThread& thread, int id) {
  const GuestProcess* const process = process_of(os, thread, id);
  return process == nullptr ? -ESRCH : process->group;
}

Outcome sys_getsid(Linux& os, GuestThread& thread, int id) {
  const GuestProcess* const process = process_of(os, thread, id);
  return process == nullptr ? -ESRCH : process->session;
}

Outcome sys_setpgid(Linux& os, GuestThread& thread, int id, int group) {
  if (group < 0) return -EINVAL;
  const GuestProcess& own = *thread.process;
  GuestProcess* const process = process_of(os, thread, id);
  if (process == nullptr) return -ESRCH;
  if (id != 0 && id != process->id) return -EINVAL;
  if (process != &own) {
    if (process->parent != &own) return -ESRCH;
    if (process->session != own.session) return -EPERM;
    if (process->has_executed) return -EACCES;
  }
  if (process->session == process->id) return -EPERM;
  if (group != 0 && group != process->id) {
    const GuestProcess* const member = member_of(os, group);
    if (member == nullptr || member->session != own.session) return -EPERM;
  }
  process->group = group == 0 ? process->id : group;
  return 0;
}

Outcome sys_setsid(Linux& os, GuestThread& thread) {
  GuestProcess& process = *thread.process;
  if (member_of(os, process.id) != nullptr) return -EPERM;
  process.session = process.group = process.id;
  return process.id;
}

Outcome sys_set_tid_address(Linux& /*os*/, GuestThread& thread, GuestAddress address) {
  thread.clear_at_end = address;
  return thread.id;
}

// ---- Beginning and ending ------------------------------------------------------------------

// Also fork and vfork. The host checks the remaining combinations of flags, and Linux::adopt goes
// on when it has made the thread.
Outcome sys_clone(Linux& os, GuestThread& thread) {
  const std::uint64_t flags = clone_flags(thread.call);
  const auto has = [flags](std::uint64_t flag) { return (flags & flag) != 0; };
  if (has(CLONE_UNTRACED | CLONE_PTRACE)) return -EINVAL;
  if (has(CLONE_PIDFD) && has(CLONE_THREAD | CLONE_PARENT_SETTID | CLONE_DETACHED)) return -EINVAL;
  if ((has(CLONE_THREAD) && !has(CLONE_SIGHAND)) || (has(CLONE_SIGHAND) && !has(CLONE_VM))) {
    return -EINVAL;
  }
  if (has(CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER |
          CLONE_NEWPID | CLONE_NEWNET)) {
    return -EPERM;
  }
  if (has(CLONE_THREAD) && (!has(CLONE_FS) || !has(CLONE_FILES))) {
    return unsupported(os, thread, "CLONE_THREAD but not CLONE_FS and CLONE_FILES");
  }
  if (!has(CLONE_THREAD) && has(CLONE_FS)) {
    return unsupported(os, thread, "CLONE_FS for a new process");
  }
  const GuestProcess& process = *thread.process;
  if (static_cast<::rlim_t>(os.thread_count()) >= limit_of(process, RLIMIT_NPROC).rlim_cur) {
    return -EAGAIN;
  }
  if (has(CLONE_THREAD)) return Outcome::native();
  if (has(CLONE_PIDFD)) {
    const auto number = static_cast<::rlim_t>(process.files->free_number());
    if (number >= limit_of(process, RLIMIT_NOFILE).rlim_cur) return -EMFILE;
    if (!thread.memory().put(thread.arg(2), -1)) return -EFAULT;
  }
  std::array<std::uint64_t, 6> args{};
  if (thread.call.number == SYS_clone) args = thread.call.args;
  args[0] = (flags & ~std::uint64_t{CLONE_PIDFD | CSIGNAL}) | CLONE_PARENT | SIGCHLD;
  process.guest->replace_clone(thread.real, args);
  return Outcome::native();
}

Outcome sys_exit_group(Linux& os, GuestThread& thread, std::uint8_t code) {
  os.end_process(*thread.process, W_EXITCODE(code, 0));
  return 0;
}

Outcome sys_exit(Linux& os, GuestThread& thread, std::uint8_t code) {
  for (const GuestThread* const each : thread.process->threads) {
    if (each != &thread && each->state != GuestThread::State::leader) return os.exit_thread(thread);
  }
  return sys_exit_group(os, thread, code);
}

// ---- Resource usage ------------------------------------------------------------------------

::rusage usage_of(Nanoseconds used) {
  constexpr long kResidentKibibytes = 20'000;
  ::rusage out{};
  out.ru_utime = {.tv_sec = used / kSecond, .tv_usec = used % kSecond / 1000};
  out.ru_maxrss = used == 0 ? 0 : kResidentKibibytes;
  return out;
}

Outcome sys_getrusage(Linux& /*os*/, GuestThread& thread, int who, Out<::rusage> out) {
  if (who == RUSAGE_SELF) return out.put(usage_of(thread.process->used()));
  if (who == RUSAGE_CHILDREN) return out.put(usage_of(thread.process->children_time));
  return who == RUSAGE_THREAD ? out.put(usage_of(thread.used)) : -EINVAL;
}

Outcome sys_times(Linux& os, GuestThread& thread, Out<::tms> out) {
  ::tms used{};
  used.tms_utime = thread.process->used() / kClockTick;
  used.tms_cutime = thread.process->children_time / kClockTick;
  return out.put_if_given(used) != 0 ? -EFAULT : (kBootTime + os.now()) / kClockTick;
}

// ---- Waiting for children ------------------------------------------------------------------

constexpr std::uint32_t kWaitOptions =
    WNOHANG | WUNTRACED | WCONTINUED | __WNOTHREAD | __WCLONE | __WALL;

struct WaitRequest {
  ::idtype_t kind = P_ALL;
  int id = 0;
  std::uint32_t options = 0;

  [[nodiscard]] bool has(std::uint32_t option) const { return (options & option) != 0; }
  [[nodiscard]] bool selects(const GuestThread& waiter, const GuestProcess& child) const {
    if (has(__WNOTHREAD) && child.parent_thread != waiter.id) return false;
    if (!has(__WALL) && has(__WCLONE) == (child.exit_signal == SIGCHLD)) return false;
    return kind == P_ALL || id == (kind == P_PID ? child.id : child.group);
  }
  [[nodiscard]] std::optional<int> event_of(const GuestProcess& child) const {
    if (child.status) return has(WEXITED) ? child.status : std::nullopt;
    return has(child.is_stopped ? WSTOPPED : WCONTINUED) ? child.change : std::nullopt;
  }
};

struct ChildEvent {
  ::siginfo_t info{};  // all zero if there is none
  int status = 0;
};

// The result is 0 if there is an event, or if there is none and the call must not wait.
Outcome await_child(Linux& os, GuestThread& thread, const WaitRequest& request, Out<::rusage> usage,
                    ChildEvent& out) {
  GuestProcess& own = *thread.process;
  bool has_candidate = false;
  for (GuestProcess* const child : own.children) {
    if (!request.selects(thread, *child)) continue;
    has_candidate = has_candidate || !child->status;
    const std::optional<int> status = request.event_of(*child);
    if (!status) continue;
    out = {.info = child_signal(*child, *status), .status = *status};
    out.info.si_utime = 0;
    const Nanoseconds used = child->used() + child->children_time;
    if (!request.has(WNOWAIT)) child->change.reset();
    if (!request.has(WNOWAIT) && child->status) {
      own.children_time += used;
      os.reap(*child);
    }
    return usage.put_if_given(usage_of(used));
  }
  if (!has_candidate) return -ECHILD;
  if (request.has(WNOHANG)) return 0;
  algo::erase_if(own.awaited_by, [](const Waiter& each) { return !each.is_current(); });
  own.awaited_by.push_back(os.waiter(thread));
  return os.wait(thread);
}

Outcome sys_wait4(Linux& os, GuestThread& thread, int id, Out<int> status,
                  Flags<kWaitOptions> options, Out<::rusage> usage) {
  if (id == INT_MIN) return -ESRCH;
  const WaitRequest request{.kind = id == -1 ? P_ALL : (id > 0 ? P_PID : P_PGID),
                            .id = id == 0 ? thread.process->group : std::abs(id),
                            .options = static_cast<std::uint32_t>(options.value) | WEXITED};
  ChildEvent event;
  const Outcome outcome = await_child(os, thread, request, usage, event);
  if (event.info.si_pid == 0 || outcome.value != 0) return outcome;
  return status.put_if_given(event.status) != 0 ? -EFAULT : event.info.si_pid;
}

Outcome sys_waitid(Linux& os, GuestThread& thread, int kind, int id, Out<::siginfo_t> info,
                   Flags<kWaitOptions | WEXITED | WNOWAIT> options, Out<::rusage> usage) {
  constexpr int kByPidfd = 3;  // P_PIDFD
  if (!options.has(WEXITED | WSTOPPED | WCONTINUED) || kind < P_ALL || kind > kByPidfd) {
    return -EINVAL;
  }
  if (kind != P_ALL && id < (kind == P_PID ? 1 : 0)) return -EINVAL;
  WaitRequest request{.kind = kind == kByPidfd ? P_PID : static_cast<::idtype_t>(kind),
                      .id = id == 0 ? thread.process->group : id,
                      .options = static_cast<std::uint32_t>(options.value)};
  if (kind == kByPidfd) {
    FdOf<ProcessFile, EBADF> file;
    if (const int error = file.decode(thread, 1)) return error;
    request.id = file->id();
    if (file->is_nonblocking()) request.options |= WNOHANG;
  }
  ChildEvent event;
  const Outcome outcome = await_child(os, thread, request, usage, event);
  if (outcome.kind == Outcome::Kind::wait || outcome.value != 0) return outcome;
  if (event.info.si_pid == 0 && !options.has(WNOHANG)) return -EAGAIN;
  return info.put_if_given(event.info);
}

// ---- pidfds --------------------------------------------------------------------------------

Outcome sys_pidfd_open(Linux& os, GuestThread& thread, int id, Flags<O_NONBLOCK> flags) {
  if (id <= 0) return -EINVAL;
  GuestProcess* const process = os.find_process(id);
  if (process == nullptr) return os.find_thread(id) != nullptr ? -EINVAL : -ESRCH;
  auto file = std::make_shared<ProcessFile>(os, *process);
  file->set_nonblocking(flags.has(O_NONBLOCK));
  return os.add_descriptor(thread, std::move(file), true);
}

Outcome sys_pidfd_getfd(Linux& os, GuestThread& thread, const FdOf<ProcessFile, EBADF>& target,
                        int number, Flags<0> /*flags*/) {
  const GuestProcess* const process = target->process();
  if (process == nullptr || process->status) return -ESRCH;
  if (process->id == kInitProcess || (process != thread.process && !process->is_dumpable)) {
    return -EPERM;
  }
  std::shared_ptr<OpenFile> file = process->files->find(number);
  return file ? os.add_descriptor(thread, std::move(file), true) : -EBADF;
}

constexpr std::string_view kUsageNote =
    "All processor time is user time. The resident size is a constant, and other counters are 0.";
constexpr Syscall kRows[] = {
    full<sys_getpid>("getpid"),
    full<sys_gettid>("gettid"),
    full<sys_getppid>("getppid"),
    full<sys_getpgrp>("getpgrp"),
    full<sys_getpgid>("getpgid"),
    full<sys_setpgid>("setpgid"),
    full<sys_getsid>("getsid"),
    full<sys_setsid>("setsid"),
    full<sys_set_tid_address>("set_tid_address"),
    partial<sys_clone>("clone",
                       "New namespaces fail with EPERM, and CLONE_PTRACE and CLONE_UNTRACED with "
                       "EINVAL. A thread must share its descriptors and working directory, and a "
                       "process must not share its working directory. Processes do not share the "
                       "undo list of CLONE_SYSVSEM.")
        .traced(),
    full<sys_clone>("fork").traced(),
    full<sys_clone>("vfork").traced(),
    rejected("clone3", ENOSYS, "As in many containers. C libraries fall back on clone."),
    full<sys_exit>("exit"),
    full<sys_exit_group>("exit_group"),
    full<sys_wait4>("wait4"),
    full<sys_waitid>("waitid"),
    partial<sys_getrusage>("getrusage", kUsageNote),
    full<sys_times>("times", "All processor time is user time."),
    full<sys_pidfd_open>("pidfd_open"),
    full<sys_pidfd_getfd>("pidfd_getfd"),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::process_calls
