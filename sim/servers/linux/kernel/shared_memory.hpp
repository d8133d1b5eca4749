// Shared memory of a machine by a number (shmget(2)): who may use it is known here, its bytes are
// of the real kernel, in a segment that no other process can find and that is gone with this one.
#pragma once

#include <sys/shm.h>

#include <cstdint>

#include "model/tree_map.hpp"
#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real {

class SharedMemory {
 public:
  struct Segment {
    int real = -1;
    void* here = nullptr;  // keeps it alive
    ::shmid_ds status{};
  };
  SharedMemory() = default;
  SharedMemory(const SharedMemory&) = delete;
  SharedMemory& operator=(const SharedMemory&) = delete;
  ~SharedMemory();

  // Its number, or an errno below 0.
  int find(::key_t key, std::uint64_t size, int flags, int process, Nanoseconds now);
  [[nodiscard]] Segment* segment(int id);
  // How many processes have it in their memory.
  [[nodiscard]] static std::uint64_t users(const Segment& segment);

 private:
  TreeMap<int, Segment> all_;
  int last_ = -1;
};

}  // namespace rejoin::sim::real
