#include "sim/servers/linux/tracer/guest_filter.hpp"

#include <asm/prctl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <initializer_list>
#include <vector>

#include "sim/servers/linux/syscalls/table.hpp"
#include "sim/servers/linux/tracer/large_mappings.hpp"

namespace rejoin::sim::real {

namespace {

constexpr auto kNumber = static_cast<unsigned>(offsetof(seccomp_data, nr));
constexpr auto kMachine = static_cast<unsigned>(offsetof(seccomp_data, arch));
// The low half.
constexpr unsigned argument(unsigned index) {
  return static_cast<unsigned>(offsetof(seccomp_data, args)) + index * 8;
}

sock_filter load(unsigned offset) {
  return BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset);
}
sock_filter verdict(unsigned what) {
  return BPF_STMT(BPF_RET | BPF_K, what);
}
// Skips so many instructions if the loaded word is `value`, or else so many.
sock_filter equals(long value, unsigned char skip_if_so, unsigned char skip_else) {
  return BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, static_cast<unsigned>(value), skip_if_so, skip_else);
}
sock_filter keep_bits(unsigned mask) {
  return BPF_STMT(BPF_ALU | BPF_AND | BPF_K, mask);
}

// Stops the calls that large_mappings.hpp describes. It starts and ends with the number loaded.
std::array<sock_filter, 15> large_mapping_rule() {
  constexpr unsigned kPlacement =
      MAP_TYPE | MAP_FIXED | MAP_FIXED_NOREPLACE | MAP_32BIT | MAP_GROWSDOWN | MAP_HUGETLB;
  return {equals(SYS_mmap, 0, 14),
          load(argument(3)),
          sock_filter BPF_STMT(BPF_ALU | BPF_AND | BPF_K, kPlacement),
          equals(MAP_PRIVATE, 1, 0),
          equals(MAP_SHARED, 0, 9),
          load(argument(0)),
          equals(0, 0, 7),
          load(argument(0) + 4),
          equals(0, 0, 5),
          load(argument(1) + 4),
          equals(0, 0, 2),
          load(argument(1)),
          sock_filter BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, kLargeMappingBytes, 0, 1),
          verdict(SECCOMP_RET_TRACE),
          load(kNumber)};
}

// Likewise for reservations.
std::array<sock_filter, 13> reservation_rule() {
  constexpr unsigned kReserving = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
  return {equals(SYS_mmap, 0, 12),
          load(argument(3)),
          keep_bits(kReserving | MAP_TYPE | MAP_HUGETLB),
          equals(kReserving, 0, 8),
          load(argument(2)),
          keep_bits(PROT_WRITE),
          equals(0, 5, 0),
          load(argument(1) + 4),
          equals(0, 0, 2),
          load(argument(1)),
          sock_filter BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, kReservationBytes, 0, 1),
          verdict(SECCOMP_RET_TRACE),
          load(kNumber)};
}

std::vector<sock_filter> make_filter() {
  // Another instruction set would have other numbers for its calls.
  std::vector<sock_filter> out = {load(kMachine), equals(AUDIT_ARCH_X86_64, 1, 0),
                                  verdict(SECCOMP_RET_KILL_PROCESS), load(kNumber)};
  const auto add = [&out](std::initializer_list<sock_filter> more) { out.insert(out.end(), more); };
  add({load(argument(4) + 4), equals(kSupervisorCall >> 32U, 0, 3), load(argument(4)),
       equals(kClockSlot, 0, 1), verdict(SECCOMP_RET_ALLOW), load(kNumber)});
  add({equals(SYS_mmap, 0, 5), load(argument(3)), keep_bits(MAP_LOCKED), equals(0, 1, 0),
       verdict(SECCOMP_RET_TRACE), load(kNumber)});
  for (const sock_filter& each : large_mapping_rule()) out.push_back(each);
  for (const sock_filter& each : reservation_rule()) out.push_back(each);
  add({equals(SYS_mmap, 0, 6), load(argument(3)), equals(kHeapGrowthFlags, 0, 3), load(argument(1)),
       sock_filter BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, kHeapGrowthBytes, 0, 1),
       verdict(SECCOMP_RET_TRACE), load(kNumber)});
  // Go makes this call for each new thread.
  add({equals(SYS_arch_prctl, 0, 4), load(argument(0)), equals(ARCH_SET_FS, 0, 1),
       verdict(SECCOMP_RET_ALLOW), load(kNumber)});
  for (long number = 0; const Syscall* const row : syscall_table()) {
    if (row != nullptr && row->host_mask != 0) {
      add({equals(number, 0, 5), load(argument(row->host_argument)), keep_bits(row->host_mask),
           equals(row->host_value, 0, 1), verdict(SECCOMP_RET_ALLOW), load(kNumber)});
    }
    if (row != nullptr && row->route != CallRoute::notify) {
      add({equals(number, 0, 1),
           verdict(row->route == CallRoute::host ? SECCOMP_RET_ALLOW : SECCOMP_RET_TRACE)});
    }
    ++number;
  }
  add({verdict(SECCOMP_RET_USER_NOTIF)});
  return out;
}

}  // namespace

const sock_fprog& seccomp_filter() {
  static std::vector<sock_filter> code = make_filter();
  static const sock_fprog program{.len = static_cast<unsigned short>(code.size()),
                                  .filter = code.data()};
  return program;
}

int install_filter(const sock_fprog& program) {
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
  // Signals wait until the call that a thread stands at has been answered (Linux 5.19).
  const unsigned long flags =
      SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
  return static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program));
}

}  // namespace rejoin::sim::real
