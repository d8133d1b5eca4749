// The mappings of a real process, from /proc/PID/maps.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <vector>

namespace rejoin::sim::real {

struct Mapping {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  std::uint64_t offset = 0;  // in the file
  // Of the host: these identify a file, but must not reach the guest.
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  bool is_shared = false;
};

// The parts of mappings that lie in [from, to), in ascending order.
[[nodiscard]] std::vector<Mapping> mappings_in(::pid_t process, std::uint64_t from,
                                               std::uint64_t to);
// Whether the process maps any part of the file that this process has open as `descriptor`.
[[nodiscard]] bool maps_file(::pid_t process, int descriptor);

}  // namespace rejoin::sim::real
