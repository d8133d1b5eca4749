#include "sim/servers/linux/tracer/memory_map.hpp"

#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <cinttypes>
#include <cstdio>
#include <optional>
#include <string>

#include "model/algo.hpp"

namespace rejoin::sim::real {

namespace memory_map {
namespace {

// `struct procmap_query` of Linux 6.11, which older headers lack.
struct Query {
  static constexpr std::uint64_t kShared = 0x08;
  static constexpr std::uint64_t kCoveringOrNext = 0x10;

  std::uint64_t size = sizeof(Query);
  std::uint64_t query_flags = kCoveringOrNext;
  std::uint64_t address = 0;
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  std::uint64_t flags = 0;
  std::uint64_t page_size = 0;
  std::uint64_t offset = 0;
  std::uint64_t inode = 0;
  std::uint32_t major = 0;
  std::uint32_t minor = 0;
};

// The mappings that overlap [from, to). None if the kernel cannot be asked by address.
std::optional<std::vector<Mapping>> queried(int maps, std::uint64_t from, std::uint64_t to) {
  constexpr unsigned long kProcmapQuery = 0xC0686611;
  std::vector<Mapping> out;
  for (Query query{.address = from}; query.address < to; query = {.address = query.to}) {
    if (::ioctl(maps, kProcmapQuery, &query) != 0) {
      if (errno != ENOENT) return std::nullopt;
      break;
    }
    if (query.from >= to) break;
    out.push_back({.from = query.from,
                   .to = query.to,
                   .offset = query.offset,
                   .device = makedev(query.major, query.minor),
                   .inode = query.inode,
                   .is_shared = (query.flags & Query::kShared) != 0});
  }
  return out;
}

// The same from the text, which is slow for a JVM with its hundreds of mappings.
std::vector<Mapping> parsed(std::FILE* maps, std::uint64_t from, std::uint64_t to) {
  std::vector<Mapping> out;
  Mapping each;
  char sharing = 0;
  unsigned major = 0;
  unsigned minor = 0;
  // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the kernel writes the text
  while (std::fscanf(maps, "%" SCNx64 "-%" SCNx64 " %*3c%c %" SCNx64 " %x:%x %" SCNu64 "%*[^\n]",
                     &each.from, &each.to, &sharing, &each.offset, &major, &minor,
                     &each.inode) == 7 &&
         each.from < to) {
    each.device = makedev(major, minor);
    each.is_shared = sharing == 's';
    if (each.to > from) out.push_back(each);
  }
  return out;
}

}  // namespace
}  // namespace memory_map

std::vector<Mapping> mappings_in(::pid_t process, std::uint64_t from, std::uint64_t to) {
  std::FILE* const maps = std::fopen(("/proc/" + std::to_string(process) + "/maps").c_str(), "re");
  if (maps == nullptr) return {};
  auto found = memory_map::queried(::fileno(maps), from, to);
  std::vector<Mapping> out = found ? std::move(*found) : memory_map::parsed(maps, from, to);
  std::fclose(maps);
  for (Mapping& each : out) {
    each.offset += std::max(from, each.from) - each.from;
    each.from = std::max(from, each.from);
    each.to = std::min(to, each.to);
  }
  return out;
}

bool maps_file(::pid_t process, int descriptor) {
  struct ::stat file {};
  return ::fstat(descriptor, &file) == 0 &&
         algo::any_of(mappings_in(process, 0, UINT64_MAX), [&file](const Mapping& each) {
           return each.inode == file.st_ino && each.device == file.st_dev;
         });
}

}  // namespace rejoin::sim::real
