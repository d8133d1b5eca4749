#include "sim/servers/host/supervisor/buffered_assertions.hpp"

#include <sstream>
#include "model/input_error.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/host/supervisor/assertions.hpp"
#include "sim/servers/linux/filesystem/open_files.hpp"

namespace rejoin::sim::real {

namespace buffered_assertions {
namespace {

constexpr std::size_t kLineBytesMax = 16U << 10U;

std::string failure_in(std::string_view line) {
  try {
    const auto found = assertion_in(line);
    const bool has_failed = found && found->is_hit && !found->holds &&
                            (found->kind == "always" || found->kind == "unreachable");
    return has_failed ? found->message : "";
  } catch (const InputError&) {
    return {};  // a format string, or the remains of an earlier line
  }
}

std::string failure_between(const GuestMemory& memory, std::uint64_t from, std::uint64_t to) {
  constexpr std::string_view kStart = "\"antithesis_assert\"";
  constexpr std::uint64_t kChunkBytes = 1U << 20U;
  std::string chunk;
  for (; from < to; from += kChunkBytes) {
    chunk.resize(std::min(to - from, kChunkBytes + kStart.size()));
    if (!memory.read(from, chunk.data(), chunk.size())) continue;
    for (std::size_t at = chunk.find(kStart); at != chunk.npos; at = chunk.find(kStart, at + 1)) {
      const std::string text = memory.text(from + at, kLineBytesMax);
      std::string message = failure_in('{' + text.substr(0, text.find('\n')));
      if (!message.empty()) return message;
    }
  }
  return {};
}

// The message of a failed assertion whose line is in the private memory of the process.
std::string failure_in_memory(const GuestThread& thread) {
  constexpr std::uint64_t kMappingBytesMax = std::uint64_t{4} << 30U;  // beyond it, shadow memory
  std::istringstream lines(os::read_or_empty("/proc/" + std::to_string(thread.real) + "/smaps"));
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  for (std::string line; std::getline(lines, line);) {
    char dash = 0;
    if (line.find('-') < line.find(' ')) std::istringstream(line) >> std::hex >> from >> dash >> to;
    if (!line.starts_with("Anonymous:") || line.ends_with(" 0 kB") || to - from > kMappingBytesMax)
      continue;
    std::string message = failure_between(thread.memory(), from, to);
    if (!message.empty()) return message;
  }
  return {};
}

}  // namespace
}  // namespace buffered_assertions

std::string unwritten_assertions(const GuestProcess& process) {
  constexpr std::size_t kBufferBytesMin = 1'000;
  for (const auto& [number, descriptor] : process.files->all()) {
    const auto* const file = dynamic_cast<const RegularFile*>(descriptor.file.get());
    if (file == nullptr || !file->dentry->inode->is_reported || !file->is_writable()) continue;
    // A child that ends leaves the file to its parent.
    if (process.status && descriptor.file.use_count() > 1 && !process.is_started_program) continue;
    const RegularFile::Reporting& state = file->report_state();
    const bool writes_blocks = state.last_write_bytes >= kBufferBytesMin;
    // A program that writes a line in pieces may be killed between two of them.
    if (!state.partial_line.empty() && (writes_blocks || !process.status))
      return "has written only a part of an assertion";
    if (process.threads.empty()) continue;
    const std::string message = buffered_assertions::failure_in_memory(*process.threads.back());
    if (!message.empty())
      return "seems to have the failed assertion \"" + message + "\" in a buffer";
  }
  return {};
}

}  // namespace rejoin::sim::real
