// Extended attributes (xattr(7)), as ext4 without access control lists has them.
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::xattr_calls {

namespace {

// The three ways in which these calls name their file.
template <int kFlags>
struct ByPath : Path {
  [[nodiscard]] OrErrno<DentryPtr> find(Linux& os, const GuestThread& thread) const {
    return resolve(os, thread, AT_FDCWD, text, kFlags);
  }
};
using Followed = ByPath<0>;
using NotFollowed = ByPath<AT_SYMLINK_NOFOLLOW>;
struct ByDescriptor : Fd {
  [[nodiscard]] OrErrno<DentryPtr> find(Linux& /*os*/, const GuestThread& /*thread*/) const {
    return entry_of(*file);
  }
};

// xattr_permission in fs/xattr.c. `access` is R_OK or W_OK.
int check(const OrErrno<DentryPtr>& entry, const std::string& name, int access) {
  if (!entry) return entry.error();
  if (name.empty() || name.size() > XATTR_NAME_MAX) return -ERANGE;
  const Inode& inode = *(*entry)->inode;
  const int denied = access == W_OK ? -EPERM : -ENODATA;
  if (name.starts_with("trusted.") || name.starts_with("security.")) return denied;
  if (!name.starts_with("user.")) return -EOPNOTSUPP;
  if (!inode.is_regular() && !inode.is_directory()) return denied;
  if (!inode.permits(access)) return -EACCES;
  // tmpfs has user attributes only since Linux 6.6.
  if (inode.mount != Mount::disk) return -EOPNOTSUPP;
  return name == "user." ? -EINVAL : 0;
}

// All attributes of a file share one block, in which each has a header of 16 bytes.
bool fits_in_block(const Attributes& attributes) {
  constexpr std::size_t kBlockBytes = 4096;
  constexpr std::size_t kPrefix = std::string_view("user.").size();
  const auto padded = [](std::size_t size) { return (size + 3) / 4 * 4; };
  std::size_t used = 36;
  for (const auto& [name, value] : attributes.extended) {
    used += 16 + padded(name.size() - kPrefix) + padded(value.size());
  }
  return used <= kBlockBytes;
}

// A size of 0 asks for the length.
Outcome put_bytes(const GuestThread& thread, const std::string& bytes, GuestAddress address,
                  std::size_t size) {
  if (size != 0 && size < bytes.size()) return -ERANGE;
  if (size != 0 && !thread.memory().write(address, bytes.data(), bytes.size())) return -EFAULT;
  return static_cast<long>(bytes.size());
}

template <class File>
Outcome sys_setxattr(Linux& os, GuestThread& thread, const File& file, const Path& name,
                     GuestAddress address, std::size_t size,
                     Flags<XATTR_CREATE | XATTR_REPLACE> flags) {
  if (size > XATTR_SIZE_MAX) return -E2BIG;
  std::string value(size, '\0');
  if (!thread.memory().read(address, value.data(), size)) return -EFAULT;
  const auto entry = file.find(os, thread);
  if (const int error = check(entry, name.text, W_OK)) return error;
  Attributes attributes = (*entry)->inode->current_attributes();
  const bool exists = attributes.extended.contains(name.text);
  if (flags.has(exists ? XATTR_CREATE : XATTR_REPLACE)) return exists ? -EEXIST : -ENODATA;
  attributes.extended[name.text] = std::move(value);
  if (!fits_in_block(attributes)) return -ENOSPC;
  return os.files().set_attributes(*entry, std::move(attributes), os.wall_now());
}

template <class File>
Outcome sys_getxattr(Linux& os, GuestThread& thread, const File& file, const Path& name,
                     GuestAddress address, std::size_t size) {
  const auto entry = file.find(os, thread);
  if (const int error = check(entry, name.text, R_OK)) return error;
  const auto& all = (*entry)->inode->attributes.extended;
  const auto found = all.find(name.text);
  return found == all.end() ? -ENODATA : put_bytes(thread, found->second, address, size);
}

template <class File>
Outcome sys_listxattr(Linux& os, GuestThread& thread, const File& file, GuestAddress address,
                      std::size_t size) {
  const auto entry = file.find(os, thread);
  if (!entry) return entry.error();
  std::string names;
  for (const auto& [name, value] : (*entry)->inode->attributes.extended) (names += name) += '\0';
  return put_bytes(thread, names, address, size);
}

template <class File>
Outcome sys_removexattr(Linux& os, GuestThread& thread, const File& file, const Path& name) {
  const auto entry = file.find(os, thread);
  if (const int error = check(entry, name.text, W_OK)) return error;
  Attributes attributes = (*entry)->inode->current_attributes();
  if (attributes.extended.erase(name.text) == 0) return -ENODATA;
  return os.files().set_attributes(*entry, std::move(attributes), os.wall_now());
}

constexpr std::string_view kOnlyUser =
    "Only `user.` attributes, in 4 KiB for each file. Access control lists fail with EOPNOTSUPP.";

constexpr Syscall kRows[] = {
    partial<sys_setxattr<Followed>>("setxattr", kOnlyUser),
    partial<sys_setxattr<NotFollowed>>("lsetxattr", kOnlyUser),
    partial<sys_setxattr<ByDescriptor>>("fsetxattr", kOnlyUser),
    full<sys_getxattr<Followed>>("getxattr"),
    full<sys_getxattr<NotFollowed>>("lgetxattr"),
    full<sys_getxattr<ByDescriptor>>("fgetxattr"),
    full<sys_listxattr<Followed>>("listxattr"),
    full<sys_listxattr<NotFollowed>>("llistxattr"),
    full<sys_listxattr<ByDescriptor>>("flistxattr"),
    full<sys_removexattr<Followed>>("removexattr"),
    full<sys_removexattr<NotFollowed>>("lremovexattr"),
    full<sys_removexattr<ByDescriptor>>("fremovexattr"),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::xattr_calls
