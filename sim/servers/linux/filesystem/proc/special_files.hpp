// /proc, /sys and /dev, as the path resolution sees them. Their contents come from the simulated
// machine alone, and a file that is not in the tables of special_tree.hpp does not exist.
//
// Paths are absolute and contain no symbolic links before their last component.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/filesystem/inode.hpp"

namespace rejoin::sim::real {

// lstat(2).
[[nodiscard]] OrErrno<FileStatus> status_of_special(Linux& os, const GuestThread& thread,
                                                    const std::string& path);
[[nodiscard]] OrErrno<std::string> read_special_link(Linux& os, const GuestThread& thread,
                                                     const std::string& path);
// Without `.` and `..`.
[[nodiscard]] std::vector<DirectoryEntry> list_special(Linux& os, const GuestThread& thread,
                                                       const std::string& path);
// Not for directories. With /proc/PID/fd/N, it opens a file that has no name, such as a pipe.
[[nodiscard]] OrErrno<std::shared_ptr<OpenFile>> open_special(Linux& os, const GuestThread& thread,
                                                              const std::string& path, int flags);

// Where a link leads regardless of its text (symlink(7), "Magic links"). Both are null for an
// ordinary link.
struct MagicLink {
  std::shared_ptr<OpenFile> file{};
  DentryPtr entry{};
};
[[nodiscard]] MagicLink magic_link(Linux& os, const GuestThread& thread, const std::string& path);

// By default, standard input is /dev/null, and standard output and error go to the trace.
struct StandardFiles;
void open_standard_files(Linux& os, Descriptors& files, const StandardFiles& instead);

}  // namespace rejoin::sim::real
