// Threads and processes of a machine, as its operating system (Linux) keeps them.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <array>
#include <cstdint>
#include <ctime>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/servers/linux/kernel/scheduler.hpp"
#include "sim/servers/linux/kernel/signal_state.hpp"
#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim::real {

struct AioContext;
class Descriptors;
struct Dentry;
class OpenFile;
class Timer;
struct GuestProcess;

inline constexpr Nanoseconds kNever = INT64_MAX;
inline constexpr Nanoseconds kClockTick = 10'000'000;  // the unit of clock_t
// Saturates at kNever.
[[nodiscard]] constexpr Nanoseconds later_by(Nanoseconds time, Nanoseconds delay) {
  return time > 0 && delay > kNever - time ? kNever : time + delay;
}

// The process that adopts orphans. It has no threads and no real process.
inline constexpr int kInitProcess = 1;

// What a system call came to.
struct Outcome {
  enum class Kind : std::uint8_t {
    result,  // `value`; below 0 an errno
    wait,    // the thread is not ready; when it is woken, the call begins again
    native,  // the real kernel does it
  };
  Kind kind = Kind::result;
  long value = 0;

  Outcome(long result) : value(result) {}  // NOLINT: `return -EINVAL`
  static Outcome wait() { return Outcome(Kind::wait); }
  static Outcome native() { return Outcome(Kind::native); }

 private:
  explicit Outcome(Kind what) : kind(what) {}
};

// Settings that a new thread or process inherits. They can be read back, and change nothing else.
struct ThreadSettings {
  static constexpr std::uint64_t kTimerSlack = 50'000;

  int nice = 0;
  int policy = 0;  // SCHED_OTHER
  bool resets_on_fork = false;
  std::uint64_t affinity = ~std::uint64_t{0};
  int io_priority = 0;
  std::uint32_t personality = 0;
  std::uint64_t timer_slack = kTimerSlack;
  bool has_no_new_privileges = false;
  bool keeps_capabilities = false;
};

struct GuestThread {
  enum class State : std::uint8_t {
    ready,
    waiting,
    held,    // by vfork, until the new process has a program of its own
    leader,  // has ended, and its process has not
    ended,
  };

  ::pid_t real = 0;
  int id = 0;  // as programs know it
  GuestProcess* process = nullptr;
  State state = State::ready;
  std::string name{};       // comm, at most 15 bytes
  Nanoseconds started = 0;  // by Linux::now
  Nanoseconds used = 0;     // processor time

  // ---- The call that it stands at ----
  GuestCall call{};
  bool has_call = false;
  GuestReply reply{};     // to go on with, when there is no call
  bool is_again = false;  // the call has waited, and begins again
  // Why it was woken, besides that something may be ready.
  bool has_timed_out = false;
  bool is_woken = false;         // by name: futex
  bool is_interrupted = false;   // by a signal
  std::optional<long> answer{};  // of something that was asked for and has ended
  std::size_t moved = 0;         // bytes that the call has written so far
  std::array<std::shared_ptr<OpenFile>, 6> argument_files{};  // held until the call returns
  std::shared_ptr<OpenFile> opened{};  // by the call, and not yet a descriptor
  PastBuffer* past_buffer = nullptr;   // while a shortcut of the thread is carried out

  // ---- Before that call ----
  long last_call = -1;
  ThreadScheduling scheduling{};

  // ---- While it waits ----
  std::uint64_t wait = 0;  // counts up: an older one is over
  Nanoseconds deadline = kNever;
  bool follows_wall = false;  // the deadline moves when the wall clock is stepped
  std::uint64_t alarm = 0;    // of the deadline
  bool is_uninterruptible = false;
  std::optional<std::uint64_t> blocked_meanwhile{};  // signals, in place of its own mask
  std::uint64_t awaited_signals = 0;                 // by rt_sigtimedwait(2)

  // ---- Signals ----
  SignalQueue pending{};
  SignalSet assigned_signals = 0;  // of its process, which it was chosen to take
  int changed_signal = 0;          // by a sigaction call that the host has yet to run
  SignalAction changed_action{};
  mutable os::Descriptor host_stat{};               // see host_blocked_standard_signals
  [[nodiscard]] SignalSet pending_signals() const;  // including those of its process

  ThreadSettings settings{};
  std::uint64_t robust_list = 0;   // set_robust_list(2)
  std::uint64_t clear_at_end = 0;  // address of a futex (set_tid_address(2))
  int holds = 0;                   // the thread that waits in vfork for this one

  [[nodiscard]] std::uint64_t arg(std::size_t n) const { return call.args[n]; }
  [[nodiscard]] int int_arg(std::size_t n) const { return static_cast<int>(call.args[n]); }
  [[nodiscard]] GuestMemory memory() const { return GuestMemory(real, past_buffer); }
};

// A waiting thread. It is stale when that wait is over, but always safe to test: the objects of
// ended threads are reused, never freed.
struct Waiter {
  GuestThread* thread = nullptr;
  std::uint64_t wait = 0;
  [[nodiscard]] bool is_current() const {
    return thread->wait == wait && thread->state == GuestThread::State::waiting;
  }
};

// Memory that threads share: a futex is an address in it.
struct AddressSpace {
  // A mapping keeps its file open. Only inotify shows that, so these are the files with a watch.
  std::vector<std::shared_ptr<OpenFile>> mapped_files{};
  TreeMap<std::uint64_t, std::shared_ptr<AioContext>> aio_contexts{};  // io_setup(2)
  unsigned barriers = 0;  // the registered commands of membarrier(2)
};

// A timer that sends a signal.
struct IntervalTimer {
  std::shared_ptr<Timer> timer{};
  int overrun = 0;  // of the signal that was delivered last
};

struct GuestProcess {
  Guest* guest = nullptr;  // with whom it was started
  int id = 0;
  ::pid_t real = 0;
  GuestProcess* parent = nullptr;  // null only for init
  int parent_id = 0;
  int parent_thread = 0;                  // that created it, or took over from that one
  std::vector<GuestProcess*> children{};  // including zombies, oldest first
  int group = 0;
  int session = 0;
  std::vector<GuestThread*> threads{};
  std::shared_ptr<Descriptors> files{};
  std::shared_ptr<AddressSpace> space{};
  std::vector<std::string> arguments{};
  std::vector<std::string> environment{};
  std::string auxiliary_vector{};
  std::string name{};       // comm of its first thread
  Nanoseconds started = 0;  // by Linux::now
  bool is_stopped = false;  // by a signal
  // Linux::start started it, as the first program since the machine booted or `kill_all` ran.
  bool is_main = false;
  bool is_started_program = false;  // by Linux::start
  std::string program{};            // path, as it knows it
  std::string next_program{};       // of an execve under way
  std::string next_name{};
  std::vector<std::string> next_arguments{};
  std::vector<std::string> next_environment{};
  std::shared_ptr<Dentry> executable{};  // /proc/PID/exe; null for init and zombies
  std::shared_ptr<Dentry> next_executable{};
  std::shared_ptr<Dentry> directory{};     // the working directory
  std::shared_ptr<void> directory_hold{};  // see hold_inode
  ::mode_t mask = 022;
  TreeMap<int, ::rlimit> limits{};  // that it has changed
  std::optional<int> status{};      // when it has ended, as waitpid has it
  std::optional<int> change{};      // a stop or continuation that the parent has not waited for
  bool has_executed = false;        // since it was forked
  bool is_subreaper = false;
  ComputingStreak computing{};
  std::optional<Waiter> monitor{};  // the last long sleep of its Go runtime (coalescing.hpp)
  bool is_dumpable = true;
  bool avoids_huge_pages = false;
  int exit_signal = SIGCHLD;
  int parent_death_signal = 0;
  SignalQueue pending{};
  std::shared_ptr<SignalActions> actions{};
  std::vector<GuestThread*> parked{};      // threads that are ready while it is stopped
  std::vector<OpenFile*> process_files{};  // that refer to it
  SignalSet sent_by_others = 0;            // a death by one of these is not reported as a crash
  std::vector<Waiter> awaited_by{};        // wait4 and its like, of a parent
  TreeMap<int, IntervalTimer> timers{};    // those of setitimer(2) have negative ids
  int next_timer = 0;
  Nanoseconds processor_time = 0;  // of all its threads, ended ones included
  Nanoseconds children_time = 0;   // of the descendants that were waited for
  [[nodiscard]] Nanoseconds used() const { return processor_time; }
};

inline SignalSet GuestThread::pending_signals() const {
  return pending.set() | process->pending.set();
}

// The flags of a clone, fork or vfork call.
[[nodiscard]] std::uint64_t clone_flags(const GuestCall& call);
// The resource limit `what`, such as RLIMIT_NOFILE.
[[nodiscard]] ::rlimit limit_of(const GuestProcess& process, int what);

}  // namespace rejoin::sim::real
