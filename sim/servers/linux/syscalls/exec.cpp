// System calls that start another program, or that configure the processor for a thread.
#include <asm/prctl.h>
#include <fcntl.h>
#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/kernel/programs.hpp"
#include "sim/servers/linux/syscalls/table.hpp"
#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real::exec_calls {
namespace {

// execve(2), "Limits on size of arguments and environment".
constexpr std::size_t kStringMax = 32 * kPageSize;
constexpr std::size_t kAllStringsMax = std::size_t{6} << 20U;

// Reads a list of strings, and takes their size and that of the pointers from `room`.
int read_strings(const GuestMemory& memory, GuestAddress list, std::size_t& room,
                 std::vector<std::string>& out) {
  for (; list != 0; list += sizeof(GuestAddress)) {
    GuestAddress address = 0;
    if (!memory.read(list, &address, sizeof address)) return -EFAULT;
    if (address == 0) break;
    const std::size_t length = out.emplace_back(memory.text(address, kStringMax)).size();
    const std::size_t size = length + 1 + sizeof address;
    if (length == kStringMax || size > room) return -E2BIG;
    if (char end = 0; !memory.read(address + length, &end, 1)) return -EFAULT;
    room -= size;
  }
  return 0;
}

Outcome execute(Linux& os, GuestThread& thread, ProgramRequest request,
                const ExecuteAddresses& at) {
  GuestProcess& process = *thread.process;
  const std::size_t stack = limit_of(process, RLIMIT_STACK).rlim_cur;
  std::size_t room = std::clamp(stack / 4, kStringMax, kAllStringsMax) - request.path.size() - 1;
  int error = read_strings(thread.memory(), at.arguments, room, request.arguments);
  if (error == 0) error = read_strings(thread.memory(), at.environment, room, request.environment);
  if (error != 0) return error;

  const auto program = find_program(os, &thread, std::move(request));
  if (!program) return program.error().number;
  error = process.guest->prepare_execute(thread.real, program->image, at);
  if (error != 0) return error;
  process.next_program = program->executable->path();
  process.next_executable = program->executable;
  process.next_arguments = program->image.arguments;
  process.next_environment = program->image.environment;
  process.next_name = program->image.name;
  return Outcome::native();
}

Outcome sys_execve(Linux& os, GuestThread& thread, const Path& path, GuestAddress arguments,
                   GuestAddress environment) {
  return execute(os, thread, {.path = path.text},
                 {.empty_string = thread.arg(0) + path.text.size(),
                  .arguments = arguments,
                  .environment = environment});
}

Outcome sys_execveat(Linux& os, GuestThread& thread, int directory, const Path& path,
                     GuestAddress arguments, GuestAddress environment,
                     Flags<AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW> flags) {
  return execute(os, thread, {.directory = directory, .path = path.text, .flags = flags.value},
                 {.empty_string = thread.arg(1) + path.text.size(),
                  .arguments = arguments,
                  .environment = environment});
}

Outcome sys_arch_prctl(Linux& /*os*/, GuestThread& /*thread*/, int option,
                       Out<std::uint64_t> result) {
  switch (option) {
    case ARCH_SET_FS:
    case ARCH_GET_FS:
    case ARCH_SET_GS:
    case ARCH_GET_GS:
      return Outcome::native();
    case ARCH_GET_CPUID:
      return 1;
    case ARCH_SET_CPUID:
      return -ENODEV;
    case ARCH_GET_XCOMP_SUPP:
    case ARCH_GET_XCOMP_PERM:
    case ARCH_GET_XCOMP_GUEST_PERM:
      return result.put(kStateComponents);
    case ARCH_REQ_XCOMP_PERM:
    case ARCH_REQ_XCOMP_GUEST_PERM:
      return -EOPNOTSUPP;
    default:
      return -EINVAL;
  }
}

constexpr std::string_view kExecuteNote =
    "Runs x86-64 ELF files and scripts. Set-user-ID bits have no effect, as on a nosuid mount.";

constexpr Syscall kRows[] = {
    partial<sys_execve>("execve", kExecuteNote).traced(),
    partial<sys_execveat>("execveat", "As execve.").traced(),
    partial<sys_arch_prctl>("arch_prctl",
                            "The processor has no AMX, shadow stack or CPUID faulting, and the "
                            "vDSO cannot be mapped again."),
};
[[maybe_unused]] const bool registered = add_syscalls(kRows);

}  // namespace
}  // namespace rejoin::sim::real::exec_calls
