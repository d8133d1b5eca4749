#include "sim/servers/linux/tracer/instruction.hpp"

#include <cstring>
#include <string_view>

namespace rejoin::sim::real {

namespace instruction_decoding {
namespace {

// One character for each opcode:
//   .  no memory operand     x  opaque               j  conditional jump
//   m  ModRM                 s  string (rsi, rdi)    p  hides progress
//   1  ModRM and imm8        z  ModRM and imm16/32   l  leave
//   f  ModRM, compares floating-point numbers        r  ModRM, opaque with a memory operand
//   n  ModRM, computes an address without accessing it
constexpr std::string_view kOneByte =
    "mmmm..xxmmmm..xx"   // 00
    "mmmm..xxmmmm..xx"   // 10
    "mmmm..xxmmmm..xx"   // 20
    "mmmm..xxmmmm..xx"   // 30
    "xxxxxxxxxxxxxxxx"   // 40
    "................"   // 50
    "xxxmxxxx.z.1xxxx"   // 60
    "jjjjjjjjjjjjjjjj"   // 70
    "1zx1mmmmmmmmmnxr"   // 80
    "..........x.xx.."   // 90
    "xxxxssss..ssssss"   // a0
    "................"   // b0
    "11..xx1zxlxxxxxx"   // c0
    "mmmmxxxxfffffrff"   // d0
    "ppppxxxx..x.xxxx"   // e0
    "xxxxx.mm..xx..mm";  // f0
constexpr std::string_view kTwoBytes =
    "xxxxxxxxxxxxxnxx"   // 00
    "mmmmmmmmnnnnnnnn"   // 10
    "xxxxxxxxmmmmmmff"   // 20
    "xxxxxxxxxxxxxxxx"   // 30
    "mmmmmmmmmmmmmmmm"   // 40
    "mmmmmmmmmmmmmmmm"   // 50
    "mmmmmmmmmmmmmmmm"   // 60
    "1111mmm.mmmmmmmm"   // 70
    "jjjjjjjjjjjjjjjj"   // 80
    "mmmmmmmmmmmmmmmm"   // 90
    "xxxr1mxxxxxr1mrm"   // a0
    "mmxrxxmmmx1rmmmm"   // b0
    "mm1m111m........"   // c0
    "mmmmmmmmmmmmmmmm"   // d0
    "mmmmmmmmmmmmmmmm"   // e0
    "mmmmmmmxmmmmmmmx";  // f0
static_assert(kOneByte.size() == 256 && kTwoBytes.size() == 256);

class Decoder {
 public:
  Decoder(const Instruction::Code& code, const ::user_regs_struct& registers)
      : code_(code), registers_(registers) {}

  Instruction run() {
    read_prefixes();
    read_opcode();
    const char form = find_form();
    out_.is_opaque = form == 'x';
    out_.is_string = form == 's';
    out_.is_branch = form == 'j';
    out_.hides_progress = form == 'p' || form == 'f';
    out_.is_pause = map_ == 0 && opcode_ == 0x90 && has_repeat_;
    out_.flags = find_flag_use();
    out_.access_bytes = find_access_bytes();
    if (form == 'l') add(registers_.rbp);
    if (form == 's') {
      add(segment_ + truncated(registers_.rsi));
      add(truncated(registers_.rdi));
    }
    const bool has_operand = std::string_view("m1zfr").find(form) != std::string_view::npos;
    if (has_operand && code_[at_] < 0xc0) read_memory_operand(form);
    return out_;
  }

 private:
  void read_prefixes() {
    constexpr std::string_view kPrefixes = "\x26\x2e\x36\x3e\x64\x65\x66\x67\xf0\xf2\xf3";
    constexpr std::size_t kPrefixesMax = 14;
    for (; at_ < kPrefixesMax; ++at_) {
      const std::uint8_t byte = code_[at_];
      if (kPrefixes.find(static_cast<char>(byte)) == std::string_view::npos) break;
      if (byte == 0x64) segment_ = registers_.fs_base;
      if (byte == 0x65) segment_ = registers_.gs_base;
      if (byte == 0x66) has_short_operand_ = true;
      if (byte == 0x67) has_short_address_ = true;
      if (byte == 0xf0) out_.is_atomic = true;
      if (byte == 0xf3) has_repeat_ = true;
    }
    if ((code_[at_] & 0xf0U) == 0x40) rex_ = code_[at_++];
  }

  void read_opcode() {
    const std::uint8_t first = code_[at_];
    const unsigned second = code_[at_ + 1];
    if (first == 0xc5) {  // two-byte VEX
      map_ = 1;
      at_ += 2;
    } else if (first == 0xc4 || first == 0x62) {  // three-byte VEX, EVEX
      is_evex_ = first == 0x62;
      map_ = second & (is_evex_ ? 0x0fU : 0x1fU);
      rex_ = ~second >> 5U & 3U;
      at_ += is_evex_ ? 4 : 3;
    } else if (first == 0x0f) {
      map_ = second == 0x38 ? 2 : second == 0x3a ? 3 : 1;
      at_ += map_ == 1 ? 1 : 2;
    }
    opcode_ = code_[at_++];
  }

  [[nodiscard]] char find_form() const {
    const unsigned extension = code_[at_] >> 3U & 7U;
    const bool has_memory = code_[at_] < 0xc0;
    switch (map_) {
      case 0:
        if (opcode_ == 0xf6 && extension < 2) return '1';  // test
        if (opcode_ == 0xf7 && extension < 2) return 'z';
        if ((opcode_ | 1U) == 0xc7 && extension != 0) return 'x';               // xabort, xbegin
        if (opcode_ == 0xff && (extension == 3 || extension == 5)) return 'x';  // far call, jump
        if (opcode_ == 0xdd && extension < 4) return 'f';  // not fsave or frstor
        return kOneByte[opcode_];
      case 1:
        if (opcode_ == 0xc7 && extension != 1) return 'x';  // rdrand, rdseed, rdpid, xsavec
        // Of this group only fences, ldmxcsr and stmxcsr: not umwait or fxsave.
        if (opcode_ == 0xae && has_memory && (extension | 1U) == 3) return 'm';
        if (opcode_ == 0xae && (has_repeat_ || has_short_operand_ || extension < 5)) return 'x';
        return kTwoBytes[opcode_];
      case 2: {
        // Gathers, scatters, tile loads and stores, movdir64b.
        const bool is_indirect = (opcode_ & 0xfcU) == 0x90 || (opcode_ & 0xfcU) == 0xa0 ||
                                 (opcode_ & 0xfcU) == 0x48 || opcode_ == 0xf8;
        return is_indirect ? 'x' : 'm';
      }
      case 3:
        return '1';
      default:
        return 'x';
    }
  }

  // Knows only the most common instructions.
  [[nodiscard]] Instruction::Flags find_flag_use() const {
    using Flags = Instruction::Flags;
    const unsigned extension = code_[at_] >> 3U & 7U;
    const auto is_among = [this](std::string_view opcodes) {
      return opcodes.find(static_cast<char>(opcode_)) != std::string_view::npos;
    };
    if (map_ == 1) {  // SSE moves, hints, movzx, movsx
      return is_among("\x10\x11\x1e\x1f\x28\x29\x6f\x7f\xb6\xb7\xbe\xbf") ? Flags::kept
                                                                          : Flags::unknown;
    }
    if (map_ != 0) return Flags::unknown;
    if (opcode_ < 0x40 || (opcode_ & 0xfcU) == 0x80) {  // arithmetic; adc and sbb read the carry
      const unsigned operation = opcode_ < 0x40 ? opcode_ >> 3U : extension;
      return (operation | 1U) == 3 ? Flags::unknown : Flags::overwritten;
    }
    const bool is_test = is_among("\x84\x85\xa8\xa9") || (is_among("\xf6\xf7") && extension == 0);
    if (is_test) return Flags::overwritten;
    const bool moves_or_jumps =
        (opcode_ & 0xf0U) == 0x50 || (opcode_ & 0xf0U) == 0xb0 ||
        is_among("\x63\x88\x89\x8a\x8b\x8d\x90\xc3\xc6\xc7\xc9\xe8\xe9\xeb") ||
        (opcode_ == 0xff && extension >= 2);
    return moves_or_jumps ? Flags::kept : Flags::unknown;
  }

  [[nodiscard]] std::uint64_t find_access_bytes() const {
    if (map_ != 0) {
      const bool is_narrow = map_ == 1 && (opcode_ & 0xf0U) == 0xb0;  // cmpxchg, movzx and others
      if (!is_narrow) return is_evex_ ? 64 : 32;
    } else if ((opcode_ & 0xf8U) == 0xd8) {  // x87
      return 32;
    } else if (opcode_ == 0xff || opcode_ == 0xc9) {
      return 8;
    }
    return (rex_ & 8U) != 0 ? 8 : 4;
  }

  void read_memory_operand(char form) {
    const bool can_increment = map_ == 0 && (rex_ & 8U) != 0 && (code_[at_] >> 3U & 7U) == 0;
    if (form == 'r') out_.is_opaque = true;
    if (map_ == 0 && (opcode_ | 1U) == 0x87) out_.is_atomic = true;  // xchg
    const unsigned mode = code_[at_] >> 6U;
    unsigned base = code_[at_++] & 7U;
    const bool is_relative = mode == 0 && base == 5;
    std::uint64_t address = 0;
    if (base == 4) {
      const unsigned sib = code_[at_++];
      const unsigned index = (sib >> 3U & 7U) | (rex_ & 2U) << 2U;
      if (index != 4) address = general_register(index) << (sib >> 6U);
      base = sib & 7U;
    }
    const bool has_base = mode != 0 || base != 5;
    if (has_base) address += general_register(base | (rex_ & 1U) << 3U);
    if (mode == 1) {
      // EVEX scales the displacement by a size that depends on the opcode: list them all.
      const std::int64_t unit = code_[at_] < 0x80 ? code_[at_] : code_[at_] - 0x100;
      for (std::int64_t scale = 1; scale <= (is_evex_ ? 64 : 1); scale *= 2) {
        add(segment_ + truncated(address + static_cast<std::uint64_t>(unit * scale)));
      }
      ++at_;
    } else if (mode == 2 || !has_base) {
      std::int32_t displacement = 0;
      std::memcpy(&displacement, &code_[at_], sizeof displacement);
      at_ += sizeof displacement;
      address += static_cast<std::uint64_t>(std::int64_t{displacement});
    }
    if (is_relative) address += registers_.rip + at_ + immediate_bytes(form);
    if (mode != 1) add(segment_ + truncated(address));
    const bool is_positive = code_[at_] > 0 && code_[at_] < 0x80;
    out_.increments = can_increment && (opcode_ == 0xff || (opcode_ == 0x83 && is_positive));
  }

  [[nodiscard]] std::size_t immediate_bytes(char form) const {
    if (form == 'z') return has_short_operand_ && (rex_ & 8U) == 0 ? 2 : 4;
    return form == '1' ? 1 : 0;
  }
  [[nodiscard]] std::uint64_t general_register(unsigned number) const {
    const ::user_regs_struct& r = registers_;
    const std::uint64_t all[] = {r.rax, r.rcx, r.rdx, r.rbx, r.rsp, r.rbp, r.rsi, r.rdi,
                                 r.r8,  r.r9,  r.r10, r.r11, r.r12, r.r13, r.r14, r.r15};
    return all[number];
  }
  [[nodiscard]] std::uint64_t truncated(std::uint64_t address) const {
    return has_short_address_ ? address & 0xffff'ffffU : address;
  }
  void add(std::uint64_t address) { out_.addresses[out_.address_count++] = address; }

  const Instruction::Code& code_;
  const ::user_regs_struct& registers_;
  Instruction out_;
  std::size_t at_ = 0;
  std::uint64_t segment_ = 0;
  unsigned rex_ = 0;
  unsigned map_ = 0;
  unsigned opcode_ = 0;
  bool has_short_operand_ = false;
  bool has_short_address_ = false;
  bool has_repeat_ = false;
  bool is_evex_ = false;
};

}  // namespace
}  // namespace instruction_decoding

Instruction decode_instruction(const Instruction::Code& code, const ::user_regs_struct& registers) {
  return instruction_decoding::Decoder(code, registers).run();
}

}  // namespace rejoin::sim::real
