// The mounts of a node's disk: its root, /data, volumes and read-only mounts. Programs see each as
// a partition with a device number of its own. They share one Storage, so also its space and
// faults.
//
// Invariant: a mount belongs to a name in a directory, and not to the file that has this name. A
// file that takes the name, as by a rename, is on that mount.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/servers/linux/filesystem/inode.hpp"

namespace rejoin::sim::real {

struct DiskMount {
  enum class Kind : std::uint8_t {
    root,
    implicit,  // /data: it looks like a mount, but files move in and out of it
    volume,
    read_only,
  };
  Kind kind = Kind::root;
  DentryPtr directory{};  // null for the root
  std::string name{};
  std::string origin{};  // as Inode::origin
  std::string source{};  // the host's path; empty: there is none

  [[nodiscard]] std::string path() const;
};

class MountTable {
 public:
  // It replaces a mount at the same name.
  Partition add(DiskMount mount);
  // By partition.
  [[nodiscard]] const std::vector<DiskMount>& all() const { return mounts_; }

  // The partition that a file with this name would be on.
  [[nodiscard]] Partition partition_at(const Dentry& directory, std::string_view name) const;
  // The mount of which the entry is the top. Null if there is none.
  [[nodiscard]] const DiskMount* mounted_at(const Dentry& entry) const;
  [[nodiscard]] bool is_read_only(const Inode& inode) const;
  // Whether a rename or a link between the two fails with EXDEV.
  [[nodiscard]] bool are_apart(const Inode& one, const Inode& other) const;

 private:
  std::vector<DiskMount> mounts_{DiskMount{}};
};

[[nodiscard]] ::dev_t device_of_partition(Partition partition);
// "sda1" for the root.
[[nodiscard]] std::string name_of_partition(Partition partition);
// The id in /proc/PID/mountinfo and statx(2) of the mount with this st_dev. As on Linux, the mounts
// of pipes and sockets have an id that is not listed.
[[nodiscard]] unsigned mount_id_of(::dev_t device);

// The minor numbers of the file systems without a disk.
inline constexpr unsigned kProcMinor = 22, kSysMinor = 21, kDevMinor = 5, kSharedMemoryMinor = 26,
                          kCgroupMinor = 27;
inline constexpr std::string_view kCgroupFolder = "/sys/fs/cgroup";

}  // namespace rejoin::sim::real
