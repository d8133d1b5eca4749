// The tables of the files in /proc, /sys and /dev. Directories follow from the paths of the rows.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/filesystem/inode.hpp"
#include "sim/servers/linux/filesystem/mount_table.hpp"

namespace rejoin::sim::real::special {

// What a file is about.
struct Subject {
  Linux* os = nullptr;
  const GuestThread* reader = nullptr;
  GuestProcess* process = nullptr;  // null outside of /proc/PID
  GuestThread* thread = nullptr;    // null also for init and for zombies
  bool is_task = false;             // below /proc/PID/task/TID
  std::string item{};               // the component that matched `#`
  int number = 0;                   // its value, if it is a number
};

struct Row {
  // `#` stands for a descriptor, a processor, a terminal, a file of /proc/net or a name of a
  // Family.
  std::string_view path;
  // The contents, or the target of a link. If null, they are `fixed`.
  std::string (*text)(const Subject&) = nullptr;
  ::mode_t mode = S_IFREG | 0444;
  std::string_view fixed{};
  ::dev_t device = 0;  // st_rdev
};

constexpr Row fixed(std::string_view path, std::string_view text) {
  return {.path = path, .fixed = text};
}
// It belongs to root, so a guest cannot write it.
constexpr Row setting(std::string_view path, std::string_view text) {
  return {.path = path, .mode = S_IFREG | 0644, .fixed = text};
}
constexpr Row link_to(std::string_view path, std::string_view target) {
  return {.path = path, .mode = S_IFLNK | 0777, .fixed = target};
}

// The paths start with "PID", for both /proc/PID and /proc/PID/task/TID.
[[nodiscard]] std::span<const Row> process_rows();
[[nodiscard]] std::span<const Row> machine_rows();
// Further rows of both kinds, with LinuxOptions::is_container.
[[nodiscard]] std::span<const Row> container_process_rows();
[[nodiscard]] std::span<const Row> container_machine_rows();

// A directory of /sys in which `#` stands for one of these names. Subject::number is its index.
struct Family {
  std::string_view directory;
  std::vector<std::string> (*names)(Linux&) = nullptr;
};
[[nodiscard]] std::span<const Family> families();

// Device numbers. The high byte is the major number.
inline constexpr ::dev_t kNull = 0x103, kZero = 0x105, kFull = 0x107, kRandom = 0x108,
                         kUrandom = 0x109, kOwnTerminal = 0x500, kMultiplexer = 0x502,
                         kFirstSlave = 0x8800;
[[nodiscard]] std::shared_ptr<OpenFile> open_memory_device(Linux& os, const FileStatus& status);
[[nodiscard]] OrErrno<std::shared_ptr<OpenFile>> open_terminal(const Subject& subject,
                                                               const FileStatus& status, int flags);
// Whether /dev/pts has this number.
[[nodiscard]] bool has_terminal(Linux& os, int number);

// The host's memory use differs from run to run, so every process reports these sizes.
inline constexpr unsigned kVirtualKilobytes = 500'000, kResidentKilobytes = 20'000;

[[nodiscard]] Nanoseconds uptime_of(const Linux& os);
// Agrees with sysinfo(2).
[[nodiscard]] std::uint64_t free_kilobytes(const Subject& subject);
// "0-3\n".
[[nodiscard]] std::string processor_list(const Subject& subject);
[[nodiscard]] std::string diskstats_text(const Subject& subject);
[[nodiscard]] std::string mounts_text(const Subject& subject);
[[nodiscard]] std::string mountinfo_text(const Subject& subject);
[[nodiscard]] std::string maps_text(const Subject& subject);
[[nodiscard]] std::string smaps_text(const Subject& subject);
[[nodiscard]] std::string smaps_rollup_text(const Subject& subject);

}  // namespace rejoin::sim::real::special
