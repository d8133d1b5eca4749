// The operating system that a real program sees: its threads, its time, its files and its network
// are those of one simulated machine.
//
// Invariants:
// 1. Which thread goes on is drawn from the seed, and changes at system calls, or where a
//    thread spins (scheduler.cpp).
// 2. Time passes by what programs ask for, never by how long they take.
//
// Not here: what single calls do (syscalls/table.hpp), how threads are held (Guest).
#pragma once

#include <csignal>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/diagnosis.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/kernel/futexes.hpp"
#include "sim/servers/linux/kernel/semaphores.hpp"
#include "sim/servers/linux/kernel/shared_memory.hpp"
#include "sim/servers/linux/kernel/signals.hpp"
#include "sim/servers/linux/kernel/thread.hpp"
#include "sim/servers/linux/kernel/timers.hpp"
#include "sim/servers/linux/network/network.hpp"
#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim {
struct KnownSpins;
}

namespace rejoin::sim::real {

struct StallOptions {
  Nanoseconds longest = 0;  // 0: threads never stall
  std::uint32_t per_million_calls = 0;
  std::int64_t instructions = 0;
};

struct LinuxOptions {
  int processors = 1;
  std::uint64_t memory_bytes = 0;  // of one process, and what it is told that its machine has
  std::string host_name{};
  bool shows_calls = false;       // a line for each system call
  Nanoseconds patience = kNever;  // of the real processor, for a thread without a system call
  StallOptions stalls{};
  KnownSpins* spins = nullptr;    // of the cluster; may be null
  bool coalesces_timers = false;  // see coalescing.hpp
  bool has_clock_noise = true;    // see clock_noise.h
  bool is_container = true;       // whether /proc and /sys have the rows of container_files.cpp
};

// In place of an empty input, and of lines for people.
struct StandardFiles {
  std::shared_ptr<OpenFile> input{};
  std::shared_ptr<OpenFile> output{};
  std::shared_ptr<OpenFile> errors{};
};

struct Command {
  std::string program{};  // path, as guests know it
  std::vector<std::string> arguments{};
  std::vector<std::string> environment{};
  std::string folder{};
};

// Whom it tells what happens to its programs.
class LinuxListener {
 public:
  virtual ~LinuxListener() = default;
  virtual void on_line(std::string_view line) = 0;  // a program has written it
  // A program that `Linux::start` started has ended, with a status as from waitpid(2). The end of
  // the main program stops the machine.
  virtual void on_exit(const GuestProcess& process, int status) = 0;
  // A process that a program started has died of a fault signal, such as SIGSEGV, which no other
  // process had sent to it.
  virtual void on_crash(const GuestProcess& process, int signal) = 0;
  // Such a process has exited with an error status, or died of any other signal.
  virtual void on_child_error(const GuestProcess& /*process*/) {}
  virtual void on_failure(const Diagnosis& what) = 0;
  // A program runs code of this file: an executable, a script or a library. `host_file` is open.
  virtual void on_code_file(const std::string& path, int host_file) = 0;
  // A write to a file on a node that runs a sanitizer, whose report may be redirected there.
  virtual void on_sanitized_write(std::string_view data) = 0;
  // The process is about to write to its standard output or error.
  virtual void on_writer(const GuestProcess& /*process*/) {}
  // A program has written the line to a file that is Inode::is_reported.
  virtual void on_reported(std::string_view /*line*/) {}
  // With LinuxOptions::shows_calls.
  virtual void on_call(const std::string& /*text*/) {}
  // A system call has ended or begun to wait. The thread still has its arguments.
  virtual void on_outcome(const GuestThread& /*thread*/, const Outcome& /*outcome*/) {}
  // `peer` is none if the port is on this machine.
  virtual void on_connection_refused(NodeId /*peer*/, std::uint16_t /*port*/) {}
  // The thread is stopped at a fault signal, which is about to kill its process.
  virtual void on_fatal_signal(const GuestThread& /*thread*/, int /*signal*/) {}
  // The process is about to lose its memory and its files.
  virtual void on_ending(const GuestProcess& /*process*/) {}
  // From now on a replay may differ.
  virtual void on_inexact(std::string_view why) = 0;
};

struct Terminal;

class Linux {
 public:
  Linux(const LinuxOptions& options, FileSystem& files, Network& network, LinuxListener& listener,
        std::uint64_t entropy);
  Linux(const Linux&) = delete;
  Linux& operator=(const Linux&) = delete;
  ~Linux();

  // ---- For its machine ----
  // The error says what does not let the program start.
  [[nodiscard]] std::string start(const Command& command, const StandardFiles& standard = {});
  // The same for a program that is never the main one. Returns its process id.
  [[nodiscard]] tl::expected<int, std::string> spawn(const Command& command,
                                                     const StandardFiles& standard = {});
  // No thread runs again before kill_all, as after the end of the main program.
  void freeze() { is_over_ = true; }
  [[nodiscard]] bool is_frozen() const { return is_over_; }
  // The run has ended by then, so nothing may be reported.
  [[nodiscard]] bool is_being_destroyed() const { return is_being_destroyed_; }
  // Ends all processes as SIGKILL would, without telling the listener. `start` may follow.
  void kill_all();
  // As for Resident.
  void arm_crash(std::uint64_t key, std::function<void()> crash);
  bool disarm_crash(std::uint64_t key);
  [[nodiscard]] bool is_crash_armed() const { return static_cast<bool>(crash_); }

  void note_sanitizer() { has_sanitizer_ = true; }
  [[nodiscard]] bool has_sanitizer() const { return has_sanitizer_; }
  // It is this time now.
  void advance(Nanoseconds now, Nanoseconds wall);
  // The next `advance` brings a step of the wall clock, and not only drift.
  void expect_wall_step() { is_wall_stepped_ = true; }
  // Until every thread waits, or is ahead of its machine.
  void run();
  // When it wants to go on by itself.
  [[nodiscard]] Nanoseconds next_event() const;
  // Timers, timeouts and sleeps that have expired so far.
  [[nodiscard]] std::uint64_t alarms_fired() const { return alarms_fired_; }

  // ---- Time ----
  [[nodiscard]] Nanoseconds now() const { return clock_.page().now; }
  [[nodiscard]] Nanoseconds wall_now() const { return now() + wall_offset_; }
  // The timers that must hear of changes of the wall clock, or of processor time.
  [[nodiscard]] std::vector<Timer*>& timers_on(ClockId clock) {
    return clock.is_processor_time() ? processor_timers_ : wall_timers_;
  }
  // 0 is no alarm.
  std::uint64_t set_alarm(Nanoseconds at, std::function<void()> action);
  void cancel_alarm(std::uint64_t& alarm);

  // ---- Threads, for system calls ----
  // The call begins again when the thread is woken; `within`: at the latest after that time,
  // counted from when the call first began.
  void limit_wait(GuestThread& thread, Nanoseconds within);
  // The same until a time on the monotonic or the wall clock.
  void limit_wait_until(GuestThread& thread, ClockId clock, Nanoseconds time);
  // The handler returns its result. If a signal interrupts the call, that is -EINTR or a restart
  // code, which the program never sees.
  Outcome wait(GuestThread& thread);
  // Replaces the signal mask while the current call waits, as ppoll(2) does. A null `mask` changes
  // nothing. Returns 0 or a negative errno.
  long wait_with_mask(GuestThread& thread, std::uint64_t mask, std::size_t size);
  // Counts `time` as processor time of the thread. It does not advance the clock.
  void charge(GuestThread& thread, Nanoseconds time);
  [[nodiscard]] Waiter waiter(GuestThread& thread) const { return {&thread, thread.wait + 1}; }
  void wake(GuestThread& thread);
  void wake_all(std::vector<Waiter>& waiters);
  // For what ends later, or at once: `start` gets the function that gives the call its result.
  using Answer = std::function<void(long)>;
  Outcome await_answer(GuestThread& thread, const std::function<void(Answer)>& start);

  // ---- Processes ----
  // Both return 0 or a negative errno. Without `about`, a thread's signal comes from its own
  // process, as SIGPIPE does, and a process's signal from the kernel.
  long send_signal(GuestProcess& process, int signal, const ::siginfo_t* about = nullptr);
  long send_signal(GuestThread& thread, int signal, const ::siginfo_t* about = nullptr);
  // Ends all of its threads at once. `status` is as from waitpid(2).
  void end_process(GuestProcess& process, int status = SIGKILL);
  // The default action of a fatal signal that this thread has taken.
  void die_of(GuestThread& thread, int signal);
  // exit(2) by a thread that is not the last one.
  Outcome exit_thread(GuestThread& thread);
  void stop_process(GuestProcess& process, int signal);
  void continue_process(GuestProcess& process);
  // Removes a zombie.
  void reap(GuestProcess& process);
  // True if no member has a parent in another group of the same session.
  [[nodiscard]] bool is_orphaned(int group) const;
  [[nodiscard]] int thread_count() const { return living_; }

  // Finds init and zombies, too.
  [[nodiscard]] GuestProcess* find_process(int id) const;
  [[nodiscard]] GuestThread* find_thread(int id) const;
  [[nodiscard]] const TreeMap<int, std::unique_ptr<GuestProcess>>& processes() const {
    return processes_;
  }

  // ---- Descriptors ----
  // The number, or an errno.
  long add_descriptor(GuestThread& thread, std::shared_ptr<OpenFile> file, bool closes_on_exec,
                      int from = 0);
  long put_descriptor(GuestThread& thread, std::shared_ptr<OpenFile> file, bool closes_on_exec,
                      int number);

  // The pseudo-terminals, by number.
  [[nodiscard]] std::vector<std::weak_ptr<Terminal>>& terminals() { return terminals_; }
  // Differs between machines, and between boots.
  [[nodiscard]] std::uint64_t boot_id() const { return boot_id_; }
  [[nodiscard]] const LinuxOptions& options() const { return options_; }
  [[nodiscard]] FileSystem& files() { return files_; }
  [[nodiscard]] Network& network() { return network_; }
  [[nodiscard]] const Network& network() const { return network_; }
  [[nodiscard]] LinuxListener& listener() { return listener_; }
  [[nodiscard]] std::uint64_t random();
  void fail(const Diagnosis& what);
  // For pipes, sockets and other files without a name.
  [[nodiscard]] std::uint64_t next_anonymous_inode() { return ++last_anonymous_inode_; }

  [[nodiscard]] Signals& signals() { return signals_; }
  [[nodiscard]] const Signals& signals() const { return signals_; }
  [[nodiscard]] Futexes& futexes() { return futexes_; }
  [[nodiscard]] Semaphores& semaphores() { return semaphores_; }
  [[nodiscard]] SharedMemory& shared_memory() { return shared_memory_; }

 private:
  void fire_alarms();
  [[nodiscard]] GuestThread* choose();
  // The result of the `n`th next call of `random`.
  [[nodiscard]] std::uint64_t later_random(std::uint64_t n) const;
  void go_on(GuestThread& thread);
  // False: the thread cannot go on now.
  [[nodiscard]] bool answer(GuestThread& thread);
  // These are in disturbances.cpp. True: the thread cannot go on now.
  [[nodiscard]] bool crashes_after_call(GuestThread& thread, bool has_changed_files);
  [[nodiscard]] bool stalls_after_call(GuestThread& thread);
  [[nodiscard]] bool yields_before_spin(GuestThread& thread);
  void stall(GuestThread& thread, Nanoseconds length, std::int64_t& instructions);
  // So many more calls are certain to meet no crash point, stall or known spin, up to `most`.
  [[nodiscard]] std::int64_t undisturbed_calls(std::int64_t most) const;
  // These are in shortcuts/shortcuts.cpp. The thread may answer so many calls before that time.
  void offer_shortcuts(GuestThread& thread, std::int64_t calls, Nanoseconds deadline);
  // Carries out the calls that it has answered, and counts them off its turn. False: it cannot go
  // on.
  [[nodiscard]] bool follow_shortcuts(GuestThread& thread, int& turn);
  [[nodiscard]] bool handle(GuestThread& thread, const GuestStop& stop);
  [[nodiscard]] bool after_call(GuestThread& thread);
  [[nodiscard]] bool charge_computing(GuestThread& thread, CallEffect effect);
  [[nodiscard]] bool after_poll(GuestThread& thread, std::uint64_t site);
  [[nodiscard]] bool on_spin(GuestThread& thread, Spin spin);
  [[nodiscard]] SpinLimits spin_limits(const GuestThread& thread) const;
  void nap(GuestThread& thread, Nanoseconds length);
  void end_nap(GuestThread& thread);
  void wake_nappers();
  // True if the thread's process is stopped. The thread becomes ready again with SIGCONT.
  [[nodiscard]] bool parks(GuestThread& thread);
  void arm_deadline(GuestThread& thread);
  void on_wall_change(Nanoseconds step);
  void adopt(GuestThread& maker, ::pid_t real);
  void on_program(GuestThread& thread);
  // Another program takes the place of all threads.
  void execute_alone(GuestThread& thread);
  void on_end(GuestThread& thread, int status);
  void mark_ended(GuestThread& thread);
  // Kills and buries the real process.
  void destroy_threads(GuestProcess& process);
  void release_resources(GuestProcess& process);
  void hand_over_children(GuestProcess& process);
  void notify_parent(GuestProcess& child, int status);
  void hang_up_if_orphaned(int group);
  void release_held(GuestThread& thread);
  void close_process(GuestProcess& process, int status);
  void create_init();
  GuestThread& make_thread(GuestProcess& process, ::pid_t real);
  GuestProcess& make_process(GuestProcess* parent, ::pid_t real);

  const LinuxOptions options_;
  FileSystem& files_;
  Network& network_;
  LinuxListener& listener_;
  std::uint64_t entropy_;
  const std::uint64_t boot_id_ = entropy_;
  std::vector<std::weak_ptr<Terminal>> terminals_;
  GuestClock clock_;
  std::vector<std::unique_ptr<Guest>> guests_;
  Nanoseconds now_ = 0;  // of its machine
  Nanoseconds wall_offset_ = 0;
  bool is_wall_stepped_ = false;
  TreeMap<std::pair<Nanoseconds, std::uint64_t>, std::function<void()>> alarms_;
  std::uint64_t alarms_fired_ = 0;
  TreeMap<std::uint64_t, Nanoseconds> alarm_times_;
  std::uint64_t last_alarm_ = 0;
  TreeMap<int, std::unique_ptr<GuestProcess>> processes_;
  TreeMap<int, std::unique_ptr<GuestThread>> threads_;
  std::vector<std::unique_ptr<GuestThread>> spare_threads_;
  // Kept until the next process is created, because callers may still refer to them.
  std::vector<std::unique_ptr<GuestProcess>> reaped_;
  std::deque<GuestThread*> ready_;
  std::vector<Waiter> nappers_;
  bool has_news_ = false;    // input has arrived or a thread has worked, since `wake_nappers`
  bool has_forced_ = false;  // a preemption
  Futexes futexes_{*this};
  Signals signals_{*this};
  Semaphores semaphores_{*this};
  std::vector<Timer*> wall_timers_;
  std::vector<Timer*> processor_timers_;
  SharedMemory shared_memory_;
  int last_id_ = 0;
  std::uint64_t last_anonymous_inode_ = 10'000;
  int living_ = 0;  // threads
  bool is_over_ = false;
  bool is_being_destroyed_ = false;
  std::function<void()> crash_;  // that waits for a system call
  std::uint64_t crash_key_ = 0;
  std::uint64_t calls_since_armed_ = 0;
  bool has_sanitizer_ = false;
  std::int64_t offered_calls_ = 0;  // to the running thread
  PastBuffer past_buffer_{};
  bool has_crashed_ = false;  // in this call of `run`
  std::int64_t step_budget_ = 0;
  Nanoseconds next_step_grant_ = 0;
};

}  // namespace rejoin::sim::real
