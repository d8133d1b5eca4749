// Resolves the paths of system calls to directory entries, as path_resolution(7) describes.
// `directory` is always the descriptor at which a relative path starts, or AT_FDCWD.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/servers/linux/filesystem/inode.hpp"

namespace rejoin::sim::real {

class FileSystem;

// The last component of a path, which need not exist.
struct Place {
  DentryPtr directory{};
  std::string name{};  // empty for the root, and after a magic link
  DentryPtr entry{};   // null: there is no such name
  bool has_trailing_slash = false;

  // False for `.`, `..` and the root, which cannot be created, removed or renamed.
  [[nodiscard]] bool is_ordinary() const { return !name.empty() && name != "." && name != ".."; }
};

enum class LastLink : std::uint8_t {
  follow,
  follow_before_slash,  // lstat(2), O_NOFOLLOW
  keep,                 // calls that create or remove the name
};

// `restrictions` are the RESOLVE_ flags of openat2(2).
[[nodiscard]] OrErrno<Place> locate(Linux& os, const GuestThread& thread, int directory,
                                    std::string_view path, LastLink last,
                                    std::uint64_t restrictions = 0);

// A file that exists. Of `flags`, it reads AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH.
[[nodiscard]] OrErrno<DentryPtr> resolve(Linux& os, const GuestThread& thread, int directory,
                                         std::string_view path, int flags = 0);
// The same without a thread: the path starts at the root, and /proc, /sys and /dev are empty.
[[nodiscard]] OrErrno<DentryPtr> resolve(FileSystem& files, std::string_view path, int flags = 0);

// A name that does not exist, for mkdir(2), link(2) and the like.
[[nodiscard]] OrErrno<Place> locate_new(Linux& os, const GuestThread& thread, int directory,
                                        std::string_view path, bool is_directory = false);
// mknod(2), also for binding a Unix socket. `mode` has the file type; the umask is applied to it.
[[nodiscard]] OrErrno<DentryPtr> create_node(Linux& os, const GuestThread& thread, int directory,
                                             std::string_view path, ::mode_t mode);

// The entry by which the file was opened. A file without one, such as a pipe, gets a detached one.
[[nodiscard]] DentryPtr entry_of(const OpenFile& file);
// fstat(2). Unlike OpenFile::status, it knows the inode of a FIFO.
[[nodiscard]] FileStatus status_of(const OpenFile& file);

}  // namespace rejoin::sim::real
