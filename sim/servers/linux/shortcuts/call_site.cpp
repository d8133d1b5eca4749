#include "sim/servers/linux/shortcuts/call_site.hpp"

#include <elf.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string_view>

namespace rejoin::sim::real {

namespace call_site {
namespace {

using namespace std::string_view_literals;

// The start of a function. Twelve bytes before its `syscall` are replaced by `movabs` of the stub's
// address and `call`, through a register that those bytes overwrite anyway.
struct Site {
  std::string_view code;
  std::size_t replaced_at;
  std::uint8_t scratch_register;
  std::uint64_t entry;  // the offset in the stub of the code that does the work of those bytes
};
constexpr std::array kSites = {
    // Syscall6, since Go 1.19
    Site{.code =
             "\x49\x89\xf2\x48\x89\xfa\x48\x89\xce\x48\x89\xdf\x0f\x05\x48\x3d\x01\xf0\xff\xff"sv,
         .replaced_at = 0,
         .scratch_register = 2,  // rdx
         .entry = 16},
    // epollwait, up to Go 1.19
    Site{.code = "\x8b\x7c\x24\x08\x48\x8b\x74\x24\x10\x8b\x54\x24\x18\x44\x8b\x54\x24\x1c"
                 "\x49\xc7\xc0\x00\x00\x00\x00\xb8\x19\x01\x00\x00\x0f\x05\x89\x44\x24\x20"sv,
         .replaced_at = 18,
         .scratch_register = 0,  // rax
         .entry = 0},
};
constexpr std::uint64_t kFunctionAlignment = 16;
// Go's linker orders packages by their dependencies, so the runtime comes first.
constexpr std::uint64_t kSearchedBytes = std::uint64_t{768} * 1024;
constexpr std::size_t kScanBytes = std::size_t{32} * 1024;
constexpr std::size_t kCodeBytesMax = 64;

template <class T>
bool read_at(int file, T& out, std::uint64_t offset) {
  return ::pread(file, &out, sizeof out, static_cast<::off_t>(offset)) == sizeof out;
}

bool patch(::pid_t thread, std::uint64_t function, const Site& site, std::uint64_t stub) {
  const std::uint64_t at = function + site.replaced_at;
  std::array<std::uint64_t, 2> words{};
  std::memcpy(words.data(), &site.code[site.replaced_at], sizeof words);
  if (static_cast<std::uint64_t>(::ptrace(PTRACE_PEEKTEXT, thread, at, nullptr)) != words[0]) {
    return false;
  }
  const std::uint64_t target = stub + site.entry;
  const std::uint64_t scratch = site.scratch_register;
  words[0] = 0x48U | (0xb8U + scratch) << 8U | target << 16U;
  words[1] = target >> 48U | 0xffU << 16U | (0xd0U + scratch) << 24U | words[1] >> 32U << 32U;
  return ::ptrace(PTRACE_POKETEXT, thread, at, words[0]) == 0 &&
         ::ptrace(PTRACE_POKETEXT, thread, at + sizeof words[0], words[1]) == 0;
}

// Patches the functions that start in the block at this offset of the file.
bool patch_block(::pid_t thread, const LoadedProgram& program, std::uint64_t offset,
                 std::uint64_t address) {
  std::array<char, kScanBytes + kCodeBytesMax> code{};
  if (::pread(program.file, code.data(), code.size(), static_cast<::off_t>(offset)) < 0) {
    return false;
  }
  bool is_patched = false;
  for (std::size_t at = 0; at < kScanBytes; at += kFunctionAlignment) {
    for (const Site& site : kSites) {
      if (code[at] == site.code[0] && site.code == std::string_view(&code[at], site.code.size())) {
        is_patched |= patch(thread, address + at, site, program.stub);
      }
    }
  }
  return is_patched;
}

}  // namespace
}  // namespace call_site

bool patch_call_sites(::pid_t thread, const LoadedProgram& program) {
  using namespace call_site;
  ::Elf64_Ehdr header{};
  if (!read_at(program.file, header, 0)) return false;
  bool is_patched = false;
  for (std::uint64_t n = 0; n < header.e_phnum; ++n) {
    ::Elf64_Phdr segment{};
    if (!read_at(program.file, segment, header.e_phoff + n * sizeof segment)) break;
    if ((segment.p_flags & (PF_X | PF_W)) != PF_X) continue;
    const std::uint64_t address = program.entry - header.e_entry + segment.p_vaddr;
    const std::uint64_t end = std::min(segment.p_filesz, kSearchedBytes);
    for (std::uint64_t at = (0 - address) % kFunctionAlignment; at < end; at += kScanBytes) {
      is_patched |= patch_block(thread, program, segment.p_offset + at, address + at);
    }
  }
  return is_patched;
}

}  // namespace rejoin::sim::real
