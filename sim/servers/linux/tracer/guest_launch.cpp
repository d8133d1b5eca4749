// How a guest begins: a child that lets itself be traced, gives away its system calls, and becomes
// the program.
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/seccomp.h>
#include <linux/securebits.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "sim/servers/linux/tracer/guest.hpp"
#include "sim/servers/linux/tracer/guest_filter.hpp"
#include "sim/servers/linux/tracer/guest_watch.hpp"

namespace rejoin::sim::real {

namespace {

constexpr int kDoor = kClockSlot + 1;  // the socket to the supervisor, until the program starts
constexpr rlim_t kStackBytes = rlim_t{8} << 20U;

enum class LaunchStep : int { none, files, clock, filter };

// What the child says of itself, beside the descriptor of its calls.
struct Report {
  LaunchStep failed{};
  int error = 0;
  bool has_fixed_addresses = false;
};

struct Child {
  int door = -1;
  int page = -1;
  int executable = -1;
  int linker = -1;
  std::uint64_t memory_bytes = 0;
  char* const* arguments = nullptr;
  char* const* environment = nullptr;
  const sock_fprog* filter = nullptr;
};

void tell(const Report& report, int descriptor) {
  Report content = report;
  ::iovec data{&content, sizeof content};
  alignas(::cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> space{};
  ::msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  if (descriptor >= 0) {
    message.msg_control = space.data();
    message.msg_controllen = space.size();
    ::cmsghdr* const head = CMSG_FIRSTHDR(&message);
    head->cmsg_level = SOL_SOCKET;
    head->cmsg_type = SCM_RIGHTS;
    head->cmsg_len = CMSG_LEN(sizeof(int));
    std::memcpy(CMSG_DATA(head), &descriptor, sizeof descriptor);
  }
  ::syscall(SYS_sendmsg, kDoor, &message, MSG_NOSIGNAL, 0, kSupervisorCall);
}

[[noreturn]] void give_up(LaunchStep step) {
  tell({.failed = step, .error = errno}, -1);
  ::_exit(127);
}

// The same for each run, whatever this process was given.
void limit(std::uint64_t memory_bytes) {
  const auto set = [](__rlimit_resource what, rlim_t value) {
    ::rlimit now{};
    ::getrlimit(what, &now);
    now.rlim_cur = std::min(value, now.rlim_max);
    ::setrlimit(what, &now);
  };
  set(RLIMIT_STACK, kStackBytes);
  set(RLIMIT_CORE, 0);
  set(RLIMIT_DATA, memory_bytes);
  for (const auto what :
       {RLIMIT_NOFILE, RLIMIT_AS, RLIMIT_CPU, RLIMIT_MEMLOCK, RLIMIT_NPROC, RLIMIT_SIGPENDING}) {
    set(what, RLIM_INFINITY);
  }
}

// Whoever has started this may be root. Nobody else is.
void drop_rights() {
  for (unsigned long right = 0; ::prctl(PR_CAPBSET_DROP, right, 0, 0, 0) == 0; ++right) {}
  ::prctl(PR_SET_SECUREBITS, SECBIT_NOROOT | SECBIT_NOROOT_LOCKED, 0, 0, 0);
  __user_cap_header_struct head{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  const std::array<__user_cap_data_struct, 2> none{};
  ::syscall(SYS_capset, &head, none.data());
}

[[noreturn]] void become(const Child& child) {
  ::setsid();
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  // First, so that no call here changes errno while the supervisor attaches.
  char may_go = 0;
  if (TEMP_FAILURE_RETRY(::recv(child.door, &may_go, 1, 0)) != 1) ::_exit(127);
  // Not through glibc, which protects two signals that its posix_spawn leaves ignored.
  const std::array<std::uint64_t, 4> default_action{};
  for (int signal = 1; signal < NSIG; ++signal) {
    ::syscall(SYS_rt_sigaction, signal, default_action.data(), nullptr, sizeof(std::uint64_t));
  }
  ::sigset_t none{};
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  limit(child.memory_bytes);
  // Above all that are moved: none of them may be one of the places.
  const int door = ::fcntl(child.door, F_DUPFD, kDoor + 1);
  const int page = ::fcntl(child.page, F_DUPFD, kDoor + 1);
  const int executable = ::fcntl(child.executable, F_DUPFD, kDoor + 1);
  const int linker = ::fcntl(child.linker, F_DUPFD, kDoor + 1);
  if (::dup3(door, kDoor, O_CLOEXEC) < 0 || ::dup2(page, kClockSlot) < 0 ||
      ::dup3(executable, kProgramSlot, O_CLOEXEC) < 0) {
    give_up(LaunchStep::files);
  }
  ::syscall(SYS_close_range, 0, kProgramSlot - 1, 0);
  if (child.linker >= 0 && ::dup3(linker, kLinkerSlot, O_CLOEXEC) < 0) give_up(LaunchStep::files);
  ::syscall(SYS_close_range, kDoor + 1, ~0U, 0);

  // No other flag is inherited: some change the layout of memory.
  const bool is_fixed = ::personality(ADDR_NO_RANDOMIZE) >= 0;
  if (::prctl(PR_SET_TSC, PR_TSC_SIGSEGV, 0, 0, 0) != 0) give_up(LaunchStep::clock);
  drop_rights();
  const int calls = install_filter(*child.filter);
  if (calls < 0) give_up(LaunchStep::filter);
  tell({.has_fixed_addresses = is_fixed}, calls);
  ::syscall(SYS_execveat, kProgramSlot, "", child.arguments, child.environment, AT_EMPTY_PATH);
  ::_exit(127);  // never: who traces it sees the failure
}

// The child shares this process's memory until its execve, as with posix_spawn(3). A fork would
// copy the page tables, and each page would then fault at its next write. The child writes only to
// its stack and to errno, and there is one at a time. Sanitizers do not know that stack.
::pid_t start_child(Child& child) {
  if (kIsSanitized) {
    const ::pid_t id = ::fork();
    if (id == 0) become(child);
    return id;
  }
  alignas(16) static std::array<char, std::size_t{64} * 1024> stack;
  return ::clone([](void* its) -> int { become(*static_cast<const Child*>(its)); },
                 stack.data() + stack.size(), CLONE_VM | SIGCHLD, &child);
}

// The report, and what came with it.
bool hear(int door, Report& report, int& descriptor) {
  ::iovec data{&report, sizeof report};
  alignas(::cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> space{};
  ::msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = space.data();
  message.msg_controllen = space.size();
  ::ssize_t size = -1;
  do {
    size = ::recvmsg(door, &message, MSG_CMSG_CLOEXEC);
  } while (size < 0 && errno == EINTR);
  if (size != static_cast<::ssize_t>(sizeof report)) return false;
  if (const ::cmsghdr* const head = CMSG_FIRSTHDR(&message)) {
    std::memcpy(&descriptor, CMSG_DATA(head), sizeof descriptor);
  }
  return true;
}

std::string problem_of(const Report& report) {
  const std::string why = std::strerror(report.error);
  switch (report.failed) {
    case LaunchStep::files:
      return "there are no descriptors left for it (ulimit -n): " + why;
    case LaunchStep::clock:
      return "the processor's clock cannot be kept from it: " + why;
    case LaunchStep::filter:
      return "its system calls cannot be handed over (" + why +
             "): that takes Linux 5.19, and a place that allows seccomp filters";
    case LaunchStep::none:
      break;
  }
  return "its system calls cannot be handed over";
}

std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<char*> out;
  for (const std::string& each : texts) out.push_back(const_cast<char*>(each.c_str()));
  out.push_back(nullptr);
  return out;
}

}  // namespace

tl::expected<std::unique_ptr<Guest>, std::string> Guest::launch(const GuestOptions& options,
                                                                GuestClock& clock) {
  std::unique_ptr<Guest> out(new Guest(clock));
  if (std::string problem = out->start(options); !problem.empty()) {
    return tl::unexpected(std::move(problem));
  }
  return out;
}

std::string Guest::start(const GuestOptions& options) {
  entropy_ = options.entropy;
  memory_bytes_ = options.memory_bytes;
  next_program_ = options.program;
  if (!GuestWatch::prepare()) return "there is no timer to watch it with (ulimit -i)";
  if (clock_.file() < 0) return "there is no memory for it";
  const std::vector<char*> arguments = pointers_to(options.program.arguments);
  const std::vector<char*> environment = pointers_to(options.program.environment);
  std::array<int, 2> ends{-1, -1};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return std::string("no process can be made for it: ") + std::strerror(errno);
  }
  Child child{.door = ends[1],
              .page = clock_.file(),
              .executable = options.program.file,
              .linker = options.program.linker,
              .memory_bytes = options.memory_bytes,
              .arguments = arguments.data(),
              .environment = environment.data(),
              .filter = &seccomp_filter()};
  first_ = start_child(child);
  ::close(ends[1]);
  const auto close_door = [&](std::string problem) {
    ::close(ends[0]);
    if (first_ > 0) {
      kill(first_);
      (void)bury(first_);
    }
    return problem;
  };
  if (first_ < 0) {
    return close_door(std::string("no process can be made for it: ") + std::strerror(errno));
  }
  constexpr long kOptions = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
                            PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP |
                            PTRACE_O_EXITKILL;
  if (::ptrace(PTRACE_SEIZE, first_, nullptr, reinterpret_cast<void*>(kOptions)) != 0) {
    return close_door(std::string("processes may not be traced here (") + std::strerror(errno) +
                      "): a container needs --cap-add=SYS_PTRACE, a host sysctl "
                      "kernel.yama.ptrace_scope below 2 (below 3 for root)");
  }
  standing_[first_] = {};
  Report report;
  const bool is_heard =
      ::send(ends[0], "", 1, MSG_NOSIGNAL) == 1 && hear(ends[0], report, listener_);
  if (!is_heard || listener_ < 0) return close_door(problem_of(report));
  ::close(ends[0]);
  CorePin::bring(first_);  // only now, because a fork unpins itself as it starts
  has_fixed_addresses_ = report.has_fixed_addresses;
  // Who answers will sleep at once: the other may run on the same processor (Linux 6.6).
  constexpr unsigned long kSyncWakeUp = 1;
  ::ioctl(listener_, SECCOMP_IOW(4, std::uint64_t), kSyncWakeUp);
  return await_program();
}

// From its execve to the first instruction of the program.
std::string Guest::await_program() {
  const auto wait = [this] {
    int status = 0;
    while (::waitpid(first_, &status, __WALL) < 0 && errno == EINTR) {}
    return status;
  };
  const auto is_event = [](int status, int event) {
    return WIFSTOPPED(status) && status >> 16 == event;
  };
  if (!is_event(wait(), PTRACE_EVENT_SECCOMP)) return "it ended before it began";
  ::ptrace(PTRACE_SYSCALL, first_, nullptr, nullptr);
  const int status = wait();
  if (WIFSTOPPED(status) && status >> 16 == 0) {
    ::user_regs_struct r{};
    ::ptrace(PTRACE_GETREGS, first_, nullptr, &r);
    return std::string("it cannot be started: ") + std::strerror(-static_cast<int>(r.rax));
  }
  if (!is_event(status, PTRACE_EVENT_EXEC)) return "it cannot be started";
  if (!finish_execute(first_)) return "it ended before it began";
  return {};
}

Guest::~Guest() {
  GuestWatch::allow_instructions();
  if (listener_ >= 0) ::close(listener_);
}

}  // namespace rejoin::sim::real
