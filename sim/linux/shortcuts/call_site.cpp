#include "sim/linux/shortcuts/call_site.hpp"

#include <elf.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace rejoin::sim::real {

namespace call_site {
namespace {

using namespace std::string_view_literals;

// Syscall6 of Go's runtime: four moves of arguments, `syscall`, and the test for an error.
constexpr std::string_view kCode =
    "\x49\x89\xf2\x48\x89\xfa\x48\x89\xce\x48\x89\xdf\x0f\x05\x48\x3d\x01\xf0\xff\xff\x76"sv;
constexpr std::uint64_t kFunctionAlignment = 16;
// The linker orders packages by their dependencies, and this one has none.
constexpr std::uint64_t kSearchedBytes = std::uint64_t{256} * 1024;

template <class T>
bool read_at(int file, T& out, std::uint64_t offset) {
  return ::pread(file, &out, sizeof out, static_cast<::off_t>(offset)) == sizeof out;
}

std::optional<std::uint64_t> find_in(int file, const ::Elf64_Phdr& segment) {
  std::string code(std::min(segment.p_filesz, kSearchedBytes), '\0');
  if (::pread(file, code.data(), code.size(), static_cast<::off_t>(segment.p_offset)) < 0) {
    return std::nullopt;
  }
  for (std::size_t at = (0 - segment.p_vaddr) % kFunctionAlignment; at < code.size();
       at += kFunctionAlignment) {
    if (std::string_view(code).substr(at).starts_with(kCode)) return segment.p_vaddr + at;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> find(const LoadedProgram& program) {
  ::Elf64_Ehdr header{};
  if (!read_at(program.file, header, 0)) return std::nullopt;
  for (std::uint64_t n = 0; n < header.e_phnum; ++n) {
    ::Elf64_Phdr segment{};
    if (!read_at(program.file, segment, header.e_phoff + n * sizeof segment)) break;
    if ((segment.p_flags & (PF_X | PF_W)) != PF_X) continue;
    if (const auto address = find_in(program.file, segment)) {
      return program.entry - header.e_entry + *address;
    }
  }
  return std::nullopt;
}

}  // namespace
}  // namespace call_site

bool patch_call_site(::pid_t thread, const LoadedProgram& program) {
  const std::optional<std::uint64_t> site = call_site::find(program);
  if (!site) return false;
  std::array<std::uint64_t, 2> words{};
  std::memcpy(words.data(), call_site::kCode.data(), sizeof words);
  if (static_cast<std::uint64_t>(::ptrace(PTRACE_PEEKTEXT, thread, *site, nullptr)) != words[0]) {
    return false;
  }
  // `movabs $stub, %rdx; call *%rdx` takes the place of the moves, which the stub makes instead.
  words[0] = 0xba48U | program.stub << 16U;
  words[1] = program.stub >> 48U | 0xd2ff'0000U | (words[1] & ~std::uint64_t{0xffff'ffffU});
  return ::ptrace(PTRACE_POKETEXT, thread, *site, words[0]) == 0 &&
         ::ptrace(PTRACE_POKETEXT, thread, *site + sizeof words[0], words[1]) == 0;
}

}  // namespace rejoin::sim::real
