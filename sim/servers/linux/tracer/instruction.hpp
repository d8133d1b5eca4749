// Decodes just enough of an x86-64 instruction to list the memory that it can access.
//
// Invariant: the list may name too much, but never too little. An instruction for which that is
// hard to ensure is reported as opaque. Encodings: Intel SDM, volume 2, chapter 2 and appendix A.
#pragma once

#include <sys/user.h>

#include <array>
#include <cstddef>
#include <cstdint>

namespace rejoin::sim::real {

struct Instruction {
  enum class Flags : std::uint8_t {
    unknown,
    kept,         // it neither reads nor writes the arithmetic flags
    overwritten,  // it writes all of them, and reads none
  };
  // The longest instruction has 15 bytes. The rest lets the decoder look ahead without checks.
  using Code = std::array<std::uint8_t, 32>;

  // It enters the kernel, exposes the trap flag, reads something other than registers and memory,
  // or accesses memory that is not listed.
  bool is_opaque = false;
  bool is_atomic = false;
  bool is_pause = false;
  bool is_string = false;
  bool is_branch = false;  // on the flags
  // It can bring a loop closer to its end although the flags stay the same.
  bool hides_progress = false;
  // It adds a positive constant to 8 bytes of memory, and sets only the flags besides.
  bool increments = false;
  Flags flags = Flags::unknown;
  // Besides the top of the stack.
  std::array<std::uint64_t, 8> addresses{};
  std::size_t address_count = 0;
  std::uint64_t access_bytes = 0;  // at most, at each address; 64 or less
};

// The instruction that is about to run with these registers.
[[nodiscard]] Instruction decode_instruction(const Instruction::Code& code,
                                             const ::user_regs_struct& registers);

}  // namespace rejoin::sim::real
