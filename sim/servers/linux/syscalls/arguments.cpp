#include "sim/servers/linux/syscalls/arguments.hpp"

#include <fcntl.h>

#include <climits>

namespace rejoin::sim::real {

int AnyFd::decode(GuestThread& thread, std::size_t index) {
  number = thread.int_arg(index);
  std::shared_ptr<OpenFile>& held = thread.argument_files[index];
  if (!held) held = thread.process->files->find(number);
  file = held;
  if (file && file->has_readiness()) thread.process->files->note_use(number);
  return file ? 0 : -EBADF;
}

int Fd::decode(GuestThread& thread, std::size_t index) {
  if (const int error = AnyFd::decode(thread, index)) return error;
  return (file->flags() & O_PATH) != 0 ? -EBADF : 0;
}

int Path::decode(GuestThread& thread, std::size_t index) {
  text = thread.memory().text(thread.arg(index), PATH_MAX);
  if (text.size() == PATH_MAX) return -ENAMETOOLONG;
  // A string can end only at a zero byte, or at a page that cannot be read.
  const GuestAddress end = thread.arg(index) + text.size();
  char zero = 0;
  const bool may_be_cut = text.empty() || end % kPageSize == 0;
  return may_be_cut && !thread.memory().read(end, &zero, 1) ? -EFAULT : 0;
}

int Timeout::decode(GuestThread& thread, std::size_t index) {
  OptionalIn<::timespec> time;
  if (const int error = time.decode(thread, index)) return error;
  if (!time) return 0;
  value = nanoseconds_of(*time);
  return is_valid(*time) ? 0 : -EINVAL;
}

Nanoseconds nanoseconds_of(const ::timespec& time) {
  return time.tv_sec >= kNever / kSecond ? kNever : time.tv_sec * kSecond + time.tv_nsec;
}

}  // namespace rejoin::sim::real
