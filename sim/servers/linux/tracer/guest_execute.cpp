// How a guest's thread starts another program. The host's kernel loads a file that the supervisor
// has opened, and the supervisor then removes all traces of the host from the new process.
#include <asm/prctl.h>
#include <elf.h>
#include <fcntl.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "sim/servers/linux/shortcuts/call_site.hpp"
#include "sim/servers/linux/tracer/guest.hpp"
#include "sim/servers/linux/tracer/guest_filter.hpp"
#include "sim/servers/linux/tracer/initial_stack.hpp"
#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real {

namespace new_program {
namespace {

constexpr std::uint64_t kSystemCallBytes = 2;  // of the instruction

void load_call(::pid_t thread, ::user_regs_struct registers, const GuestCall& call) {
  registers.orig_rax = ~0ULL;
  registers.rax = static_cast<unsigned long long>(call.number);
  load_arguments(thread, registers, call.args);
}

// False: the thread is gone.
bool await_stop(::pid_t thread) {
  int status = 0;
  return TEMP_FAILURE_RETRY(::waitpid(thread, &status, __WALL)) == thread && WIFSTOPPED(status);
}

bool run_to_next_stop(::pid_t thread) {
  return ::ptrace(PTRACE_SYSCALL, thread, nullptr, nullptr) == 0 && await_stop(thread);
}

// The thread must be at a system call instruction. The call does not reach the supervisor.
std::uint64_t inject(::pid_t thread, const ::user_regs_struct& registers, GuestCall call) {
  call.args[4] = kSupervisorCall;
  load_call(thread, registers, call);
  for (int stops = 0; stops < 2; ++stops) {
    if (!run_to_next_stop(thread)) return 0;
  }
  return registers_of(thread).rax;
}

// Returns the previous mask. A signal must not come between the steps of an injected call.
std::uint64_t swap_signal_mask(::pid_t thread, std::uint64_t mask) {
  std::uint64_t previous = 0;
  ::ptrace(PTRACE_GETSIGMASK, thread, sizeof previous, &previous);
  ::ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask);
  return previous;
}

// The host's vDSO and its data pages, whose number differs between kernels.
struct HostVdso {
  std::uint64_t bytes_below = 0;  // its ELF header
  std::uint64_t bytes = 0;
};

HostVdso measure_host_vdso() {
  std::FILE* const maps = std::fopen("/proc/self/maps", "re");
  if (maps == nullptr) return {};
  std::uint64_t lowest = UINT64_MAX;
  std::uint64_t highest = 0;
  std::uint64_t header = 0;
  for (char line[512]; std::fgets(line, sizeof line, maps) != nullptr;) {
    const bool is_code = std::strstr(line, " [vdso]") != nullptr;
    if (!is_code && std::strstr(line, " [vvar") == nullptr) continue;
    char* dash = nullptr;
    const std::uint64_t start = std::strtoull(line, &dash, 16);
    lowest = std::min(lowest, start);
    highest = std::max<std::uint64_t>(highest, std::strtoull(dash + 1, nullptr, 16));
    if (is_code) header = start;
  }
  std::fclose(maps);
  return header == 0 ? HostVdso{} : HostVdso{header - lowest, highest - lowest};
}

// Returns the address of the new vDSO.
std::uint64_t replace_vdso(::pid_t thread, const ::user_regs_struct& registers,
                           std::uint64_t host_header) {
  static const HostVdso host = measure_host_vdso();
  if (host_header != 0 && host.bytes != 0) {
    inject(thread, registers, {SYS_munmap, {host_header - host.bytes_below, host.bytes}});
  }
  const std::uint64_t code =
      inject(thread, registers, {SYS_mmap, {0, 2 * kPageSize, PROT_READ | PROT_EXEC, MAP_PRIVATE}});
  inject(thread, registers,
         {SYS_mmap,
          {code + kPageSize, kPageSize, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, 0,
           kPageSize}});
  return code;
}

}  // namespace
}  // namespace new_program

// Only a notification can carry descriptors, and only a ptrace stop can change arguments. So the
// thread first makes a call that is notified, and then repeats its instruction as execveat.
int Guest::prepare_execute(::pid_t thread, ProgramImage program, const ExecuteAddresses& at) {
  using namespace new_program;
  constexpr unsigned long long kNoSuchCall = 9'999;
  const std::uint64_t mask = swap_signal_mask(thread, ~std::uint64_t{0});
  ::user_regs_struct registers = registers_of(thread);
  replaced_arguments_ = {registers.rdi, registers.rsi, registers.rdx,
                         registers.r10, registers.r8,  registers.r9};
  registers.orig_rax = kNoSuchCall;
  ::ptrace(PTRACE_SETREGS, thread, nullptr, &registers);
  if (::ptrace(PTRACE_SYSCALL, thread, nullptr, nullptr) != 0) return -ESRCH;

  ::seccomp_notif call{};
  if (TEMP_FAILURE_RETRY(::ioctl(listener_, SECCOMP_IOCTL_NOTIF_RECV, &call)) != 0) return -ESRCH;
  standing_[thread].notification = call.id;
  const int error =
      std::min({0, install(thread, program.file, kProgramSlot, true),
                program.linker < 0 ? 0 : install(thread, program.linker, kLinkerSlot, true),
                install(thread, clock_.file(), kClockSlot, false)});
  ::seccomp_notif_resp answer{};
  answer.id = call.id;
  TEMP_FAILURE_RETRY(::ioctl(listener_, SECCOMP_IOCTL_NOTIF_SEND, &answer));
  if (!await_stop(thread)) return -ESRCH;

  registers.rip -= kSystemCallBytes;
  load_call(
      thread, registers,
      {SYS_execveat, {kProgramSlot, at.empty_string, at.arguments, at.environment, AT_EMPTY_PATH}});
  ::ptrace(PTRACE_CONT, thread, nullptr, nullptr);
  if (!await_stop(thread)) return -ESRCH;
  swap_signal_mask(thread, mask);
  next_program_ = std::move(program);
  if (error != 0) abandon_execute(thread);
  return error;
}

// A system call leaves the registers of its arguments as they were.
void Guest::abandon_execute(::pid_t thread) {
  if (std::exchange(next_program_, {}).file >= 0) change_arguments(thread, replaced_arguments_);
}

// From the stop for PTRACE_EVENT_EXEC to the program's first instruction.
bool Guest::finish_execute(::pid_t thread) {
  using namespace new_program;
  constexpr long kSystemCall = 0x050f;
  if (!run_to_next_stop(thread)) return false;
  const std::uint64_t mask = swap_signal_mask(thread, ~std::uint64_t{0});
  ::user_regs_struct registers = registers_of(thread);
  const InitialStack stack(GuestMemory(thread), registers.rsp);

  const long code = ::ptrace(PTRACE_PEEKTEXT, thread, registers.rip, nullptr);
  ::ptrace(PTRACE_POKETEXT, thread, registers.rip, (code & ~0xffffL) | kSystemCall);
  const std::uint64_t vdso = replace_vdso(thread, registers, stack.host_value(AT_SYSINFO_EHDR));
  // execve allows CPUID again (arch_prctl(2)).
  if (traps_cpuid()) inject(thread, registers, {SYS_arch_prctl, {ARCH_SET_CPUID, 0}});
  ::ptrace(PTRACE_POKETEXT, thread, registers.rip, code);

  const std::uint64_t stub = vdso + GuestMemory(thread).get<::Elf64_Ehdr>(vdso).e_entry;
  has_call_site_ |= patch_call_sites(
      thread, {.file = next_program_.file, .entry = stack.host_value(AT_ENTRY), .stub = stub});

  // Without a stack the program dies of SIGSEGV, as it does when execve fails this late.
  registers.rsp =
      stack.replace(std::exchange(next_program_, {}), vdso, entropy_, auxiliary_vector_);
  ::ptrace(PTRACE_SETREGS, thread, nullptr, &registers);
  swap_signal_mask(thread, mask);
  return true;
}

}  // namespace rejoin::sim::real
