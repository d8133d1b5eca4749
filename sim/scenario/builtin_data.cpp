// The assembler takes the files as they are. CMakeLists.txt writes the list of them, names them as
// what this file depends on, and the root of the sources as where the assembler looks.
#include "sim/scenario/builtin_data.hpp"

#define REJOIN_SCENARIO(name) \
  ".asciz \"" name            \
  "\"\n"                      \
  ".incbin \"scenarios/" name \
  "\"\n"                      \
  ".byte 0\n"

#ifdef __wasm__
#define REJOIN_READ_ONLY ".section .rodata.scenarios,\"\",@\n"
#define REJOIN_READ_ONLY_END                                          \
  ".size rejoin_scenarios, rejoin_scenarios_end - rejoin_scenarios\n" \
  ".size rejoin_scenarios_end, 1\n"
#else
#define REJOIN_READ_ONLY ".pushsection .rodata\n"
#define REJOIN_READ_ONLY_END ".popsection\n"
#endif

asm(REJOIN_READ_ONLY
    ".global rejoin_scenarios\n"
    "rejoin_scenarios:\n"
#include <builtin_files.inc>
    ".global rejoin_scenarios_end\n"
    "rejoin_scenarios_end:\n"
    ".byte 0\n" REJOIN_READ_ONLY_END);
extern "C" const char rejoin_scenarios[];
extern "C" const char rejoin_scenarios_end[];

namespace rejoin::sim {

std::string_view builtin_data() {
  return {rejoin_scenarios, rejoin_scenarios_end};
}

}  // namespace rejoin::sim
