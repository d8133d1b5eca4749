// Chooses the addresses of large mappings. The host's kernel aligns some of them for huge pages,
// depending on its version and on the file system (thp_get_unmapped_area in mm/huge_memory.c), and
// that would move every later mapping. Smaller ones are placed alike by all kernels.
// It also removes MAP_LOCKED, whose success would depend on the host's RLIMIT_MEMLOCK.
#pragma once

#include <sys/mman.h>
#include <sys/types.h>

#include <cstdint>

namespace rejoin::sim::real {

// The filter stops an mmap of at least this size, if it leaves the address to the kernel.
inline constexpr std::uint32_t kLargeMappingBytes = 2U << 20U;

// For a thread in a seccomp stop. True if the call was such an mmap: it then has an address, and
// the thread runs on to the end of the call.
[[nodiscard]] bool begin_large_mapping(::pid_t thread);
// For a thread that is stopped at the end of a call. Restores the arguments of such an mmap.
void end_large_mapping(::pid_t thread);

// The filter also stops a private, writable, anonymous mmap of this size with MAP_NORESERVE.
inline constexpr std::uint32_t kReservationBytes = 64U << 20U;

// For a thread in a seccomp stop. If the call reserves more than the whole limit, as sanitizers do
// for their shadow memory, it does not count toward RLIMIT_DATA, and this returns true.
[[nodiscard]] bool exempt_reservation(::pid_t thread, std::uint64_t limit_bytes);

// It also stops an mmap of this size that makes reserved memory usable, as Go grows its heap.
inline constexpr std::uint32_t kHeapGrowthBytes = 4U << 20U;
inline constexpr unsigned kHeapGrowthFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;

// For a thread in a seccomp stop.
[[nodiscard]] bool grows_heap(::pid_t thread);

[[nodiscard]] std::uint64_t private_resident_bytes(::pid_t thread);

}  // namespace rejoin::sim::real
