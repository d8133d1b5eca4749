// The stack that a new program starts with: its arguments, its environment and the auxiliary vector
// (System V ABI for AMD64, section 3.4). The host's kernel writes one that describes the host, and
// whose size depends on the kernel's version, so it is replaced.
#pragma once

#include <cstdint>

#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim::real {

class InitialStack {
 public:
  // Reads the stack that the host's kernel has written.
  InitialStack(const GuestMemory& memory, std::uint64_t pointer);

  // An entry of the host's auxiliary vector, or 0.
  [[nodiscard]] std::uint64_t host_value(std::uint64_t key) const;
  // Returns the new stack pointer, or 0 if the stack is too small. `auxiliary` gets the bytes of
  // the new auxiliary vector.
  [[nodiscard]] std::uint64_t replace(const ProgramImage& program, std::uint64_t vdso,
                                      const std::array<std::uint64_t, 2>& entropy,
                                      std::string& auxiliary) const;

 private:
  GuestMemory memory_;
  std::uint64_t pointer_;
  std::array<std::uint64_t, 64> host_values_{};  // by key
};

}  // namespace rejoin::sim::real
