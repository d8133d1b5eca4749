// /proc/PID/maps and smaps. The addresses come from the host's kernel, which lays out memory in the
// same way in every run. Paths, devices and inode numbers are replaced by those that the guest
// sees.
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cinttypes>
#include <cstdlib>
#include <vector>

#include "sim/os/file.hpp"
#include "sim/servers/linux/descriptors/formatted.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/kernel/programs.hpp"

namespace rejoin::sim::real::special {

namespace maps {

namespace {

struct Mapping {
  std::uint64_t start = 0;
  std::uint64_t end = 0;
  std::string line{};
  std::string flags{};  // as smaps has them
};

// Removes the first word and the spaces after it.
std::string take_word(std::string_view& line) {
  const std::string_view out = line.substr(0, line.find(' '));
  line.remove_prefix(std::min(line.find_first_not_of(' ', out.size()), line.size()));
  return std::string(out);
}

// The scenario's directory comes first, because its host path may be visible as well.
DentryPtr find_host_file(FileSystem& files, const std::string& path) {
  const auto at = [&](const std::string& candidate) {
    const DentryPtr entry = resolve(files, candidate).value_or(nullptr);
    return entry && files.host_path(*entry->inode) == path ? entry : nullptr;
  };
  for (std::size_t slash = 0; slash != std::string::npos; slash = path.find('/', slash + 1)) {
    if (DentryPtr entry = at(std::string(kAppFolder) + path.substr(slash))) return entry;
  }
  for (const DiskMount& mount : files.mounts().all()) {
    if (!is_at_or_below(path, mount.source)) continue;
    if (DentryPtr entry = at(mount.origin + path.substr(mount.source.size()))) return entry;
  }
  return at(path.starts_with(files.host_root()) ? path.substr(files.host_root().size()) : path);
}

// The node's own files are memory files on the host.
DentryPtr find_own_file(const Subject& subject, std::uint64_t host_inode) {
  const auto is_it = [host_inode](const DentryPtr& entry) {
    struct ::stat status {};
    return entry && entry->inode->contents &&
           ::fstat(entry->inode->contents->host_file(), &status) == 0 &&
           status.st_ino == host_inode;
  };
  for (const auto& [number, descriptor] : subject.process->files->all()) {
    if (is_it(descriptor.file->dentry)) return descriptor.file->dentry;
  }
  for (const DentryPtr& entry : subject.os->files().changed()) {
    if (is_it(entry)) return entry;
  }
  return nullptr;
}

// The device, the inode number and the name.
struct Backing {
  ::dev_t device = 0;
  std::uint64_t inode = 0;
  std::string name{};
};

Backing backing_of(const Subject& subject, std::string_view name, std::uint64_t host_inode) {
  if (name.starts_with("/memfd:clock")) return {.name = "[vdso]"};
  if (!name.starts_with('/') || name.starts_with("/dev/zero")) return {.name = std::string(name)};
  const DentryPtr entry = name.starts_with(kCopiedProgram) ? subject.process->executable
                          : name.starts_with("/memfd:")
                              ? find_own_file(subject, host_inode)
                              : find_host_file(subject.os->files(), std::string(name));
  if (!entry) return {.name = "/unknown (deleted)"};
  const FileStatus status = entry->inode->status();
  return {status.device, status.id, entry->link_target()};
}

std::vector<Mapping> mappings_of(const Subject& subject) {
  constexpr std::size_t kNameColumn = 73;
  std::vector<Mapping> out;
  if (subject.process->threads.empty()) return out;
  const std::string text =
      os::read_or_empty(formatted("/proc/%d/maps", subject.process->threads.back()->real));
  std::string last_file;
  Backing backing;
  for (std::string_view rest = text; !rest.empty();) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    const std::string range = take_word(line);
    const std::string rights = take_word(line);
    const std::string offset = take_word(line);
    take_word(line);
    const std::string inode = take_word(line);
    // [vdso], [vvar] and [vsyscall] are the host's, and the guest does not use them.
    if (line.starts_with("[v")) continue;
    if (const std::string file = inode + std::string(line); file != last_file) {
      backing = backing_of(subject, line, std::strtoull(inode.c_str(), nullptr, 10));
      last_file = file;
    }
    char* dash = nullptr;
    Mapping& mapping = out.emplace_back();
    if (rights[0] == 'r') mapping.flags += "rd ";
    if (rights[1] == 'w') mapping.flags += "wr ";
    if (rights[2] == 'x') mapping.flags += "ex ";
    if (rights[3] == 's') mapping.flags += "sh ";
    mapping.start = std::strtoull(range.c_str(), &dash, 16);
    mapping.end = std::strtoull(dash + 1, nullptr, 16);
    mapping.line =
        formatted("%s %s %s %02x:%02x %" PRIu64 " ", range.c_str(), rights.c_str(), offset.c_str(),
                  major(backing.device), minor(backing.device), backing.inode);
    if (!backing.name.empty()) mapping.line.resize(std::max(mapping.line.size(), kNameColumn), ' ');
    mapping.line += backing.name + '\n';
  }
  return out;
}

std::string size_line(const char* name, std::uint64_t kilobytes) {
  return formatted("%-16s%8" PRIu64 " kB\n", name, kilobytes);
}

// All resident memory counts as private and dirty.
std::string usage(std::uint64_t kilobytes) {
  return size_line("Rss:", kilobytes) + size_line("Pss:", kilobytes) +
         size_line("Shared_Clean:", 0) + size_line("Shared_Dirty:", 0) +
         size_line("Private_Clean:", 0) + size_line("Private_Dirty:", kilobytes) +
         size_line("Referenced:", kilobytes) + size_line("Anonymous:", kilobytes) +
         size_line("AnonHugePages:", 0) + size_line("Swap:", 0) + size_line("Locked:", 0);
}

}  // namespace

}  // namespace maps

std::string maps_text(const Subject& subject) {
  std::string out;
  for (const maps::Mapping& each : maps::mappings_of(subject)) out += each.line;
  return out;
}

// The nominal resident size is spread over the first mappings.
std::string smaps_text(const Subject& subject) {
  std::string out;
  std::uint64_t left = kResidentKilobytes;
  for (const maps::Mapping& each : maps::mappings_of(subject)) {
    const std::uint64_t size = (each.end - each.start) / 1024;
    const std::uint64_t resident = std::min(size, left);
    left -= resident;
    out += each.line + maps::size_line("Size:", size) + maps::size_line("KernelPageSize:", 4) +
           maps::size_line("MMUPageSize:", 4) + maps::usage(resident) + "VmFlags: " + each.flags +
           "mr \n";
  }
  return out;
}

std::string smaps_rollup_text(const Subject& subject) {
  if (subject.process->threads.empty()) return {};
  return "00400000-7ffffffff000 ---p 00000000 00:00 0                              [rollup]\n" +
         maps::usage(kResidentKilobytes);
}

}  // namespace rejoin::sim::real::special
