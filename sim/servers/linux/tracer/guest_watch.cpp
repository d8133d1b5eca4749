#include "sim/servers/linux/tracer/guest_watch.hpp"

#include <asm/prctl.h>
#include <poll.h>
#include <pthread.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <ctime>
#include <utility>

#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real {

namespace {

// A limit of each wait would set a timer of the processor, which costs a virtual machine as much as
// a system call of a guest.
constexpr ::timespec kTickEvery{.tv_sec = 0, .tv_nsec = GuestWatch::kTick};
::timer_t tick_timer{};
const GuestWatch* current_watch = nullptr;

#if defined(__SANITIZE_THREAD__)
constexpr bool kHandlersRunLate = true;
#elif defined(__has_feature)
constexpr bool kHandlersRunLate = __has_feature(thread_sanitizer);
#else
constexpr bool kHandlersRunLate = false;
#endif

// The kernel refuses to receive into memory that is not all zeros (seccomp_unotify(2)). So a signal
// that writes here ends a wait that is under way, which begins again, and one that is about to
// begin. A poll before each wait would do the same with one system call more.
::seccomp_notif next_notification{};
volatile std::sig_atomic_t has_ticked = 0;
bool is_cpuid_off = false;

void end_wait(int signal) {
  static_cast<volatile ::seccomp_notif&>(next_notification).flags = 1;
  if (signal != SIGCHLD) has_ticked = 1;
}

volatile std::sig_atomic_t is_counter_off = 0;
struct ::sigaction other_fault_action {};

// Children inherit the setting, also through execve(2), and so do threads.
void allow_counter() {
  ::prctl(PR_SET_TSC, PR_TSC_ENABLE, 0, 0, 0);
  is_counter_off = 0;
}

// The instruction runs again. If it faults although the counter is on, the fault is a real one.
void on_supervisor_fault(int signal, ::siginfo_t* details, void* /*context*/) {
  int mode = 0;
  ::prctl(PR_GET_TSC, &mode, 0, 0, 0);
  allow_counter();
  if (mode == PR_TSC_SIGSEGV && details->si_code == SI_KERNEL) return;
  ::sigaction(SIGSEGV, &other_fault_action, nullptr);
  if (details->si_code <= 0) ::raise(signal);
}

bool has_fault_handler = false;

// Guests may not read the processor's clock. Where this thread may not either, nothing has to be
// switched between the two at every call, which takes a virtual machine 2 us. The switch here costs
// more than a handover, so the counter stays off between watches.
void forbid_counter() {
  if (!std::exchange(has_fault_handler, true)) {
    [[maybe_unused]] static const int registered = ::pthread_atfork(nullptr, nullptr, [] {
      if (has_fault_handler) allow_counter();
    });
    struct ::sigaction action {};
    action.sa_sigaction = on_supervisor_fault;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    ::sigaction(SIGSEGV, &action, &other_fault_action);
  }
  if (is_counter_off != 0) return;
  is_counter_off = 1;
  ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV, 0, 0, 0);
}

void mask_ticks(int how) {
  ::sigset_t tick{};
  ::sigemptyset(&tick);
  ::sigaddset(&tick, SIGRTMIN);
  ::pthread_sigmask(how, &tick, nullptr);
}

}  // namespace

bool GuestWatch::prepare() {
  static ::pid_t owner = 0;  // a fork takes no timer along
  if (owner == ::getpid()) return true;
  mask_ticks(SIG_BLOCK);
  struct ::sigaction wake {};
  wake.sa_handler = end_wait;
  wake.sa_flags = SA_RESTART;
  ::sigaction(SIGCHLD, &wake, nullptr);
  ::sigaction(SIGRTMIN, &wake, nullptr);
  ::sigset_t children{};
  ::sigemptyset(&children);
  ::sigaddset(&children, SIGCHLD);
  ::pthread_sigmask(SIG_UNBLOCK, &children, nullptr);

  ::sigevent tick{};
  tick.sigev_notify = SIGEV_SIGNAL;
  tick.sigev_signo = SIGRTMIN;
  if (::timer_create(CLOCK_MONOTONIC, &tick, &tick_timer) != 0) return false;
  tick_after(kTick);
  owner = ::getpid();
  return true;
}

void GuestWatch::tick_after(Nanoseconds delay) {
  const ::itimerspec times{.it_interval = kTickEvery, .it_value = {.tv_sec = 0, .tv_nsec = delay}};
  ::timer_settime(tick_timer, 0, &times, nullptr);
}

GuestWatch::GuestWatch(std::function<void()> on_tick) : on_tick_(std::move(on_tick)) {
  current_watch = this;
  mask_ticks(SIG_UNBLOCK);
  if (!kIsSanitized) forbid_counter();  // the sanitizers' allocators read the clock
  // The same holds for CPUID, which the simulator never executes during a run. execve(2) allows
  // it again for other children.
  if (traps_cpuid() && !std::exchange(is_cpuid_off, true)) {
    ::syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0);
  }
}

GuestWatch::~GuestWatch() {
  current_watch = nullptr;
  mask_ticks(SIG_BLOCK);
}

void GuestWatch::allow_instructions() {
  if (std::exchange(has_fault_handler, false)) {
    allow_counter();
    ::sigaction(SIGSEGV, &other_fault_action, nullptr);
  }
  if (std::exchange(is_cpuid_off, false)) ::syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1);
}

std::optional<::seccomp_notif> GuestWatch::next_call(int listener) {
  if constexpr (kHandlersRunLate) {  // ThreadSanitizer would keep them until the wait is over
    ::pollfd calls{.fd = listener, .events = POLLIN, .revents = 0};
    if (::poll(&calls, 1, 1) <= 0 || (calls.revents & POLLIN) == 0) return std::nullopt;
  }
  std::optional<::seccomp_notif> out;
  if (::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &next_notification) == 0) out = next_notification;
  next_notification = {};
  return out;
}

bool GuestWatch::take_tick() {
  if (has_ticked == 0) return false;
  has_ticked = 0;
  if (current_watch != nullptr && current_watch->on_tick_) current_watch->on_tick_();
  return true;
}

}  // namespace rejoin::sim::real
