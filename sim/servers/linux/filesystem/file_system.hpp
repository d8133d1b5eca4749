// The tree of files that a node sees. Its own changes lie over a view of the host's file system,
// and a file of the host is copied to the node's disk before it is first changed.
//
// Invariants:
// 1. Nothing is ever written to the host's file system.
// 2. Storage hears of each change on the disk, and of the directories above it.
// 3. A function that fails has changed nothing that a guest can see.
//
// Not here: paths (path_resolution.hpp), what a power failure loses (storage/), the contents of
// /proc, /sys and /dev (proc/).
#pragma once

#include <sys/inotify.h>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/filesystem/file_locks.hpp"
#include "sim/servers/linux/filesystem/host_view.hpp"
#include "sim/servers/linux/filesystem/inode.hpp"
#include "sim/servers/linux/filesystem/mount_table.hpp"

namespace rejoin::sim::real {

inline constexpr std::string_view kDataFolder = "/data";  // the node's own

class FileSystem {
 public:
  // A writable mount. Its changes go to the node's disk, as all others do.
  struct Volume {
    std::string source{};     // the host's directory or file whose content it starts with
    bool shows_root = false;  // without a source, it starts with what `root` has at its path
  };
  // The keys of the maps are absolute paths of the guest, and may lie below each other. At the same
  // path, a volume wins over a mount, and both win over a text.
  struct Options {
    std::string app_folder{};  // the host's path of /app; empty: /app is that of `root`
    TreeMap<std::string, std::string> texts{};   // files that exist from the start
    std::vector<std::string> shown{};            // host directories to show even below /tmp or /run
    TreeMap<std::string, std::string> mounts{};  // directories and files of the host
    std::uint64_t seed = 0;                      // of the order of directory listings
    std::vector<std::string> read_only{};        // those of `mounts` that cannot be changed
    std::string reported{};  // *.jsonl below this directory are Inode::is_reported
    std::string root{};      // the host's directory that is the guest's /; empty: the host's own
    TreeMap<std::string, Volume> volumes{};
    std::string workdir{};    // a directory that is created if it is missing
    bool mounts_data = true;  // whether /data has its own device even if it is no volume
    Nanoseconds initial_time = kInitialFileTime;  // of the files that exist from the start
  };
  FileSystem(const Options& options, Storage& storage);
  FileSystem(const FileSystem&) = delete;
  FileSystem& operator=(const FileSystem&) = delete;
  ~FileSystem();

  // Reads back what the node's disk has kept, and then calls `done`.
  void recover(std::function<void()> done);

  // ---- Reading. These check no permissions. ----
  [[nodiscard]] const DentryPtr& root() const { return root_; }
  // Null if there is no such name.
  [[nodiscard]] DentryPtr child(const DentryPtr& directory, std::string_view name);
  // In no particular order, and without `.` and `..`.
  [[nodiscard]] std::vector<DirectoryEntry> list(const Inode& directory) const;
  // The position of a name in a listing, from 2 to below INT64_MAX.
  [[nodiscard]] std::int64_t position_of(std::string_view name) const;
  // The bytes of a regular file.
  [[nodiscard]] OrErrno<std::shared_ptr<Contents>> contents(const DentryPtr& file, bool writes);
  // The host's path of a file that the node has not changed. Empty for any other file.
  [[nodiscard]] std::string host_path(const Inode& file) const;

  // Each name of an inode that the node has created or changed on its disk, and the directories
  // above them. A directory comes before its entries.
  [[nodiscard]] std::vector<DentryPtr> changed() const;
  // The paths of the regular files among them.
  [[nodiscard]] std::vector<std::string> written() const;

  // ---- Changing. These check the permissions of directories. Errors are negative errnos. ----
  // `name` must not exist. `mode` has the file type, and `target` is that of a symbolic link.
  OrErrno<DentryPtr> create(const DentryPtr& directory, const std::string& name, ::mode_t mode,
                            Nanoseconds now, const std::string& target = {});
  // O_TMPFILE.
  OrErrno<DentryPtr> create_unnamed(const DentryPtr& directory, ::mode_t mode, Nanoseconds now);
  [[nodiscard]] DentryPtr create_memfd(const std::string& name, Nanoseconds now);
  int link(const DentryPtr& file, const DentryPtr& directory, const std::string& name,
           Nanoseconds now);
  int remove(const DentryPtr& entry, bool is_directory, Nanoseconds now);
  // Replaces the file called `name`, or changes places with it.
  int rename(const DentryPtr& from, const DentryPtr& directory, const std::string& name,
             bool exchanges, Nanoseconds now);
  // Also sets the change time.
  int set_attributes(const DentryPtr& entry, Attributes attributes, Nanoseconds now,
                     std::uint32_t event = IN_ATTRIB);

  [[nodiscard]] Storage& storage() { return storage_; }
  [[nodiscard]] const std::string& host_root() const { return host_.root(); }
  // Whether the root is a container's image, whose programs expect to be privileged.
  [[nodiscard]] bool is_image() const { return is_image_; }
  [[nodiscard]] const MountTable& mounts() const { return mounts_; }
  [[nodiscard]] FileLocks& locks() { return locks_; }

 private:
  // initial_tree.cpp
  // Only the files of `root`.
  FileSystem(std::string root, Storage& storage);
  void add_initial_tree(const Options& options);
  [[nodiscard]] std::string source_in_root(const std::string& path) const;
  void add_standard_directories(const Options& options);
  void add_mount(const std::string& path, const std::string& source,
                 std::optional<DiskMount::Kind> kind);
  DentryPtr add_initial(const std::string& path, ::mode_t mode);

  void assign_partitions(const DentryPtr& top);
  void note_moved(const Dentry& old, const DentryPtr& entry);
  void rebuild(const TreeMap<InodeId, StoredInode>& stored);
  [[nodiscard]] int copy_up(const DentryPtr& entry);
  [[nodiscard]] int import(const DentryPtr& entry);
  [[nodiscard]] OrErrno<std::shared_ptr<Inode>> make_inode(const DentryPtr& directory,
                                                           const std::string& name,
                                                           Attributes attributes, Nanoseconds now);
  [[nodiscard]] int check_removal(const Dentry& entry, bool is_directory) const;
  [[nodiscard]] int check_rename(const Dentry& from, const Dentry& directory, const Dentry* to,
                                 bool exchanges) const;

  Storage& storage_;
  HostView host_;
  MountTable mounts_;
  const std::uint64_t seed_;
  const std::string reported_;
  const bool is_image_ = false;
  FileLocks locks_;
  DentryPtr root_;
  std::uint32_t last_cookie_ = 0;  // of inotify
  InodeId last_memory_id_ = 1;     // of /dev/shm and memfd_create(2)
};

}  // namespace rejoin::sim::real
