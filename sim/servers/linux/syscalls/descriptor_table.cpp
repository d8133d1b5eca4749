// The calls that make, duplicate, close and configure descriptors.
#include <fcntl.h>
#include <linux/close_range.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/anonymous_file.hpp"
#include "sim/servers/linux/descriptors/pipes.hpp"
#include "sim/servers/linux/filesystem/file_locks.hpp"
#include "sim/servers/linux/filesystem/storage/content_file.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::descriptor_table_calls {

namespace {

// ---- Closing and duplicating ---------------------------------------------------------------

Outcome sys_close(Linux& /*os*/, GuestThread& thread, int number) {
  if (!thread.opened) {
    thread.opened = thread.process->files->close(number, *thread.process);
    if (!thread.opened) return -EBADF;
    if (thread.opened.use_count() > 1) return 0;
  }
  // The descriptor is gone, so the call must not be restarted after a signal.
  const Outcome outcome = thread.opened->linger(thread);
  return outcome.kind == Outcome::Kind::wait ? outcome : Outcome(0);
}

Outcome sys_close_range(Linux& os, GuestThread& thread, unsigned first, unsigned last,
                        Flags<CLOSE_RANGE_UNSHARE | CLOSE_RANGE_CLOEXEC> flags) {
  if (first > last) return -EINVAL;
  GuestProcess& process = *thread.process;
  if (flags.has(CLOSE_RANGE_UNSHARE)) {
    if (process.threads.size() > 1) {
      return unsupported(os, thread, "CLOSE_RANGE_UNSHARE in a process with several threads");
    }
    if (process.files.use_count() > 1)
      process.files = std::make_shared<Descriptors>(*process.files);
  }
  if (first > INT32_MAX) return 0;
  const TreeMap<int, Descriptor>& all = process.files->all();
  for (auto at = all.lower_bound(static_cast<int>(first));
       at != all.end() && static_cast<unsigned>(at->first) <= last;) {
    const int number = (at++)->first;
    if (flags.has(CLOSE_RANGE_CLOEXEC)) {
      process.files->entry(number)->closes_on_exec = true;
    } else {
      process.files->close(number, process);
    }
  }
  return 0;
}

bool is_below_limit(const GuestThread& thread, int number) {
  return number >= 0 &&
         static_cast<::rlim_t>(number) < limit_of(*thread.process, RLIMIT_NOFILE).rlim_cur;
}

Outcome sys_dup(Linux& os, GuestThread& thread, const AnyFd& old) {
  return os.add_descriptor(thread, old.file, false);
}

Outcome sys_dup3(Linux& os, GuestThread& thread, int old, int number, Flags<O_CLOEXEC> flags) {
  if (old == number) return -EINVAL;
  std::shared_ptr<OpenFile> file = thread.process->files->find(old);
  if (!file || !is_below_limit(thread, number)) return -EBADF;
  return os.put_descriptor(thread, std::move(file), flags.has(O_CLOEXEC), number);
}

Outcome sys_dup2(Linux& os, GuestThread& thread, const AnyFd& old, int number) {
  return old.number == number ? Outcome(number) : sys_dup3(os, thread, old.number, number, {});
}

// ---- fcntl ---------------------------------------------------------------------------------

template <class T>
long put(const GuestThread& thread, GuestAddress address, const T& value) {
  return thread.memory().put(address, value) ? 0 : -EFAULT;
}

bool is_stream(const OpenFile& file) {
  const ::mode_t mode = file.status().mode;
  return S_ISFIFO(mode) || S_ISSOCK(mode);
}

// Only pipes and sockets send I/O signals. Regular files drop the flag on Linux, too.
void set_async(const AnyFd& file, bool is_on) {
  if (is_on == ((file->flags() & O_ASYNC) != 0) || !is_stream(*file)) return;
  file->set_flags(file->flags() ^ O_ASYNC);
  file->signal_settings().descriptor = file.number;
}

// The other bits are ignored (fcntl(2), "File status flags").
long set_status_flags(const AnyFd& file, int flags) {
  constexpr int kChangeable = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
  const int added = flags & ~file->flags();
  if ((added & (O_DIRECT | O_NOATIME)) != 0) {
    const FileStatus status = file->status();
    if ((added & O_NOATIME) != 0 && status.user != kGuestUser) return -EPERM;
    const bool allows_direct = S_ISFIFO(status.mode) ||
                               (S_ISREG(status.mode) && file->dentry->inode->mount == Mount::disk);
    if ((added & O_DIRECT) != 0 && !allows_direct) return -EINVAL;
  }
  file->set_flags((file->flags() & ~kChangeable) | (flags & kChangeable));
  set_async(file, (flags & O_ASYNC) != 0);
  return 0;
}

long set_owner(const Linux& os, OpenFile& file, int type, int id) {
  if (type != F_OWNER_TID && type != F_OWNER_PID && type != F_OWNER_PGRP) return -EINVAL;
  const bool exists =
      os.find_thread(id) != nullptr || algo::any_of(os.processes(), [id](auto& each) {
        const GuestProcess& process = *each.second;
        return process.id == id || process.group == id;
      });
  if (id != 0 && !exists) return -ESRCH;
  file.signal_settings().type = type;
  file.signal_settings().id = id;
  return 0;
}

Outcome signal_command(Linux& os, const GuestThread& thread, OpenFile& file, int command,
                       GuestAddress argument) {
  SignalOwner& settings = file.signal_settings();
  const auto value = static_cast<int>(argument);
  // Not f_owner_ex, whose type is an enum: the guest may pass any number.
  struct {
    int type;
    int pid;
  } owner{};
  switch (command) {
    case F_GETOWN:
      return file.owner();
    case F_SETOWN:
      if (value == INT32_MIN) return -EINVAL;
      return set_owner(os, file, value < 0 ? F_OWNER_PGRP : F_OWNER_PID, std::abs(value));
    case F_GETOWN_EX:
      return put(thread, argument, std::array{settings.type, settings.id});
    case F_SETOWN_EX:
      if (!thread.memory().read(argument, &owner, sizeof owner)) return -EFAULT;
      return set_owner(os, file, owner.type, owner.pid);
    case F_SETSIG:
      if (value < 0 || value >= NSIG) return -EINVAL;
      if (value == SIGKILL) return unsupported(os, thread, "SIGKILL as the I/O signal");
      settings.signal = value;
      return 0;
    default:
      return settings.signal;
  }
}

Outcome pipe_size_command(OpenFile& file, int command, unsigned size_bytes) {
  auto* const end = dynamic_cast<PipeEnd*>(&file);
  if (end == nullptr) return -EBADF;
  return command == F_SETPIPE_SZ ? end->resize(size_bytes)
                                 : static_cast<long>(end->pipe().pages_max * kPageSize);
}

// Only files in memory have seals.
Outcome seal_command(OpenFile& file, int command, int seals) {
  auto* const content = dynamic_cast<ContentFile*>(&file);
  if (content == nullptr) return -EINVAL;
  if (command == F_ADD_SEALS) return content->add_seals(seals);
  return file.dentry->inode->mount == Mount::disk ? -EINVAL : content->contents().seals;
}

Outcome sys_fcntl(Linux& os, GuestThread& thread, const AnyFd& file, int command,
                  GuestAddress argument) {
  const auto value = static_cast<int>(argument);
  // These also work with O_PATH (open(2)).
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      if (!is_below_limit(thread, value)) return -EINVAL;
      return os.add_descriptor(thread, file.file, command == F_DUPFD_CLOEXEC, value);
    case F_GETFD:
      return thread.process->files->entry(file.number)->closes_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD:
      thread.process->files->entry(file.number)->closes_on_exec = (value & FD_CLOEXEC) != 0;
      return 0;
    case F_GETFL:
      return file->flags() & ~(O_CLOEXEC | O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC);
    default:
      if ((file->flags() & O_PATH) != 0) return -EBADF;
  }
  switch (command) {
    case F_SETFL:
      return set_status_flags(file, value);
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
      return lock_command(os, thread, file.file, command, argument);
    case F_GETOWN:
    case F_SETOWN:
    case F_GETOWN_EX:
    case F_SETOWN_EX:
    case F_GETSIG:
    case F_SETSIG:
      return signal_command(os, thread, *file, command, argument);
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ:
      return pipe_size_command(*file, command, static_cast<unsigned>(value));
    case F_GET_SEALS:
    case F_ADD_SEALS:
      return seal_command(*file, command, value);
    case F_GETLEASE:
      return F_UNLCK;
    case F_NOTIFY:  // without events, it removes a watch that may not exist
      return (argument & 0x7fff'ffffU) == 0 ? 0 : -EINVAL;
    default:  // also F_SETLEASE, as with fs.leases-enable off
      return -EINVAL;
  }
}

// ---- ioctl ---------------------------------------------------------------------------------

Outcome count_unread(GuestThread& thread, OpenFile& file, GuestAddress argument) {
  const Outcome own = file.control(thread, FIONREAD, argument);
  if (own.value != -ENOTTY) return own;
  if (is_stream(file)) return put(thread, argument, static_cast<int>(file.waiting_bytes()));
  const FileStatus status = file.status();
  if (!S_ISREG(status.mode)) return own;
  return put(thread, argument,
             static_cast<int>(static_cast<long>(status.size) - file.seek(0, SEEK_CUR)));
}

Outcome sys_ioctl(Linux& /*os*/, GuestThread& thread, const Fd& file, unsigned request,
                  GuestAddress argument) {
  constexpr unsigned kGetBlockSize = 2;  // FIGETBSZ
  int value = 0;
  switch (request) {
    case FIOCLEX:
    case FIONCLEX:
      thread.process->files->entry(file.number)->closes_on_exec = request == FIOCLEX;
      return 0;
    case FIONBIO:
      if (!thread.memory().read(argument, &value, sizeof value)) return -EFAULT;
      file->set_nonblocking(value != 0);
      return 0;
    case FIOASYNC:
      if (!thread.memory().read(argument, &value, sizeof value)) return -EFAULT;
      set_async(file, value != 0);
      return value != 0 && (file->flags() & O_ASYNC) == 0 ? -ENOTTY : 0;
    case FIONREAD:
      return count_unread(thread, *file, argument);
    case FIOQSIZE: {
      const FileStatus status = file->status();
      if (!S_ISREG(status.mode) && !S_ISDIR(status.mode)) return -ENOTTY;
      return put(thread, argument, status.allocated_bytes);
    }
    case kGetBlockSize:
      return put(thread, argument, static_cast<int>(kPageSize));
    default:
      return file->control(thread, request, argument);
  }
}

// ---- Pipes and event counters --------------------------------------------------------------

Outcome sys_pipe2(Linux& os, GuestThread& thread, Out<std::array<int, 2>> out,
                  Flags<O_CLOEXEC | O_NONBLOCK | O_DIRECT | O_EXCL> flags) {
  if (flags.has(O_EXCL)) return -ENOPKG;  // O_NOTIFICATION_PIPE, without CONFIG_WATCH_QUEUE
  const int first = thread.process->files->free_number();
  const int second = thread.process->files->free_number(first + 1);
  if (!is_below_limit(thread, second)) return -EMFILE;
  if (const long error = out.put({first, second})) return error;
  auto [reader, writer] = make_pipe(os);
  reader->set_flags(O_RDONLY | (flags.value & O_NONBLOCK));
  writer->set_flags(O_WRONLY | (flags.value & (O_NONBLOCK | O_DIRECT)));
  thread.process->files->put(first, {std::move(reader), flags.has(O_CLOEXEC)});
  thread.process->files->put(second, {std::move(writer), flags.has(O_CLOEXEC)});
  return 0;
}

Outcome sys_pipe(Linux& os, GuestThread& thread, Out<std::array<int, 2>> out) {
  return sys_pipe2(os, thread, out, {});
}

Outcome sys_eventfd2(Linux& os, GuestThread& thread, unsigned count,
                     Flags<EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE> flags) {
  auto file = std::make_shared<EventCounter>(os, count, flags.has(EFD_SEMAPHORE));
  file->set_nonblocking(flags.has(EFD_NONBLOCK));
  return os.add_descriptor(thread, std::move(file), flags.has(EFD_CLOEXEC));
}

Outcome sys_eventfd(Linux& os, GuestThread& thread, unsigned count) {
  return sys_eventfd2(os, thread, count, {});
}

constexpr Syscall kRows[] = {
    full<sys_close>("close"),
    partial<sys_close_range>(
        "close_range", "CLOSE_RANGE_UNSHARE ends the run if the process has several threads."),
    full<sys_dup>("dup"),
    full<sys_dup2>("dup2"),
    full<sys_dup3>("dup3"),
    partial<sys_fcntl>("fcntl",
                       "F_SETLEASE, watches with F_NOTIFY and the write hints fail with EINVAL. "
                       "Terminals do not keep O_ASYNC."),
    partial<sys_ioctl>("ioctl",
                       "Supports the FIO requests, those of sockets, and the settings, window size "
                       "and sessions of pseudo-terminals. Other requests fail with ENOTTY."),
    full<sys_pipe>("pipe"),
    full<sys_pipe2>("pipe2"),
    full<sys_eventfd>("eventfd"),
    full<sys_eventfd2>("eventfd2"),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::descriptor_table_calls
