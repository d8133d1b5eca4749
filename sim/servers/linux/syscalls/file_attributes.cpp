// Calls that read and change the attributes of files: status, permissions, owners and times.
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <unistd.h>
#include <utime.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <utility>

#include "sim/servers/linux/filesystem/open_files.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::attribute_calls {

namespace {

constexpr std::uint64_t kBlock = 4096;
constexpr std::uint64_t kSector = 512;
constexpr std::uint32_t kLookupFlags = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH;
using StatFlags = Flags<kLookupFlags | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE>;

// ---- Status --------------------------------------------------------------------------------

// The nanoseconds are not negative, also before 1970.
::timespec file_time(Nanoseconds time) {
  const ::timespec out = timespec_of(time);
  return out.tv_nsec >= 0 ? out : ::timespec{out.tv_sec - 1, out.tv_nsec + kSecond};
}

Outcome put_status(const FileStatus& status, const Out<struct ::stat>& to) {
  struct ::stat out {};
  out.st_dev = status.device;
  out.st_ino = status.id;
  out.st_mode = status.mode;
  out.st_nlink = status.links;
  out.st_uid = status.user;
  out.st_gid = status.group;
  out.st_rdev = status.special_device;
  out.st_size = static_cast<::off_t>(status.size);
  out.st_blksize = kBlock;
  out.st_blocks = static_cast<::blkcnt_t>(status.allocated_bytes / kSector);
  out.st_atim = file_time(status.accessed);
  out.st_mtim = file_time(status.modified);
  out.st_ctim = file_time(status.changed);
  return to.put(out);
}

Outcome sys_newfstatat(Linux& os, GuestThread& thread, int directory, const Path& path,
                       const Out<struct ::stat>& to, StatFlags flags) {
  const auto entry = resolve(os, thread, directory, path.text, flags.value);
  return entry ? put_status((*entry)->inode->status(), to) : entry.error();
}
Outcome sys_stat(Linux& os, GuestThread& thread, const Path& path, const Out<struct ::stat>& to) {
  return sys_newfstatat(os, thread, AT_FDCWD, path, to, {});
}
Outcome sys_lstat(Linux& os, GuestThread& thread, const Path& path, const Out<struct ::stat>& to) {
  return sys_newfstatat(os, thread, AT_FDCWD, path, to, {AT_SYMLINK_NOFOLLOW});
}
Outcome sys_fstat(Linux& /*os*/, GuestThread& /*thread*/, const AnyFd& file,
                  const Out<struct ::stat>& to) {
  return put_status(status_of(*file), to);
}

bool is_top_of_mount(Linux& os, const Dentry& entry) {
  if (os.files().mounts().mounted_at(entry) != nullptr) return true;
  return entry.inode->is_directory() &&
         (!entry.parent || entry.parent->inode->status().device != entry.inode->status().device);
}

// The call may return more fields than `mask` asks for, and fewer (statx(2)).
Outcome sys_statx(Linux& os, GuestThread& thread, int directory, const Path& path, StatFlags flags,
                  unsigned mask, const Out<struct ::statx>& to) {
  if ((mask & STATX__RESERVED) != 0) return -EINVAL;
  if ((flags.value & AT_STATX_SYNC_TYPE) == AT_STATX_SYNC_TYPE) return -EINVAL;
  const auto found = resolve(os, thread, directory, path.text, flags.value);
  if (!found) return found.error();
  const Dentry& entry = **found;
  const FileStatus status = entry.inode->status();
  const auto stamp = [](Nanoseconds at) {
    const ::timespec time = file_time(at);
    ::statx_timestamp result{};
    result.tv_sec = time.tv_sec;
    result.tv_nsec = static_cast<std::uint32_t>(time.tv_nsec);
    return result;
  };
  struct ::statx out {};
  out.stx_mask =
      STATX_BASIC_STATS | STATX_MNT_ID | (entry.inode->mount == Mount::special ? 0 : STATX_BTIME);
  out.stx_blksize = kBlock;
  out.stx_nlink = static_cast<std::uint32_t>(status.links);
  out.stx_uid = status.user;
  out.stx_gid = status.group;
  out.stx_mode = static_cast<std::uint16_t>(status.mode);
  out.stx_ino = status.id;
  out.stx_size = status.size;
  out.stx_blocks = status.allocated_bytes / kSector;
  out.stx_atime = stamp(status.accessed);
  out.stx_btime = stamp(status.created);
  out.stx_ctime = stamp(status.changed);
  out.stx_mtime = stamp(status.modified);
  out.stx_rdev_major = major(status.special_device);
  out.stx_rdev_minor = minor(status.special_device);
  out.stx_dev_major = major(status.device);
  out.stx_dev_minor = minor(status.device);
  out.stx_attributes_mask = STATX_ATTR_MOUNT_ROOT;
  out.stx_mnt_id = mount_id_of(status.device);
  if (is_top_of_mount(os, entry)) out.stx_attributes = STATX_ATTR_MOUNT_ROOT;
  return to.put(out);
}

// ---- File systems --------------------------------------------------------------------------

long file_system_type(const Dentry& entry) {
  const Inode& inode = *entry.inode;
  if (inode.mount == Mount::disk) return EXT4_SUPER_MAGIC;
  if (S_ISFIFO(inode.attributes.mode) && inode.special) return PIPEFS_MAGIC;
  if (S_ISSOCK(inode.attributes.mode) && inode.special) return SOCKFS_MAGIC;
  if (!entry.parent) return ANON_INODE_FS_MAGIC;
  const std::string path = inode.mount == Mount::special ? entry.path() : "";
  if (path.starts_with("/proc")) return PROC_SUPER_MAGIC;
  if (is_at_or_below(path, kCgroupFolder)) return CGROUP2_SUPER_MAGIC;
  return path.starts_with("/sys") ? SYSFS_MAGIC : TMPFS_MAGIC;
}

Outcome put_file_system(Linux& os, const Dentry& entry, const Out<struct ::statfs>& to) {
  constexpr long kFlagsAreValid = 0x20;  // ST_VALID
  struct ::statfs out {};
  out.f_type = file_system_type(entry);
  out.f_bsize = out.f_frsize = kBlock;
  out.f_namelen = NAME_MAX;
  out.f_flags = kFlagsAreValid | ST_RELATIME;
  if (os.files().mounts().is_read_only(*entry.inode)) out.f_flags |= ST_RDONLY;
  out.f_fsid.__val[0] = static_cast<int>(entry.inode->status().device);
  if (entry.inode->mount == Mount::disk) {
    const Storage::Space space = os.files().storage().space();
    out.f_blocks = space.total_blocks;
    out.f_bfree = out.f_bavail = space.free_blocks;
  } else if (entry.inode->mount == Mount::shared_memory) {
    out.f_blocks = out.f_bfree = out.f_bavail = os.options().memory_bytes / 2 / kBlock;
  }
  if (out.f_blocks != 0) {
    out.f_files = 1U << 22U;
    out.f_ffree = 1U << 21U;
  }
  return to.put(out);
}
Outcome sys_statfs(Linux& os, GuestThread& thread, const Path& path,
                   const Out<struct ::statfs>& to) {
  const auto entry = resolve(os, thread, AT_FDCWD, path.text);
  return entry ? put_file_system(os, **entry, to) : entry.error();
}
Outcome sys_fstatfs(Linux& os, GuestThread& /*thread*/, const AnyFd& file,
                    const Out<struct ::statfs>& to) {
  return put_file_system(os, *entry_of(*file), to);
}

// ---- Permissions and owners ----------------------------------------------------------------

using AccessMode = Flags<R_OK | W_OK | X_OK>;

// The real and the effective user are the same, so AT_EACCESS changes nothing.
Outcome sys_faccessat2(Linux& os, GuestThread& thread, int directory, const Path& path,
                       AccessMode mode, Flags<kLookupFlags | AT_EACCESS> flags) {
  const auto entry = resolve(os, thread, directory, path.text, flags.value);
  if (!entry) return entry.error();
  if (mode.has(W_OK) && os.files().mounts().is_read_only(*(*entry)->inode)) return -EROFS;
  return (*entry)->inode->permits(mode.value) ? 0 : -EACCES;
}
Outcome sys_faccessat(Linux& os, GuestThread& thread, int directory, const Path& path,
                      AccessMode mode) {
  return sys_faccessat2(os, thread, directory, path, mode, {});
}
Outcome sys_access(Linux& os, GuestThread& thread, const Path& path, AccessMode mode) {
  return sys_faccessat2(os, thread, AT_FDCWD, path, mode, {});
}

Outcome change_mode(Linux& os, const OrErrno<DentryPtr>& entry, ::mode_t mode) {
  if (!entry) return entry.error();
  const Inode& inode = *(*entry)->inode;
  if (inode.is_link()) return -EOPNOTSUPP;
  // A pipe or a socket accepts a mode, which matters to nothing that its owner does.
  const bool is_in_proc = inode.mount == Mount::special && (*entry)->parent &&
                          (inode.is_regular() || inode.is_directory());
  if (!inode.is_own() || is_in_proc) return -EPERM;
  Attributes attributes = inode.current_attributes();
  attributes.mode = (attributes.mode & S_IFMT) | (mode & ALLPERMS);
  return os.files().set_attributes(*entry, std::move(attributes), os.wall_now());
}
Outcome sys_fchmodat2(Linux& os, GuestThread& thread, int directory, const Path& path,
                      ::mode_t mode, Flags<kLookupFlags> flags) {
  return change_mode(os, resolve(os, thread, directory, path.text, flags.value), mode);
}
Outcome sys_fchmodat(Linux& os, GuestThread& thread, int directory, const Path& path,
                     ::mode_t mode) {
  return sys_fchmodat2(os, thread, directory, path, mode, {});
}
Outcome sys_chmod(Linux& os, GuestThread& thread, const Path& path, ::mode_t mode) {
  return sys_fchmodat2(os, thread, AT_FDCWD, path, mode, {});
}
Outcome sys_fchmod(Linux& os, GuestThread& /*thread*/, const Fd& file, ::mode_t mode) {
  return change_mode(os, entry_of(*file), mode);
}

// chown(2): without privileges, the owner can only name itself and its own group. The scripts
// of an image may name anyone, as root does.
Outcome change_owner(Linux& os, const OrErrno<DentryPtr>& entry, ::uid_t user, ::gid_t group) {
  if (!entry) return entry.error();
  const Inode& inode = *(*entry)->inode;
  for (const unsigned id : {user, group}) {
    const bool may_name = id == kGuestUser || os.files().is_image();
    if (id != UINT_MAX && !(may_name && inode.is_own())) return -EPERM;
  }
  Attributes attributes = inode.current_attributes();
  if (user != UINT_MAX) attributes.user = user;
  if (group != UINT_MAX) attributes.group = group;
  if (!inode.is_directory()) attributes.mode = without_privileges(attributes.mode);
  const bool is_change =
      user != UINT_MAX || group != UINT_MAX || attributes.mode != inode.attributes.mode;
  return os.files().set_attributes(*entry, std::move(attributes), os.wall_now(),
                                   is_change ? IN_ATTRIB : 0);
}
Outcome sys_fchownat(Linux& os, GuestThread& thread, int directory, const Path& path, ::uid_t user,
                     ::gid_t group, Flags<kLookupFlags> flags) {
  return change_owner(os, resolve(os, thread, directory, path.text, flags.value), user, group);
}
Outcome sys_chown(Linux& os, GuestThread& thread, const Path& path, ::uid_t user, ::gid_t group) {
  return sys_fchownat(os, thread, AT_FDCWD, path, user, group, {});
}
Outcome sys_lchown(Linux& os, GuestThread& thread, const Path& path, ::uid_t user, ::gid_t group) {
  return sys_fchownat(os, thread, AT_FDCWD, path, user, group, {AT_SYMLINK_NOFOLLOW});
}
Outcome sys_fchown(Linux& os, GuestThread& /*thread*/, const Fd& file, ::uid_t user,
                   ::gid_t group) {
  return change_owner(os, entry_of(*file), user, group);
}

// ---- Times ---------------------------------------------------------------------------------

using Times = std::array<::timespec, 2>;  // of access and of modification
using OldTimes = std::array<::timeval, 2>;
constexpr Times kNow = {{{0, UTIME_NOW}, {0, UTIME_NOW}}};

// A time is clamped, as on ext4, but to the year 2262 and not to 2446.
Nanoseconds chosen_time(const ::timespec& time, Nanoseconds old, Nanoseconds now) {
  if (time.tv_nsec == UTIME_OMIT) return old;
  if (time.tv_nsec == UTIME_NOW) return now;
  return std::clamp<long>(time.tv_sec, INT32_MIN, kNever / kSecond - 1) * kSecond + time.tv_nsec;
}

// The path is argument `path_index`. If it is null, `directory` is the file itself.
Outcome change_times(Linux& os, GuestThread& thread, int directory, std::size_t path_index,
                     const Times& times, int flags) {
  if (times[0].tv_nsec == UTIME_OMIT && times[1].tv_nsec == UTIME_OMIT) return 0;
  OrErrno<DentryPtr> entry;
  if (thread.arg(path_index) == 0 && directory != AT_FDCWD) {
    if (flags != 0) return -EINVAL;
    Fd file;
    if (const int error = file.decode(thread, 0)) return error;
    entry = entry_of(*file);
  } else {
    Path path;
    if (const int error = path.decode(thread, path_index)) return error;
    entry = resolve(os, thread, directory, path.text, flags);
  }
  if (!entry) return entry.error();
  for (const ::timespec& each : times) {
    const bool is_named = each.tv_nsec == UTIME_NOW || each.tv_nsec == UTIME_OMIT;
    if (!is_named && (each.tv_nsec < 0 || each.tv_nsec >= kSecond)) return -EINVAL;
  }
  const Inode& inode = *(*entry)->inode;
  if (!inode.is_own()) {
    if (times[0].tv_nsec != UTIME_NOW || times[1].tv_nsec != UTIME_NOW) return -EPERM;
    if (!inode.permits(W_OK)) return -EACCES;
  }
  Attributes attributes = inode.current_attributes();
  attributes.accessed = chosen_time(times[0], attributes.accessed, os.wall_now());
  attributes.modified = chosen_time(times[1], attributes.modified, os.wall_now());
  // fsnotify_change in include/linux/fsnotify.h.
  const std::uint32_t event = times[0].tv_nsec == UTIME_OMIT   ? IN_MODIFY
                              : times[1].tv_nsec == UTIME_OMIT ? IN_ACCESS
                                                               : IN_ATTRIB;
  return os.files().set_attributes(*entry, std::move(attributes), os.wall_now(), event);
}

Outcome change_old_times(Linux& os, GuestThread& thread, int directory, std::size_t path_index,
                         const OptionalIn<OldTimes>& given) {
  Times times = kNow;
  for (std::size_t n = 0; given && n < times.size(); ++n) {
    const ::timeval& each = (*given)[n];
    if (each.tv_usec < 0 || each.tv_usec >= 1'000'000) return -EINVAL;
    times[n] = {.tv_sec = each.tv_sec, .tv_nsec = each.tv_usec * 1'000};
  }
  return change_times(os, thread, directory, path_index, times, 0);
}

Outcome sys_utimensat(Linux& os, GuestThread& thread, int directory, GuestAddress /*path*/,
                      const OptionalIn<Times>& times, Flags<kLookupFlags> flags) {
  return change_times(os, thread, directory, 1, times.value_or(kNow), flags.value);
}
Outcome sys_futimesat(Linux& os, GuestThread& thread, int directory, GuestAddress /*path*/,
                      const OptionalIn<OldTimes>& times) {
  return change_old_times(os, thread, directory, 1, times);
}
Outcome sys_utimes(Linux& os, GuestThread& thread, GuestAddress /*path*/,
                   const OptionalIn<OldTimes>& times) {
  return change_old_times(os, thread, AT_FDCWD, 0, times);
}
Outcome sys_utime(Linux& os, GuestThread& thread, GuestAddress /*path*/,
                  const OptionalIn<::utimbuf>& given) {
  const Times times = given ? Times{{{given->actime, 0}, {given->modtime, 0}}} : kNow;
  return change_times(os, thread, AT_FDCWD, 0, times, 0);
}

constexpr std::string_view kFixedCounts =
    "The counts of inodes, and the free space of /dev/shm, are constants.";
constexpr std::string_view kNoPipeMode = "A pipe or a socket does not keep the change.";

constexpr std::string_view kTimesNote = "Times end in 2262. Devices do not keep the change.";
constexpr Syscall kRows[] = {
    full<sys_stat>("stat"),
    full<sys_lstat>("lstat"),
    full<sys_fstat>("fstat"),
    full<sys_newfstatat>("newfstatat"),
    full<sys_statx>("statx", "It returns the basic fields, the creation time and the mount id."),
    partial<sys_statfs>("statfs", kFixedCounts),
    partial<sys_fstatfs>("fstatfs", kFixedCounts),
    rejected("ustat", ENOSYS, "It is obsolete: use statfs."),
    rejected("sysfs", ENOSYS, "It is obsolete: read /proc/filesystems."),
    full<sys_access>("access"),
    full<sys_faccessat>("faccessat"),
    full<sys_faccessat2>("faccessat2"),
    full<sys_chmod>("chmod"),
    partial<sys_fchmod>("fchmod", kNoPipeMode),
    full<sys_fchmodat>("fchmodat"),
    full<sys_fchmodat2>("fchmodat2"),
    full<sys_chown>("chown"),
    full<sys_lchown>("lchown"),
    full<sys_fchown>("fchown"),
    full<sys_fchownat>("fchownat"),
    partial<sys_utime>("utime", kTimesNote),
    partial<sys_utimes>("utimes", kTimesNote),
    partial<sys_futimesat>("futimesat", kTimesNote),
    partial<sys_utimensat>("utimensat", kTimesNote),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::attribute_calls
