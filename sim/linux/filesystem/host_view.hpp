// Reads the host's file system for a guest. It leaves out what differs between two machines or two
// checkouts with the same files: times, owners, inode numbers, the umask, and where /app really is.
// A file is named by its origin: the path at which a guest sees it before anything is renamed.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/linux/filesystem/inode.hpp"

namespace rejoin::sim::real {

inline constexpr std::string_view kAppFolder = "/app";  // the scenario's directory

[[nodiscard]] bool is_at_or_below(std::string_view path, std::string_view directory);
// Without symbolic links. A path that does not exist stays as it is.
[[nodiscard]] std::string canonical_host_path(const std::string& path);

class HostView {
 public:
  // `mounts`: more directories of the host, by the path at which guests see them.
  HostView(const std::string& app_folder, std::map<std::string, std::string> mounts,
           std::string root = {});

  [[nodiscard]] const std::string& root() const { return root_; }
  [[nodiscard]] std::string host_path(const std::string& origin) const;
  // Null if there is no such file.
  [[nodiscard]] std::shared_ptr<Inode> find(const std::string& origin) const;
  // The bytes of a regular file, for reading.
  [[nodiscard]] OrErrno<std::shared_ptr<Contents>> open(const std::string& origin) const;
  // In no particular order.
  [[nodiscard]] std::vector<DirectoryEntry> list(const std::string& origin) const;

  // An inode that exists before the node first starts. Its id follows from its path.
  [[nodiscard]] static std::shared_ptr<Inode> initial_inode(const std::string& path, ::mode_t mode);

 private:
  [[nodiscard]] std::string link_target(const std::string& origin) const;

  std::string app_folder_;  // without symbolic links
  std::string app_folder_as_given_;
  std::map<std::string, std::string> mounts_;
  std::string root_;  // empty: the host's own
};

}  // namespace rejoin::sim::real
