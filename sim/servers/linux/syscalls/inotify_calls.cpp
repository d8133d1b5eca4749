// The system calls of inotify(7).
#include <unistd.h>
#include "sim/servers/linux/filesystem/inotify.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::inotify_calls {

namespace {

Outcome sys_inotify_init1(Linux& os, GuestThread& thread, Flags<IN_NONBLOCK | IN_CLOEXEC> flags) {
  auto file = std::make_shared<Inotify>(os);
  file->set_flags(O_RDONLY);
  file->set_nonblocking(flags.has(IN_NONBLOCK));
  return os.add_descriptor(thread, std::move(file), flags.has(IN_CLOEXEC));
}

Outcome sys_inotify_init(Linux& os, GuestThread& thread) {
  return sys_inotify_init1(os, thread, {});
}

using WatchFlags =
    Flags<IN_ALL_EVENTS | IN_UNMOUNT | IN_Q_OVERFLOW | IN_IGNORED | IN_ONLYDIR | IN_DONT_FOLLOW |
          IN_EXCL_UNLINK | IN_MASK_CREATE | IN_MASK_ADD | IN_ISDIR | IN_ONESHOT>;

Outcome sys_inotify_add_watch(Linux& os, GuestThread& thread, const FdOf<Inotify>& file,
                              const Path& path, WatchFlags mask) {
  if (mask.value == 0 || (mask.has(IN_MASK_ADD) && mask.has(IN_MASK_CREATE))) return -EINVAL;
  const auto entry =
      resolve(os, thread, AT_FDCWD, path.text, mask.has(IN_DONT_FOLLOW) ? AT_SYMLINK_NOFOLLOW : 0);
  if (!entry) return entry.error();
  const std::shared_ptr<Inode>& inode = (*entry)->inode;
  if (mask.has(IN_ONLYDIR) && !inode->is_directory()) return -ENOTDIR;
  if (!inode->permits(R_OK)) return -EACCES;
  return file->add_watch(inode, static_cast<std::uint32_t>(mask.value));
}

Outcome sys_inotify_rm_watch(Linux& /*os*/, GuestThread& /*thread*/, const FdOf<Inotify>& file,
                             int watch) {
  return file->remove_watch(watch);
}

constexpr Syscall kRows[] = {
    full<sys_inotify_init>("inotify_init"),
    full<sys_inotify_init1>("inotify_init1"),
    partial<sys_inotify_add_watch>(
        "inotify_add_watch",
        "I/O on FIFOs, devices and /proc, asynchronous writes, and "
        "executing a file cause no events. A mapping delays the close events of a file only if it "
        "was watched when this process mapped it."),
    full<sys_inotify_rm_watch>("inotify_rm_watch"),
};

[[maybe_unused]] const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::inotify_calls
