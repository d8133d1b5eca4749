#include "sim/servers/linux/tracer/large_mappings.hpp"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>

#include <sys/resource.h>
#include <cerrno>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "sim/os/file.hpp"
#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real {

namespace {

// The highest free range below the last mapping before the stack, as the kernel would find it
// without alignment. 0: there is none.
std::uint64_t highest_free_range(::pid_t thread, std::uint64_t size) {
  const std::string maps = os::read_or_empty("/proc/" + std::to_string(thread) + "/maps");
  std::uint64_t found = 0;
  std::uint64_t free_from = 16 * kPageSize;  // vm.mmap_min_addr
  for (std::size_t at = 0, end = maps.find('\n'); end != std::string::npos;
       at = end + 1, end = maps.find('\n', at)) {
    if (std::string_view(maps).substr(at, end - at).ends_with(" [stack]")) break;
    char* dash = nullptr;
    const std::uint64_t start = std::strtoull(&maps[at], &dash, 16);
    if (start >= free_from && start - free_from >= size) found = (start - size) & ~(kPageSize - 1);
    free_from = std::strtoull(dash + 1, nullptr, 16);
  }
  return found;
}

}  // namespace

bool begin_large_mapping(::pid_t thread) {
  ::user_regs_struct registers{};
  ::ptrace(PTRACE_GETREGS, thread, nullptr, &registers);
  if (registers.orig_rax != SYS_mmap) return false;
  if ((registers.r10 & MAP_LOCKED) != 0) {  // repeat the call without the flag
    registers.r10 &= ~static_cast<unsigned long long>(MAP_LOCKED);
    registers.rax = std::exchange(registers.orig_rax, ~0ULL);
    registers.rip -= 2;
    ::ptrace(PTRACE_SETREGS, thread, nullptr, &registers);
    ::ptrace(PTRACE_CONT, thread, nullptr, nullptr);
    return true;
  }
  if (registers.rdi != 0 ||
      (registers.r10 & (MAP_FIXED | MAP_FIXED_NOREPLACE | MAP_32BIT | MAP_GROWSDOWN)) !=
          0) {  // a reservation that has its place
    ::ptrace(PTRACE_CONT, thread, nullptr, nullptr);
    return true;
  }
  registers.rdi = highest_free_range(thread, registers.rsi);
  if (registers.rdi != 0) {
    registers.r10 |= MAP_FIXED_NOREPLACE;  // the filter then sees the call again
  } else {
    registers.orig_rax = ~0ULL;
    registers.rax = static_cast<unsigned long long>(-ENOMEM);
  }
  ::ptrace(PTRACE_SETREGS, thread, nullptr, &registers);
  ::ptrace(PTRACE_SYSCALL, thread, nullptr, nullptr);
  return true;
}

void end_large_mapping(::pid_t thread) {
  ::user_regs_struct registers{};
  ::ptrace(PTRACE_GETREGS, thread, nullptr, &registers);
  if (registers.orig_rax != SYS_mmap) return;
  registers.rdi = 0;
  registers.r10 &= ~static_cast<unsigned long long>(MAP_FIXED_NOREPLACE);
  // Another thread has taken the range while this one waited for the supervisor: start again.
  if (registers.rax == static_cast<unsigned long long>(-EEXIST)) {
    registers.rax = SYS_mmap;
    registers.rip -= 2;
  }
  ::ptrace(PTRACE_SETREGS, thread, nullptr, &registers);
}

bool exempt_reservation(::pid_t thread, std::uint64_t limit_bytes) {
  ::user_regs_struct call{};
  ::ptrace(PTRACE_GETREGS, thread, nullptr, &call);
  if (call.orig_rax != SYS_mmap || call.rsi < limit_bytes || (call.rdx & PROT_WRITE) == 0 ||
      (call.r10 & (MAP_TYPE | MAP_NORESERVE)) != (MAP_PRIVATE | MAP_NORESERVE))
    return false;
  ::rlimit limit{};
  if (::prlimit(thread, RLIMIT_DATA, nullptr, &limit) != 0) return false;
  limit.rlim_cur += std::min<::rlim_t>(call.rsi, limit.rlim_max - limit.rlim_cur);
  return ::prlimit(thread, RLIMIT_DATA, &limit, nullptr) == 0;
}

bool grows_heap(::pid_t thread) {
  ::user_regs_struct call{};
  ::ptrace(PTRACE_GETREGS, thread, nullptr, &call);
  return call.orig_rax == SYS_mmap && call.r10 == kHeapGrowthFlags && (call.rdx & PROT_WRITE) != 0;
}

std::uint64_t private_resident_bytes(::pid_t thread) {
  constexpr std::string_view kField = "RssAnon:";
  const std::string status = os::read_or_empty("/proc/" + std::to_string(thread) + "/status");
  const std::size_t at = status.find(kField);
  return at == std::string::npos ? 0
                                 : std::strtoull(&status[at + kField.size()], nullptr, 10) << 10U;
}

}  // namespace rejoin::sim::real
