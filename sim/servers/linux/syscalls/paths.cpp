// Calls that open files, create, remove and rename names, and read directories.
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <utility>

#include "sim/servers/linux/filesystem/inotify.hpp"
#include "sim/servers/linux/filesystem/open_files.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/filesystem/proc/special_files.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::path_calls {

namespace {

// ---- Opening -------------------------------------------------------------------------------

constexpr int kUnnamed = O_TMPFILE & ~O_DIRECTORY;
constexpr int kOpenFlags = O_ACCMODE | O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_APPEND |
                           O_NONBLOCK | O_SYNC | O_ASYNC | O_DIRECT | kLargeFile | O_NOFOLLOW |
                           O_NOATIME | O_CLOEXEC | O_PATH | O_TMPFILE;
constexpr int kPathFlags = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

// build_open_flags in fs/open.c.
Outcome open_checked(Linux& os, GuestThread& thread, OpenRequest request) {
  const auto has = [&request](int flags) { return (request.flags & flags) != 0; };
  if (has(O_CREAT) && has(O_DIRECTORY)) return -EINVAL;
  if (has(kUnnamed) && !(has(O_DIRECTORY) && has(O_ACCMODE))) return -EINVAL;
  if (has(O_SYNC)) request.flags |= O_DSYNC;
  return open_path(os, thread, request);
}

// Unlike openat2, it drops unknown flags, as Linux does.
Outcome sys_openat(Linux& os, GuestThread& thread, int directory, const Path& path, int flags,
                   ::mode_t mode) {
  return open_checked(os, thread,
                      {.directory = directory,
                       .path = path.text,
                       .flags = flags & ((flags & O_PATH) != 0 ? kPathFlags : kOpenFlags),
                       .mode = mode & ALLPERMS});
}
Outcome sys_open(Linux& os, GuestThread& thread, const Path& path, int flags, ::mode_t mode) {
  return sys_openat(os, thread, AT_FDCWD, path, flags, mode);
}
Outcome sys_creat(Linux& os, GuestThread& thread, const Path& path, ::mode_t mode) {
  return sys_openat(os, thread, AT_FDCWD, path, O_CREAT | O_TRUNC | O_WRONLY, mode);
}

Outcome sys_openat2(Linux& os, GuestThread& thread, int directory, const Path& path,
                    GuestAddress address, std::size_t size) {
  ::open_how how{};
  if (size < sizeof how) return -EINVAL;
  if (size > kPageSize) return -E2BIG;
  std::string extension(size - sizeof how, '\0');
  if (!thread.memory().read(address, &how, sizeof how) ||
      !thread.memory().read(address + sizeof how, extension.data(), extension.size())) {
    return -EFAULT;
  }
  if (extension.find_first_not_of('\0') != std::string::npos) return -E2BIG;
  constexpr std::uint64_t kScopes = RESOLVE_BENEATH | RESOLVE_IN_ROOT;
  constexpr std::uint64_t kKnown =
      kScopes | RESOLVE_NO_XDEV | RESOLVE_NO_MAGICLINKS | RESOLVE_NO_SYMLINKS | RESOLVE_CACHED;
  const std::uint64_t flags = (how.flags & O_PATH) != 0 ? kPathFlags : kOpenFlags;
  const std::uint64_t modes = (how.flags & (O_CREAT | kUnnamed)) != 0 ? ALLPERMS : 0;
  if ((how.flags & ~flags) != 0 || (how.mode & ~modes) != 0 || (how.resolve & ~kKnown) != 0 ||
      (how.resolve & kScopes) == kScopes) {
    return -EINVAL;
  }
  // Every name is in memory, so only a change would need the disk.
  if ((how.resolve & RESOLVE_CACHED) != 0 && (how.flags & (O_CREAT | O_TRUNC | kUnnamed)) != 0) {
    return -EAGAIN;
  }
  return open_checked(os, thread,
                      {.directory = directory,
                       .path = path.text,
                       .flags = static_cast<int>(how.flags),
                       .mode = static_cast<::mode_t>(how.mode),
                       .restrictions = how.resolve});
}

Outcome sys_memfd_create(Linux& os, GuestThread& thread, const Path& name,
                         Flags<MFD_CLOEXEC | MFD_ALLOW_SEALING> flags) {
  constexpr std::size_t kNameMax = 249;
  if (name.text.size() > kNameMax) return -EINVAL;
  const DentryPtr entry = os.files().create_memfd(name.text, os.wall_now());
  const std::shared_ptr<Contents>& contents = entry->inode->contents;
  if (contents->host_file() < 0) return -ENFILE;
  if (flags.has(MFD_ALLOW_SEALING)) contents->seals = 0;
  return os.add_descriptor(thread,
                           std::make_shared<RegularFile>(os, entry, contents, O_RDWR | kLargeFile),
                           flags.has(MFD_CLOEXEC));
}

Outcome sys_truncate(Linux& os, GuestThread& thread, const Path& path, std::int64_t length) {
  if (length < 0) return -EINVAL;
  const auto entry = resolve(os, thread, AT_FDCWD, path.text);
  if (!entry) return entry.error();
  const Inode& inode = *(*entry)->inode;
  if (!inode.is_regular()) return inode.is_directory() ? -EISDIR : -EINVAL;
  if (!inode.permits(W_OK) || inode.mount == Mount::special) return -EACCES;
  if (inode.executions > 0) return -ETXTBSY;
  const auto size = static_cast<std::uint64_t>(length);
  if (size > inode.status().size && size > limit_of(*thread.process, RLIMIT_FSIZE).rlim_cur) {
    (void)os.send_signal(thread, SIGXFSZ);
    return -EFBIG;
  }
  const long error = truncate_file(os, *entry, size);
  if (error == 0) notify_file(**entry, IN_MODIFY);
  return error;
}

Outcome sys_flock(Linux& os, GuestThread& thread, const Fd& file, int operation) {
  return lock_whole_file(os, thread, *file, operation);
}

// ---- Directories ---------------------------------------------------------------------------

template <bool kIsOldLayout>
Outcome sys_getdents(Linux& /*os*/, GuestThread& thread,
                     const FdOf<DirectoryFile, ENOTDIR>& directory, GuestAddress address,
                     unsigned size) {
  return directory->read_entries(thread, address, size, kIsOldLayout);
}

Outcome sys_getcwd(Linux& /*os*/, GuestThread& thread, GuestAddress address, std::size_t size) {
  const Dentry& directory = *thread.process->directory;
  if (directory.is_removed) return -ENOENT;
  const std::string path = directory.path() + '\0';
  if (path.size() > kPageSize) return -ENAMETOOLONG;
  if (path.size() > size) return -ERANGE;
  if (!thread.memory().write(address, path.data(), path.size())) return -EFAULT;
  return static_cast<long>(path.size());
}

int check_searchable(const OrErrno<DentryPtr>& entry) {
  if (!entry) return entry.error();
  if (!(*entry)->inode->is_directory()) return -ENOTDIR;
  return (*entry)->inode->permits(X_OK) ? 0 : -EACCES;
}
Outcome change_directory(GuestThread& thread, const OrErrno<DentryPtr>& entry) {
  if (const int error = check_searchable(entry)) return error;
  thread.process->directory = *entry;
  thread.process->directory_hold = hold_inode((*entry)->inode);
  return 0;
}
Outcome sys_chdir(Linux& os, GuestThread& thread, const Path& path) {
  return change_directory(thread, resolve(os, thread, AT_FDCWD, path.text));
}
Outcome sys_fchdir(Linux& /*os*/, GuestThread& thread, const AnyFd& file) {
  return change_directory(thread, entry_of(*file));
}
Outcome sys_chroot(Linux& os, GuestThread& thread, const Path& path) {
  const int error = check_searchable(resolve(os, thread, AT_FDCWD, path.text));
  return error != 0 ? error : -EPERM;
}

Outcome sys_umask(Linux& /*os*/, GuestThread& thread, ::mode_t mask) {
  return std::exchange(thread.process->mask, mask & ACCESSPERMS);
}

// ---- Creating names ------------------------------------------------------------------------

Outcome outcome_of(const OrErrno<DentryPtr>& entry) {
  return entry ? 0 : entry.error();
}

Outcome sys_mkdirat(Linux& os, GuestThread& thread, int directory, const Path& path,
                    ::mode_t mode) {
  const ::mode_t rights = mode & (ACCESSPERMS | S_ISVTX);
  return outcome_of(create_node(os, thread, directory, path.text, S_IFDIR | rights));
}
Outcome sys_mkdir(Linux& os, GuestThread& thread, const Path& path, ::mode_t mode) {
  return sys_mkdirat(os, thread, AT_FDCWD, path, mode);
}

Outcome sys_mknodat(Linux& os, GuestThread& thread, int directory, const Path& path,
                    std::uint16_t given) {
  const ::mode_t mode = (given & S_IFMT) == 0 ? given | ::mode_t{S_IFREG} : given;
  if (S_ISDIR(mode)) return -EPERM;
  if (!S_ISREG(mode) && !S_ISFIFO(mode) && !S_ISSOCK(mode) && !S_ISCHR(mode) && !S_ISBLK(mode)) {
    return -EINVAL;
  }
  return outcome_of(create_node(os, thread, directory, path.text, mode));
}
Outcome sys_mknod(Linux& os, GuestThread& thread, const Path& path, std::uint16_t mode) {
  return sys_mknodat(os, thread, AT_FDCWD, path, mode);
}

Outcome sys_symlinkat(Linux& os, GuestThread& thread, const Path& target, int directory,
                      const Path& path) {
  if (target.text.empty()) return -ENOENT;
  const auto place = locate_new(os, thread, directory, path.text);
  if (!place) return place.error();
  return outcome_of(os.files().create(place->directory, place->name, S_IFLNK | ACCESSPERMS,
                                      os.wall_now(), target.text));
}
Outcome sys_symlink(Linux& os, GuestThread& thread, const Path& target, const Path& path) {
  return sys_symlinkat(os, thread, target, AT_FDCWD, path);
}

Outcome sys_readlinkat(Linux& os, GuestThread& thread, int directory, const Path& path,
                       GuestAddress address, int size) {
  if (size <= 0) return -EINVAL;
  const auto entry = resolve(os, thread, directory, path.text, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH);
  if (!entry) return entry.error();
  Inode& link = *(*entry)->inode;
  if (!link.is_link()) return path.text.empty() ? -ENOENT : -EINVAL;
  const OrErrno<std::string> target = link.mount == Mount::special
                                          ? read_special_link(os, thread, (*entry)->path())
                                          : link.attributes.target;
  if (!target) return target.error();
  link.mark_read(os.wall_now());
  const std::size_t length = std::min(target->size(), static_cast<std::size_t>(size));
  if (!thread.memory().write(address, target->data(), length)) return -EFAULT;
  return static_cast<long>(length);
}
Outcome sys_readlink(Linux& os, GuestThread& thread, const Path& path, GuestAddress address,
                     int size) {
  return sys_readlinkat(os, thread, AT_FDCWD, path, address, size);
}

Outcome sys_linkat(Linux& os, GuestThread& thread, int old_directory, const Path& old_path,
                   int new_directory, const Path& new_path,
                   Flags<AT_SYMLINK_FOLLOW | AT_EMPTY_PATH> flags) {
  if (flags.has(AT_EMPTY_PATH)) return -ENOENT;  // it needs CAP_DAC_READ_SEARCH (link(2))
  const auto file = resolve(os, thread, old_directory, old_path.text,
                            flags.has(AT_SYMLINK_FOLLOW) ? 0 : AT_SYMLINK_NOFOLLOW);
  if (!file) return file.error();
  const auto place = locate_new(os, thread, new_directory, new_path.text);
  if (!place) return place.error();
  return os.files().link(*file, place->directory, place->name, os.wall_now());
}
Outcome sys_link(Linux& os, GuestThread& thread, const Path& old_path, const Path& new_path) {
  return sys_linkat(os, thread, AT_FDCWD, old_path, AT_FDCWD, new_path, {});
}

// ---- Removing and renaming -----------------------------------------------------------------

Outcome sys_unlinkat(Linux& os, GuestThread& thread, int directory, const Path& path,
                     Flags<AT_REMOVEDIR> flags) {
  const auto place = locate(os, thread, directory, path.text, LastLink::keep);
  if (!place) return place.error();
  const bool is_rmdir = flags.has(AT_REMOVEDIR);
  if (!place->is_ordinary()) {
    if (!is_rmdir) return -EISDIR;
    return place->name.empty() ? -EBUSY : place->name == "." ? -EINVAL : -ENOTEMPTY;
  }
  if (!place->entry) return -ENOENT;
  if (!is_rmdir && place->has_trailing_slash) {
    return place->entry->inode->is_directory() ? -EISDIR : -ENOTDIR;
  }
  return os.files().remove(place->entry, is_rmdir, os.wall_now());
}
Outcome sys_unlink(Linux& os, GuestThread& thread, const Path& path) {
  return sys_unlinkat(os, thread, AT_FDCWD, path, {});
}
Outcome sys_rmdir(Linux& os, GuestThread& thread, const Path& path) {
  return sys_unlinkat(os, thread, AT_FDCWD, path, {AT_REMOVEDIR});
}

Outcome sys_renameat2(Linux& os, GuestThread& thread, int old_directory, const Path& old_path,
                      int new_directory, const Path& new_path,
                      Flags<RENAME_NOREPLACE | RENAME_EXCHANGE> flags) {
  const bool exchanges = flags.has(RENAME_EXCHANGE);
  const bool keeps = flags.has(RENAME_NOREPLACE);
  if (exchanges && keeps) return -EINVAL;
  const auto from = locate(os, thread, old_directory, old_path.text, LastLink::keep);
  if (!from) return from.error();
  const auto to = locate(os, thread, new_directory, new_path.text, LastLink::keep);
  if (!to) return to.error();
  if (os.files().mounts().are_apart(*from->directory->inode, *to->directory->inode)) return -EXDEV;
  if (!from->is_ordinary()) return -EBUSY;
  if (!to->is_ordinary()) return keeps ? -EEXIST : -EBUSY;
  if (!from->entry || (exchanges && !to->entry)) return -ENOENT;
  if (keeps && to->entry) return -EEXIST;
  // A trailing slash asks for a directory. Without an exchange, the new name is that of `from`.
  const auto is_directory = [](const Place& place) { return place.entry->inode->is_directory(); };
  if ((from->has_trailing_slash && !is_directory(*from)) ||
      (to->has_trailing_slash && !is_directory(exchanges ? *to : *from))) {
    return -ENOTDIR;
  }
  return os.files().rename(from->entry, to->directory, to->name, exchanges, os.wall_now());
}
Outcome sys_renameat(Linux& os, GuestThread& thread, int old_directory, const Path& old_path,
                     int new_directory, const Path& new_path) {
  return sys_renameat2(os, thread, old_directory, old_path, new_directory, new_path, {});
}
Outcome sys_rename(Linux& os, GuestThread& thread, const Path& old_path, const Path& new_path) {
  return sys_renameat2(os, thread, AT_FDCWD, old_path, AT_FDCWD, new_path, {});
}

constexpr std::string_view kListing = "Names come in a hash order that depends on the seed.";
constexpr std::string_view kNoMounts = "The program has no privileges, so it cannot change mounts.";

constexpr Syscall kRows[] = {
    full<sys_open>("open"),
    full<sys_openat>("openat"),
    full<sys_openat2>("openat2"),
    full<sys_creat>("creat"),
    partial<sys_memfd_create>("memfd_create", "MFD_HUGETLB fails with EINVAL."),
    full<sys_truncate>("truncate"),
    full<sys_flock>("flock"),
    full<sys_getdents<true>>("getdents", kListing),
    full<sys_getdents<false>>("getdents64", kListing),
    full<sys_getcwd>("getcwd"),
    full<sys_chdir>("chdir"),
    full<sys_fchdir>("fchdir"),
    full<sys_chroot>("chroot", "The program has no privileges, so it fails with EPERM."),
    full<sys_umask>("umask"),
    full<sys_mkdir>("mkdir"),
    full<sys_mkdirat>("mkdirat"),
    full<sys_mknod>("mknod"),
    full<sys_mknodat>("mknodat"),
    full<sys_symlink>("symlink"),
    full<sys_symlinkat>("symlinkat"),
    full<sys_readlink>("readlink"),
    full<sys_readlinkat>("readlinkat"),
    full<sys_link>("link"),
    full<sys_linkat>("linkat"),
    full<sys_unlink>("unlink"),
    full<sys_unlinkat>("unlinkat"),
    full<sys_rmdir>("rmdir"),
    full<sys_rename>("rename"),
    full<sys_renameat>("renameat"),
    partial<sys_renameat2>("renameat2", "RENAME_WHITEOUT fails with EINVAL."),
    rejected("fanotify_init", EPERM, "The program has no privileges."),
    rejected("fanotify_mark", EINVAL, "No descriptor is a fanotify group."),
    rejected("name_to_handle_at", EOPNOTSUPP, "The file system has no file handles."),
    rejected("open_by_handle_at", EPERM, "The program has no privileges."),
    rejected("mount", EPERM, kNoMounts),
    rejected("umount2", EPERM, kNoMounts),
    rejected("pivot_root", EPERM, kNoMounts),
    rejected("open_tree", EPERM, kNoMounts),
    rejected("move_mount", EPERM, kNoMounts),
    rejected("mount_setattr", EPERM, kNoMounts),
    rejected("fsopen", EPERM, kNoMounts),
    rejected("fsconfig", EPERM, kNoMounts),
    rejected("fsmount", EPERM, kNoMounts),
    rejected("fspick", EPERM, kNoMounts),
    rejected("statmount", ENOSYS, "It is newer than Linux 6.1."),
    rejected("listmount", ENOSYS, "It is newer than Linux 6.1."),
    rejected("quotactl", ENOSYS, "As in a kernel without quotas."),
    rejected("quotactl_fd", ENOSYS, "As in a kernel without quotas."),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::path_calls
