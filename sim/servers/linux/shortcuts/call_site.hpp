// Makes a new program call the stub for shortcuts (page.h).
//
// Go makes its network calls through one or two functions, which are known by their code. Any other
// program stays as it is, and hands all its calls over.
#pragma once

#include <sys/types.h>

#include <cstdint>

namespace rejoin::sim::real {

struct LoadedProgram {
  int file = -1;            // its open ELF file
  std::uint64_t entry = 0;  // AT_ENTRY
  std::uint64_t stub = 0;   // the address of the stub in its vDSO
};

// `thread` is in a ptrace stop before its first instruction. Returns whether it has such a site.
[[nodiscard]] bool patch_call_sites(::pid_t thread, const LoadedProgram& program);

}  // namespace rejoin::sim::real
