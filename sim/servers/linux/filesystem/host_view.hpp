// Reads the host's file system for a guest. It leaves out what differs between two machines or two
// checkouts with the same files: times, owners, inode numbers, the umask, and where /app really is.
// A file is named by its origin: the path at which a guest sees it before anything is renamed.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/filesystem/inode.hpp"

namespace rejoin::sim::real {

inline constexpr std::string_view kAppFolder = "/app";  // the scenario's directory
// 2023-01-01: a year before the default date.
inline constexpr Nanoseconds kInitialFileTime = 1'672'531'200 * kSecond;

[[nodiscard]] bool is_at_or_below(std::string_view path, std::string_view directory);
// Without symbolic links. A path that does not exist stays as it is.
[[nodiscard]] std::string canonical_host_path(const std::string& path);

class HostView {
 public:
  // With an empty `app_folder`, /app is that of the root. `initial_time` is the time of its files.
  explicit HostView(const std::string& app_folder, std::string root = {},
                    Nanoseconds initial_time = kInitialFileTime);

  // Shows a directory or a file of the host at `origin`. The innermost mount wins.
  void add_mount(const std::string& origin, const std::string& source) { mounts_[origin] = source; }

  [[nodiscard]] const std::string& root() const { return root_; }
  [[nodiscard]] std::string host_path(const std::string& origin) const;
  // Null if there is no such file.
  [[nodiscard]] std::shared_ptr<Inode> find(const std::string& origin) const;
  // The bytes of a regular file, for reading.
  [[nodiscard]] OrErrno<std::shared_ptr<Contents>> open(const std::string& origin) const;
  // In no particular order.
  [[nodiscard]] std::vector<DirectoryEntry> list(const std::string& origin) const;

  // An inode that exists before the node first starts. Its id follows from its path.
  [[nodiscard]] std::shared_ptr<Inode> initial_inode(const std::string& path, ::mode_t mode) const;

 private:
  using Mounts = TreeMap<std::string, std::string>;

  // Null if the origin is the root's own.
  [[nodiscard]] const Mounts::value_type* mount_of(std::string_view origin) const;
  [[nodiscard]] bool is_left_out(std::string_view origin) const;
  [[nodiscard]] std::string link_target(const std::string& origin) const;

  std::string app_folder_as_given_;
  Mounts mounts_;     // by origin, without symbolic links
  std::string root_;  // empty: the host's own
  Nanoseconds initial_time_;
};

}  // namespace rejoin::sim::real
