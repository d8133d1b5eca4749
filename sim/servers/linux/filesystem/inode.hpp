// The objects of a file system in memory: inodes, and the directory entries that name them.
//
// Invariants:
// 1. A file has one Inode, however many names and descriptors it has.
// 2. A Dentry follows renames. Whoever holds one keeps the file, also after it is removed.
// 3. A directory has exactly one Dentry.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/filesystem/storage/storage.hpp"

namespace rejoin::sim::real {

// The error is a negative errno.
template <class T>
using OrErrno = tl::expected<T, int>;

struct Dentry;
struct Pipe;
struct InotifyWatch;
using DentryPtr = std::shared_ptr<Dentry>;

enum class Mount : std::uint8_t {
  disk,
  shared_memory,  // /dev/shm
  memfd,
  special,  // /proc, /sys and /dev, and files without a name, such as pipes
};

// An index into the MountTable. 0 is the root.
using Partition = std::uint32_t;

struct Inode {
  Inode() = default;
  Inode(const Inode&) = delete;
  Inode& operator=(const Inode&) = delete;
  ~Inode();

  InodeId id = 0;
  Mount mount = Mount::disk;
  Partition partition = 0;
  Attributes attributes{};
  std::uint64_t links = 1;     // names; a directory also counts `.` and each `..`
  Storage* storage = nullptr;  // null until the node creates or changes it on its disk
  // The guest's path at which the host's file or directory first showed through. Empty: none does.
  std::string origin{};

  std::shared_ptr<Contents> contents{};     // of a regular file, unless it is the host's
  std::weak_ptr<Contents> host_contents{};  // while the host's file is open
  std::uint64_t host_size = 0;
  int executions = 0;        // programs that run from it
  int writers = 0;           // open files that may write it
  bool is_linkable = false;  // O_TMPFILE without O_EXCL, until it has a name
  bool is_reported = false;  // what is written goes to LinuxListener::on_reported instead

  // Of a directory. A null entry hides the host's. The host's are added when they are looked up.
  TreeMap<std::string, DentryPtr> entries{};
  std::weak_ptr<Pipe> pipe{};             // of a FIFO, while it is open
  std::shared_ptr<FileStatus> special{};  // of Mount::special, as of the lookup
  std::vector<InotifyWatch*> watches{};
  int open_files = 0;

  [[nodiscard]] bool is_directory() const { return S_ISDIR(attributes.mode); }
  [[nodiscard]] bool is_regular() const { return S_ISREG(attributes.mode); }
  [[nodiscard]] bool is_link() const { return S_ISLNK(attributes.mode); }
  // With the times of the last write, which only `contents` has seen.
  [[nodiscard]] Attributes current_attributes() const;
  [[nodiscard]] FileStatus status() const;
  // Whether programs have the rights of its owner. They keep those when they give a file away.
  [[nodiscard]] bool is_own() const {
    return mount != Mount::special || attributes.user == kGuestUser;
  }
  // `access`: R_OK, W_OK and X_OK.
  [[nodiscard]] bool permits(int access) const;
  // Updates the access time, as the mount option relatime does.
  void mark_read(Nanoseconds now);
};

struct Dentry {
  DentryPtr parent{};  // null for the root
  std::string name{};
  std::shared_ptr<Inode> inode{};
  bool is_removed = false;

  // Absolute, and without symbolic links.
  [[nodiscard]] std::string path() const;
  // The same as /proc shows it: a removed file has the suffix " (deleted)".
  [[nodiscard]] std::string link_target() const;
  // Whether it is `other`, or lies below it.
  [[nodiscard]] bool is_within(const Dentry& other) const;
};

struct DirectoryEntry {
  std::string name{};
  std::uint64_t id = 0;
  unsigned char type = 0;  // DT_REG and so on
};

// The entries in memory, each directory before its own. The first is `top`.
[[nodiscard]] std::vector<DentryPtr> entries_from(const DentryPtr& top);

[[nodiscard]] std::string join_path(std::string_view directory, std::string_view name);

}  // namespace rejoin::sim::real
