#include "sim/servers/linux/tracer/initial_stack.hpp"

#include <elf.h>

#include <algorithm>
#include <cstring>

#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real {

InitialStack::InitialStack(const GuestMemory& memory, std::uint64_t pointer)
    : memory_(memory), pointer_(pointer) {
  // Read a page at a time: every system call costs more than the copy.
  std::array<std::uint64_t, kPageSize / 8> page{};
  std::uint64_t page_address = 0;
  const auto word = [&](std::uint64_t address) {
    if (const std::uint64_t start = address & ~(kPageSize - 1); start != page_address) {
      page_address = start;
      if (!memory.read(start, page.data(), sizeof page)) page = {};
    }
    return page[(address - page_address) / 8];
  };
  std::uint64_t at = pointer + 8 * (word(pointer) + 2);  // the environment
  while (word(at) != 0) at += 8;
  for (at += 8; word(at) != AT_NULL; at += 16) {
    if (const std::uint64_t key = word(at); key < host_values_.size()) {
      host_values_[key] = word(at + 8);
    }
  }
}

std::uint64_t InitialStack::host_value(std::uint64_t key) const {
  return host_values_[key];
}

std::uint64_t InitialStack::replace(const ProgramImage& program, std::uint64_t vdso,
                                    const std::array<std::uint64_t, 2>& entropy,
                                    std::string& auxiliary) const {
  // The host's kernel builds signal frames. They have this size on a processor with AMX.
  constexpr std::uint64_t kSignalFrameMax = 11'952;
  constexpr std::uint64_t kClockTicks = 100;

  // The strings end where the host's did, so that `ps` on the host still shows the arguments.
  const std::uint64_t end = host_value(AT_EXECFN);
  std::string strings(reinterpret_cast<const char*>(entropy.data()), sizeof entropy);
  const auto add = [&strings](std::string_view text) {
    const std::uint64_t offset = strings.size();
    (strings += text) += '\0';
    return offset;
  };
  const std::uint64_t platform = add("x86_64");
  const std::uint64_t name = add(program.name);
  std::vector<std::uint64_t> words = {program.arguments.size()};
  for (const auto* const list : {&program.arguments, &program.environment}) {
    for (const std::string& each : *list) words.push_back(add(each));
    words.push_back(0);
  }
  const std::uint64_t start = end - strings.size();
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (words[i] != 0) words[i] += start;
  }

  // In the order of Linux 6.1 (create_elf_tables in fs/binfmt_elf.c).
  const std::size_t vector_start = words.size();
  const auto give = [&words](std::uint64_t key, std::uint64_t value) {
    words.push_back(key);
    words.push_back(value);
  };
  give(AT_SYSINFO_EHDR, vdso);
  give(AT_MINSIGSTKSZ, kSignalFrameMax);
  give(AT_HWCAP, guest_cpuid(1, 0).edx);
  give(AT_PAGESZ, kPageSize);
  give(AT_CLKTCK, kClockTicks);
  constexpr std::uint64_t kOfProgram[] = {AT_PHDR, AT_PHENT, AT_PHNUM, AT_BASE, AT_FLAGS, AT_ENTRY};
  for (const std::uint64_t key : kOfProgram) give(key, host_value(key));
  for (std::uint64_t key = AT_UID; key <= AT_EGID; ++key) give(key, kGuestUser);
  give(AT_SECURE, 0);
  give(AT_RANDOM, start);
  give(AT_HWCAP2, 0);
  give(AT_EXECFN, start + name);
  give(AT_PLATFORM, start + platform);
  give(AT_NULL, 0);
  auxiliary.assign(reinterpret_cast<const char*>(&words[vector_start]),
                   8 * (words.size() - vector_start));

  const std::uint64_t pointer = (start - 8 * words.size()) & ~std::uint64_t{15};
  const std::uint64_t lowest = std::min(pointer, pointer_);  // nothing of the old stack remains
  std::string bytes(start - lowest, '\0');
  std::memcpy(bytes.data() + (pointer - lowest), words.data(), 8 * words.size());
  bytes += strings;
  return memory_.write(lowest, bytes.data(), bytes.size()) ? pointer : 0;
}

}  // namespace rejoin::sim::real
