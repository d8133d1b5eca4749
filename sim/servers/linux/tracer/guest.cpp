#include "sim/servers/linux/tracer/guest.hpp"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <ctime>
#include <utility>

#include "model/check.hpp"
#include "sim/servers/linux/tracer/guest_watch.hpp"
#include "sim/servers/linux/tracer/large_mappings.hpp"
#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real {

namespace {

constexpr int kSystemCallStop = SIGTRAP | 0x80;
constexpr int event_of(int status) {
  return status >> 16;
}

long trace(__ptrace_request what, ::pid_t thread, std::uint64_t address, std::uint64_t data) {
  return ::ptrace(what, thread, reinterpret_cast<void*>(address), reinterpret_cast<void*>(data));
}

void set_registers(::pid_t thread, const ::user_regs_struct& registers) {
  ::ptrace(PTRACE_SETREGS, thread, nullptr, &registers);
}

void set_call(::pid_t thread, const GuestCall& call) {
  ::user_regs_struct r = registers_of(thread);
  r.orig_rax = static_cast<unsigned long long>(call.number);
  load_arguments(thread, r, call.args);
}

int tell_listener(int listener, unsigned long what, void* content) {
  for (;;) {
    const int result = ::ioctl(listener, what, content);
    if (result >= 0 || errno != EINTR) return result;
  }
}

int wait_for(::pid_t thread) {
  int status = 0;
  while (::waitpid(thread, &status, __WALL) < 0) {
    if (errno != EINTR) return 0;
  }
  return status;
}

char* place_in(PastBuffer& buffer, std::uint64_t address, std::size_t size) {
  const std::uint64_t offset = address - buffer.address;
  const bool fits = offset <= buffer.bytes.size() && size <= buffer.bytes.size() - offset;
  return fits ? buffer.bytes.data() + offset : nullptr;
}

}  // namespace

::user_regs_struct registers_of(::pid_t thread) {
  ::user_regs_struct out{};
  ::ptrace(PTRACE_GETREGS, thread, nullptr, &out);
  return out;
}

void load_arguments(::pid_t thread, ::user_regs_struct registers,
                    const std::array<std::uint64_t, 6>& args) {
  registers.rdi = args[0];
  registers.rsi = args[1];
  registers.rdx = args[2];
  registers.r10 = args[3];
  registers.r8 = args[4];
  registers.r9 = args[5];
  set_registers(thread, registers);
}

// ---- Memory --------------------------------------------------------------------------------

bool GuestMemory::read(std::uint64_t address, void* out, std::size_t size) const {
  if (past_ != nullptr) {
    const char* const from = place_in(*past_, address, size);
    if (from != nullptr) std::copy_n(from, size, static_cast<char*>(out));
    return from != nullptr;
  }
  const ::iovec here{out, size};
  const ::iovec there{reinterpret_cast<void*>(address), size};
  return size == 0 ||
         ::process_vm_readv(thread_, &here, 1, &there, 1, 0) == static_cast<::ssize_t>(size);
}

bool GuestMemory::write(std::uint64_t address, const void* data, std::size_t size) const {
  if (past_ != nullptr) {
    char* const to = place_in(*past_, address, size);
    if (to != nullptr) std::copy_n(static_cast<const char*>(data), size, to);
    return to != nullptr;
  }
  const ::iovec here{const_cast<void*>(data), size};
  const ::iovec there{reinterpret_cast<void*>(address), size};
  return size == 0 ||
         ::process_vm_writev(thread_, &here, 1, &there, 1, 0) == static_cast<::ssize_t>(size);
}

std::string GuestMemory::text(std::uint64_t address, std::size_t size_max) const {
  std::string out;
  while (out.size() < size_max) {
    // Up to the end of a page: the next may not be there.
    char part[256];
    const std::uint64_t left = kPageSize - address % kPageSize;
    const std::size_t size = std::min<std::size_t>({sizeof part, left, size_max - out.size()});
    if (!read(address, part, size)) break;
    const std::size_t length = ::strnlen(part, size);
    out.append(part, length);
    if (length < size) break;
    address += size;
  }
  return out;
}

// ---- Going on ------------------------------------------------------------------------------

GuestStop Guest::go_on(::pid_t thread, GuestReply reply) {
  if (pin_.has_moved()) {
    for (const auto& each : standing_) CorePin::bring(each.first);
  }
  Standing& standing = standing_[thread];
  clock_.page().reads = 0;
  if (!release(thread, standing, reply)) {
    standing_.erase(thread);
    return {.kind = GuestStop::Kind::ended, .status = wait_for(thread)};
  }
  return await(thread);
}

GuestStop Guest::execute(::pid_t thread, ::pid_t process, const std::vector<::pid_t>& others) {
  (void)release(thread, standing_[thread], {.kind = GuestReply::Kind::native, .value = 0});
  for (const ::pid_t other : others) (void)bury(other);
  standing_.erase(thread);
  standing_[process] = {};
  return await(process);
}

void Guest::let_go(::pid_t thread, GuestReply reply) {
  (void)release(thread, standing_[thread], reply);
}

bool Guest::finish_making(::pid_t thread, Standing& standing, long id) {
  // To the end of the call, where the result is the real id of what it has made.
  if (!standing.is_released) trace(PTRACE_SYSCALL, thread, 0, 0);
  standing.is_released = false;
  const int status = wait_for(thread);
  if (!WIFSTOPPED(status)) return false;
  ::user_regs_struct registers = registers_of(thread);
  if (static_cast<long>(registers.rax) > 0) {
    registers.rax = static_cast<unsigned long long>(id);
    set_registers(thread, registers);
  }
  return true;
}

int Guest::return_and_stop(::pid_t thread, Standing& standing, long result) {
  trace(PTRACE_INTERRUPT, thread, 0, 0);
  (void)release(thread, standing, {.kind = GuestReply::Kind::result, .value = result});
  const int status = wait_for(thread);
  // A kernel may see the interrupt before the reply, and would then restart the call.
  ::user_regs_struct registers = registers_of(thread);
  registers.rax = static_cast<unsigned long long>(result);
  set_registers(thread, registers);
  return status;
}

void Guest::stop_for_inspection(::pid_t thread) {
  Standing& standing = standing_[thread];
  if (standing.at == Standing::At::call) return_and_stop(thread, standing, -EINTR);
}

std::optional<GuestStop> Guest::step(::pid_t thread, GuestReply& reply, std::int64_t& budget) {
  constexpr long kFirstRestartCode = -512;
  Standing& standing = standing_[thread];
  clock_.page().reads = 0;
  std::optional<int> status;
  if (standing.at == Standing::At::call && reply.kind == GuestReply::Kind::result &&
      reply.value > kFirstRestartCode) {
    status = return_and_stop(thread, standing, reply.value);
    if (event_of(*status) == PTRACE_EVENT_STOP) status.reset();
  } else if (standing.at == Standing::At::made) {
    if (!finish_making(thread, standing, reply.value)) status = SIGKILL;
    standing.at = Standing::At::stop;
  } else if (standing.at != Standing::At::stop || reply.value != 0) {
    return std::nullopt;
  }
  reply = {};
  if (!status) {
    LoopProbe probe(thread);
    probe.advance(budget);
    status = probe.other_stop();
  }
  if (!status) return std::nullopt;
  GuestStop out;
  return understand(thread, *status, out) ? out : await(thread);
}

bool Guest::exceeds_memory(::pid_t thread) {
  constexpr unsigned kCheckEvery = 16;
  return has_reservations_ && memory_checks_++ % kCheckEvery == 0 &&
         private_resident_bytes(thread) > memory_bytes_;
}

bool Guest::release(::pid_t thread, Standing& standing, GuestReply reply) {
  const Standing::At was = std::exchange(standing.at, Standing::At::stop);
  using Kind = GuestReply::Kind;
  preemption_.set_in_host_call(reply.kind == Kind::native);
  if (was == Standing::At::call) {
    const bool is_native = reply.kind == Kind::native;
    ::seccomp_notif_resp answer{};
    answer.id = standing.notification;
    answer.flags = is_native ? SECCOMP_USER_NOTIF_FLAG_CONTINUE : 0;
    if (!is_native && reply.value < 0) answer.error = static_cast<int>(reply.value);
    if (!is_native && reply.value >= 0) answer.val = reply.value;
    return tell_listener(listener_, SECCOMP_IOCTL_NOTIF_SEND, &answer) == 0;
  }
  if (was == Standing::At::made) {
    if (!finish_making(thread, standing, reply.value)) return false;
    return trace(PTRACE_CONT, thread, 0, 0) == 0;
  }
  if (was == Standing::At::execute) {
    if (reply.kind == Kind::result) {  // it is not to happen
      ::user_regs_struct registers = registers_of(thread);
      registers.orig_rax = ~0ULL;
      registers.rax = static_cast<unsigned long long>(reply.value);
      set_registers(thread, registers);
      return trace(PTRACE_CONT, thread, 0, 0) == 0;
    }
    return trace(PTRACE_SYSCALL, thread, 0, 0) == 0;
  }
  const long signal = reply.kind == Kind::signal ? reply.value : 0;
  return trace(PTRACE_CONT, thread, 0, static_cast<std::uint64_t>(signal)) == 0;
}

GuestStop Guest::await(::pid_t thread) {
  GuestStop out;
  preemption_.begin();
  noticed_log_bytes_ = 0;
  bool may_leave_stub = true;
  for (;;) {
    if (const auto asked = GuestWatch::next_call(listener_)) {
      // Nobody else goes on, but one that vfork has held back and that has just been let go.
      CHECK_THAT(static_cast<::pid_t>(asked->pid) == thread);
      standing_[thread] = {.at = Standing::At::call, .notification = asked->id};
      out = {.kind = GuestStop::Kind::call, .call = {.number = asked->data.nr}};
      std::copy(std::begin(asked->data.args), std::end(asked->data.args), out.call.args.begin());
      return out;
    }
    int status = 0;
    const ::pid_t who = ::waitpid(thread, &status, __WALL | WNOHANG);
    if (who == thread && understand(thread, status, out)) return out;
    if (who < 0 && errno == ECHILD) return {.kind = GuestStop::Kind::ended};
    if (!GuestWatch::take_tick()) continue;
    notice_shortcuts();
    const Preemption::Verdict verdict = preemption_.on_tick(thread);
    if (verdict.hangs) return {.kind = GuestStop::Kind::hangs};
    // All threads share the stub's stack. Only once, because a program can write to that page.
    const bool is_in_stub = clock_.page().shortcuts.program_stack != 0;
    if (verdict.spin && is_in_stub && std::exchange(may_leave_stub, false)) {
      trace(PTRACE_CONT, thread, 0, 0);
      continue;
    }
    if (verdict.spin) return {.kind = GuestStop::Kind::spins, .spin = *verdict.spin};
    if (verdict.other_stop && understand(thread, *verdict.other_stop, out)) return out;
  }
}

void Guest::notice_shortcuts() {
  const unsigned log_bytes = clock_.page().shortcuts.log_bytes;
  if (std::exchange(noticed_log_bytes_, log_bytes) != log_bytes) preemption_.begin();
}

bool Guest::understand(::pid_t thread, int status, GuestStop& out) {
  if (!WIFSTOPPED(status)) {
    standing_.erase(thread);
    out = {.kind = GuestStop::Kind::ended, .status = status};
    return true;
  }
  Standing& standing = standing_[thread];
  const std::optional<GuestCall> replaced = std::exchange(standing.replaced, std::nullopt);
  if (replaced) set_call(thread, *replaced);
  switch (event_of(status)) {
    case PTRACE_EVENT_SECCOMP: {
      has_reservations_ |= exempt_reservation(thread, memory_bytes_);
      notice_shortcuts();
      if (grows_heap(thread) && preemption_.on_heap_growth()) {
        out = {.kind = GuestStop::Kind::spins, .spin = Spin::allocates};
        return true;
      }
      if (begin_large_mapping(thread)) return false;
      const ::user_regs_struct r = registers_of(thread);
      standing.at = Standing::At::execute;
      out = {.kind = GuestStop::Kind::execute,
             .call = {.number = static_cast<long>(r.orig_rax),
                      .args = {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}}};
      return true;
    }
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK: {
      unsigned long made = 0;
      ::ptrace(PTRACE_GETEVENTMSG, thread, nullptr, &made);
      const auto other = static_cast<::pid_t>(made);
      (void)wait_for(other);
      if (replaced) set_call(other, *replaced);
      standing_[other] = {};
      standing.at = Standing::At::made;
      if (event_of(status) == PTRACE_EVENT_VFORK) {
        // It waits in the kernel until the other has a program of its own, or is gone.
        standing.is_released = trace(PTRACE_SYSCALL, thread, 0, 0) == 0;
      }
      out = {.kind = GuestStop::Kind::made, .other = other};
      return true;
    }
    case PTRACE_EVENT_EXEC:
      if (!finish_execute(thread)) return false;
      standing.at = Standing::At::stop;
      out = {.kind = GuestStop::Kind::executed};
      return true;
    default:
      break;
  }
  const int signal = WSTOPSIG(status);
  if (signal == kSystemCallStop) {
    abandon_execute(thread);  // if it was an execve, it has failed
    end_large_mapping(thread);
  }
  const bool is_ours = signal == kSystemCallStop || event_of(status) != 0 ||
                       ((signal == SIGSEGV || signal == SIGBUS) && skips_copy_of_stub(thread)) ||
                       (signal == SIGSEGV && emulates_instruction(thread));
  if (is_ours && signal == SIGSEGV && clock_.page().reads >= clock_.page().reads_max) {
    out = {.kind = GuestStop::Kind::spins, .spin = Spin::reads_clock};
    return true;
  }
  if (is_ours) {
    trace(PTRACE_CONT, thread, 0, 0);
    return false;
  }
  out = {.kind = GuestStop::Kind::signal, .number = signal};
  return true;
}

// The program has passed a bad pointer. The stub sees that bytes are left, and makes the real call.
bool Guest::skips_copy_of_stub(::pid_t thread) const {
  constexpr std::uint16_t kRepeatedMove = 0xa4f3;
  if (clock_.page().shortcuts.program_stack == 0) return false;
  ::user_regs_struct r = registers_of(thread);
  if (GuestMemory(thread).get<std::uint16_t>(r.rip) != kRepeatedMove) return false;
  r.rip += sizeof kRepeatedMove;
  set_registers(thread, r);
  return true;
}

// RDTSC, RDTSCP and CPUID fault in a guest, because their results would come from the host.
bool Guest::emulates_instruction(::pid_t thread) {
  ::user_regs_struct r = registers_of(thread);
  std::array<unsigned char, 3> code{};
  if (!GuestMemory(thread).read(r.rip, code.data(), code.size())) return false;
  if (code[0] == 0x0f && code[1] == 0xa2) {
    const CpuidResult result =
        guest_cpuid(static_cast<std::uint32_t>(r.rax), static_cast<std::uint32_t>(r.rcx));
    r.rax = result.eax;
    r.rbx = result.ebx;
    r.rcx = result.ecx;
    r.rdx = result.edx;
    r.rip += 2;
    set_registers(thread, r);
    return true;
  }
  const bool is_rdtsc = code[0] == 0x0f && code[1] == 0x31;
  const bool is_rdtscp = code[0] == 0x0f && code[1] == 0x01 && code[2] == 0xf9;
  if (!is_rdtsc && !is_rdtscp) return false;
  const std::uint64_t ticks = clock_.read_counter();
  r.rax = ticks & 0xffff'ffffU;
  r.rdx = ticks >> 32U;
  if (is_rdtscp) r.rcx = 0;
  r.rip += is_rdtscp ? 3 : 2;
  set_registers(thread, r);
  return true;
}

// ---- Of a thread that stands still ---------------------------------------------------------

int Guest::install(::pid_t thread, int file, int number, bool closes_on_exec) {
  ::seccomp_notif_addfd add{};
  add.id = standing_[thread].notification;
  add.flags = SECCOMP_ADDFD_FLAG_SETFD;
  add.srcfd = static_cast<unsigned>(file);
  add.newfd = static_cast<unsigned>(number);
  add.newfd_flags = closes_on_exec ? O_CLOEXEC : 0;
  const int added = tell_listener(listener_, SECCOMP_IOCTL_NOTIF_ADDFD, &add);
  return added < 0 ? -errno : added;
}

void Guest::change_arguments(::pid_t thread, const std::array<std::uint64_t, 6>& args) {
  load_arguments(thread, registers_of(thread), args);
}

void Guest::replace_clone(::pid_t thread, const std::array<std::uint64_t, 6>& args) {
  const ::user_regs_struct r = registers_of(thread);
  standing_[thread].replaced = GuestCall{.number = static_cast<long>(r.orig_rax),
                                         .args = {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
  set_call(thread, {.number = SYS_clone, .args = args});
}

void Guest::kill(::pid_t process) {
  ::kill(process, SIGKILL);
}

int Guest::bury(::pid_t thread) {
  standing_.erase(thread);
  for (;;) {
    const int status = wait_for(thread);
    if (!WIFSTOPPED(status)) return status;
    trace(PTRACE_CONT, thread, 0, 0);
  }
}

}  // namespace rejoin::sim::real
