// The processor that guests see: one fixed model of the level x86-64-v3, with AES. It has no
// RDRAND, RDSEED, RDPID or TSX, whose results differ from run to run.
//
// The host must be able to trap CPUID (arch_prctl(2), ARCH_SET_CPUID). Otherwise, and with
// REJOIN_CPUID=host in the environment, that instruction shows the host's processor.
#pragma once

#include <cstdint>
#include <string>

namespace rejoin::sim::real {

struct CpuidResult {
  std::uint32_t eax = 0;
  std::uint32_t ebx = 0;
  std::uint32_t ecx = 0;
  std::uint32_t edx = 0;
};

// The state components that the processor has: x87, SSE and AVX.
inline constexpr std::uint32_t kStateComponents = 7;

// The first call examines the host, so make it before any GuestWatch exists.
[[nodiscard]] bool traps_cpuid();
// Features that the host lacks are left out.
[[nodiscard]] CpuidResult guest_cpuid(std::uint32_t leaf, std::uint32_t subleaf);
// How the guests' processor differs from the fixed one on this host. Empty: it does not.
[[nodiscard]] const std::string& processor_warning();
// Equal on two hosts if their guests see the same processor.
[[nodiscard]] const std::string& processor_identity();
// /proc/cpuinfo.
[[nodiscard]] std::string cpuinfo_text(int processors);

}  // namespace rejoin::sim::real
