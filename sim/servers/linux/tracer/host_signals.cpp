#include "sim/servers/linux/tracer/host_signals.hpp"

#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/ucontext.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string>

#include "sim/os/file.hpp"

namespace rejoin::sim::real {

namespace {

// PTRACE_GETSIGMASK needs a ptrace stop, but most threads wait in a seccomp notification.
std::uint64_t status_mask(::pid_t thread, std::string_view field) {
  const std::string id = std::to_string(thread);
  const std::string text = os::read_or_empty("/proc/" + id + "/task/" + id + "/status");
  const std::size_t at = text.find(field);
  return at == std::string::npos ? 0 : std::strtoull(&text[at + field.size()], nullptr, 16);
}

// The status of the next ptrace stop. 0: the thread has died.
int next_ptrace_stop(::pid_t thread) {
  int status = 0;
  while (::waitpid(thread, &status, __WALL) < 0 && errno == EINTR) {}
  return WIFSTOPPED(status) ? status : 0;
}

}  // namespace

std::uint64_t host_blocked_signals(::pid_t thread) {
  return status_mask(thread, "\nSigBlk:");
}

std::uint64_t host_caught_signals(::pid_t thread) {
  return status_mask(thread, "\nSigCgt:");
}

std::uint64_t host_blocked_standard_signals(::pid_t thread, os::Descriptor& stat) {
  constexpr int kSpacesBefore = 30;  // between the name and `blocked` (proc(5))
  std::array<char, 1024> text{};
  const auto reads = [&] { return ::pread(stat.get(), text.data(), text.size() - 1, 0) > 0; };
  // execve(2) gives a thread the id of its process, which ends the file of its old one.
  if (!reads()) {
    const std::string id = std::to_string(thread);
    stat = os::Descriptor::open("/proc/" + id + "/task/" + id + "/stat", O_RDONLY);
    if (!reads()) return 0;
  }
  const char* at = std::strrchr(text.data(), ')');
  for (int n = 0; n < kSpacesBefore && at != nullptr; ++n) at = std::strchr(at + 1, ' ');
  return at == nullptr ? 0 : std::strtoull(at, nullptr, 10);
}

::siginfo_t host_signal_info(::pid_t thread) {
  ::siginfo_t out{};
  ::ptrace(PTRACE_GETSIGINFO, thread, nullptr, &out);
  return out;
}

void set_host_signal_info(::pid_t thread, const ::siginfo_t& info) {
  ::ptrace(PTRACE_SETSIGINFO, thread, nullptr, &info);
}

void enter_handler_with_mask(Guest& guest, ::pid_t thread, const ::siginfo_t& info,
                             std::uint64_t mask) {
  // PTRACE_INTERRUPT takes effect before the thread returns to user space (ptrace(2)).
  ::ptrace(PTRACE_INTERRUPT, thread, nullptr, nullptr);
  guest.let_go(thread, {.kind = GuestReply::Kind::result, .value = -EINTR});
  if (next_ptrace_stop(thread) == 0) return;
  std::uint64_t own = 0;
  ::ptrace(PTRACE_GETSIGMASK, thread, sizeof own, &own);
  const std::uint64_t others = ~(std::uint64_t{1} << static_cast<unsigned>(info.si_signo - 1));
  ::ptrace(PTRACE_SETSIGMASK, thread, sizeof others, &others);
  for (int status = 0; status >> 8 != info.si_signo;) {
    ::ptrace(PTRACE_CONT, thread, nullptr, nullptr);
    status = next_ptrace_stop(thread);
    if (status == 0) return;
  }
  const ::user_regs_struct before = registers_of(thread);
  ::ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask);
  set_host_signal_info(thread, info);
  ::ptrace(PTRACE_INTERRUPT, thread, nullptr, nullptr);
  ::ptrace(PTRACE_CONT, thread, nullptr, static_cast<long>(info.si_signo));
  if (next_ptrace_stop(thread) == 0) return;
  const ::user_regs_struct after = registers_of(thread);
  if (after.rsp == before.rsp) return;  // the stack had no room for a frame, and SIGSEGV follows
  // The handler's third argument is the context that sigreturn(2) restores.
  GuestMemory(thread).put(after.rdx + offsetof(::ucontext_t, uc_sigmask), own);
}

}  // namespace rejoin::sim::real
