#include "sim/servers/linux/kernel/linux.hpp"

#include <fcntl.h>
#include <linux/futex.h>
#include <linux/sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "sim/servers/linux/debug/call_text.hpp"
#include "sim/servers/linux/descriptors/pipes.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/filesystem/proc/special_files.hpp"
#include "sim/servers/linux/kernel/coalescing.hpp"
#include "sim/servers/linux/kernel/programs.hpp"
#include "sim/servers/linux/syscalls/table.hpp"
#include "sim/servers/linux/tracer/memory_map.hpp"

namespace rejoin::sim::real {

namespace {

// What a system call takes. Programs that look at the clock until time has passed get there.
constexpr Nanoseconds kCallCost = kShortcutCallCost;
constexpr std::uint64_t kRandomStep = 0x9e37'79b9'7f4a'7c15U;

bool reads_clock(long call) {
  return call == SYS_clock_gettime || call == SYS_gettimeofday || call == SYS_getrusage;
}

}  // namespace

Linux::Linux(const LinuxOptions& options, FileSystem& files, Network& network,
             LinuxListener& listener, std::uint64_t entropy)
    : options_(options),
      files_(files),
      network_(network),
      listener_(listener),
      entropy_(entropy),
      clock_(options.has_clock_noise ? std::optional(mix(entropy, hash64("clock")))
                                     : std::nullopt) {
  create_init();
}

Linux::~Linux() {
  is_being_destroyed_ = true;
  kill_all();
}

namespace {

// Each file of a guest is open here, too, and processes whose parent has ended are ours.
void prepare_self() {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
  ::rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur == files.rlim_max) return;
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
}

}  // namespace

std::string Linux::start(const Command& command, const StandardFiles& standard) {
  const bool is_main = living_ == 0;
  const auto id = spawn(command, standard);
  if (!id) return id.error();
  find_process(*id)->is_main = is_main;
  return {};
}

tl::expected<int, std::string> Linux::spawn(const Command& command, const StandardFiles& standard) {
  prepare_self();
  algo::erase_if(guests_, [this](const std::unique_ptr<Guest>& guest) {
    return algo::none_of(processes_,
                         [&](const auto& each) { return each.second->guest == guest.get(); });
  });
  const auto program = find_program(*this, nullptr,
                                    {.path = command.program,
                                     .arguments = command.arguments,
                                     .environment = command.environment});
  if (!program) return tl::unexpected("it cannot be started: " + program.error().why);
  auto guest = Guest::launch({.program = program->image,
                              .memory_bytes = options_.memory_bytes,
                              .entropy = {random(), random()}},
                             clock_);
  if (!guest) return tl::unexpected(guest.error());
  Guest& launched = *guests_.emplace_back(std::move(*guest));
  if (!launched.has_fixed_addresses()) {
    listener_.on_inexact(
        "this place lays out memory anew for each run, and a program may notice: a container "
        "needs --security-opt seccomp=unconfined");
  }
  GuestProcess& process = make_process(find_process(kInitProcess), launched.first());
  process.group = process.session = process.id;
  process.is_started_program = true;
  process.environment = command.environment;
  process.name = command.program.substr(command.program.rfind('/') + 1, 15);
  process.guest = &launched;
  process.auxiliary_vector = launched.auxiliary_vector();
  process.program = program->executable->path();
  process.executable = program->executable;
  process.arguments = program->image.arguments;
  process.directory = resolve(files_, command.folder).value_or(files_.root());
  process.files = std::make_shared<Descriptors>();
  open_standard_files(*this, *process.files, standard);
  ready_.push_back(&make_thread(process, launched.first()));
  return process.id;
}

// ---- Time ----------------------------------------------------------------------------------

void Linux::advance(Nanoseconds now, Nanoseconds wall) {
  now_ = now;
  const Nanoseconds step = wall - now - std::exchange(wall_offset_, wall - now);
  clock_.page().now = std::max(clock_.page().now, now);
  clock_.page().wall_offset = wall_offset_;
  if (step != 0 || is_wall_stepped_) on_wall_change(step);
}

void Linux::on_wall_change(Nanoseconds step) {
  for (const auto& [id, thread] : threads_) {
    if (!thread->follows_wall || thread->deadline == kNever) continue;
    thread->deadline = later_by(thread->deadline, -step);
    if (thread->state != GuestThread::State::waiting) continue;
    cancel_alarm(thread->alarm);
    arm_deadline(*thread);
  }
  const bool is_step = std::exchange(is_wall_stepped_, false);
  for (Timer* const each : wall_timers_) each->on_clock_change(is_step);
}

void Linux::charge(GuestThread& thread, Nanoseconds time) {
  thread.used += time;
  thread.process->processor_time += time;
  for (Timer* const each : processor_timers_) each->on_clock_change(false);
}

Nanoseconds Linux::next_event() const {
  if (is_over_) return kNever;
  if (!ready_.empty()) return now();
  return alarms_.empty() ? kNever : alarms_.begin()->first.first;
}

std::uint64_t Linux::set_alarm(Nanoseconds at, std::function<void()> action) {
  const std::uint64_t id = ++last_alarm_;
  alarms_.emplace(std::pair(at, id), std::move(action));
  alarm_times_.emplace(id, at);
  return id;
}

void Linux::cancel_alarm(std::uint64_t& alarm) {
  const auto at = alarm_times_.find(std::exchange(alarm, 0));
  if (at == alarm_times_.end()) return;
  alarms_.erase({at->second, at->first});
  alarm_times_.erase(at);
}

void Linux::fire_alarms() {
  while (!alarms_.empty() && alarms_.begin()->first.first <= now()) {
    auto first = alarms_.extract(alarms_.begin());
    alarm_times_.erase(first.key().second);
    ++alarms_fired_;
    first.mapped()();
  }
}

std::uint64_t Linux::random() {
  entropy_ += kRandomStep;
  return later_random(0);
}

std::uint64_t Linux::later_random(std::uint64_t n) const {
  return mix(entropy_ + n * kRandomStep, 1);
}

// ---- Waiting -------------------------------------------------------------------------------

void Linux::limit_wait(GuestThread& thread, Nanoseconds within) {
  if (thread.is_again || within == kNever) return;
  thread.deadline = within > kNever - now() ? kNever : now() + std::max<Nanoseconds>(within, 0);
}

void Linux::limit_wait_until(GuestThread& thread, ClockId clock, Nanoseconds time) {
  if (time == kNever) return;
  limit_wait(thread, time - time_on(*this, clock));
  thread.follows_wall = clock.kind == ClockId::Kind::wall;
}

namespace {

// The result of a call that a signal interrupts (signal(7)). The host turns a restart code into a
// restart or EINTR when it delivers the signal.
long interrupted(const GuestThread& thread) {
  constexpr long kRestartIfAsked = 512;  // ERESTARTSYS
  constexpr long kRestartAlways = 513;   // ERESTARTNOINTR
  switch (thread.call.number) {
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
    case SYS_poll:
    case SYS_ppoll:
    case SYS_select:
    case SYS_pselect6:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
    case SYS_io_getevents:
    case SYS_io_pgetevents:
    case SYS_semop:
    case SYS_semtimedop:
    case SYS_pause:
    case SYS_rt_sigsuspend:
    case SYS_rt_sigtimedwait:
      return -EINTR;
    case SYS_sched_yield:
      return -kRestartAlways;
    case SYS_futex: {
      const int command = thread.int_arg(1) & FUTEX_CMD_MASK;
      if (command == FUTEX_LOCK_PI || command == FUTEX_LOCK_PI2) return -kRestartAlways;
      return thread.arg(3) != 0 ? -EINTR : -kRestartIfAsked;
    }
    default:  // a socket with a timeout is never restarted
      return thread.deadline != kNever ? -EINTR : -kRestartIfAsked;
  }
}

}  // namespace

long Linux::wait_with_mask(GuestThread& thread, std::uint64_t mask, std::size_t size) {
  if (mask == 0 || thread.blocked_meanwhile) return 0;
  SignalSet signals = 0;
  if (size != sizeof signals) return -EINVAL;
  if (!thread.memory().read(mask, &signals, sizeof signals)) return -EFAULT;
  thread.blocked_meanwhile = signals & ~kUnblockable;
  return 0;
}

Outcome Linux::wait(GuestThread& thread) {
  // Counted first, so that the Waiter of an interrupted call does not match the next wait.
  ++thread.wait;
  if (!thread.is_uninterruptible && signals_.interrupts(thread)) return interrupted(thread);
  thread.state = GuestThread::State::waiting;
  if (options_.coalesces_timers) coalesce_timers(*this, thread);
  arm_deadline(thread);
  return Outcome::wait();
}

void Linux::arm_deadline(GuestThread& thread) {
  if (thread.deadline == kNever) return;
  thread.alarm = set_alarm(thread.deadline, [this, &thread] {
    thread.alarm = 0;
    thread.has_timed_out = true;
    wake(thread);
  });
}

void Linux::wake(GuestThread& thread) {
  if (thread.state != GuestThread::State::waiting) return;
  cancel_alarm(thread.alarm);
  thread.state = GuestThread::State::ready;
  thread.is_again = true;
  ready_.push_back(&thread);
}

void Linux::wake_all(std::vector<Waiter>& waiters) {
  if (waiters.empty()) return;
  for (const Waiter& each : std::exchange(waiters, {})) {
    if (each.is_current()) wake(*each.thread);
  }
}

Outcome Linux::await_answer(GuestThread& thread, const std::function<void(Answer)>& start) {
  if (thread.answer) return *thread.answer;
  struct State {
    bool is_waiting = false;
    std::optional<long> result{};
  };
  const auto state = std::make_shared<State>();
  start([this, state, who = waiter(thread)](long result) {
    state->result = result;
    if (!state->is_waiting || !who.is_current()) return;
    who.thread->answer = result;
    wake(*who.thread);
  });
  if (state->result) return *state->result;
  state->is_waiting = true;
  thread.is_uninterruptible = true;
  return wait(thread);
}

// ---- Going on ------------------------------------------------------------------------------

bool Linux::answer(GuestThread& thread) {
  signals_.set_observer(&thread);
  // munmap does not stop a thread, so its next call closes the files that only mappings kept open.
  algo::erase_if(thread.process->space->mapped_files, [&thread](const auto& file) {
    return file.use_count() == 1 && !maps_file(thread.real, file->real_file());
  });
  std::optional<CallText> text;
  if (options_.shows_calls) text.emplace(thread);
  const Outcome outcome = perform(*this, thread);
  if (text) listener_.on_call(text->with(outcome));
  if (is_over_ || thread.state == GuestThread::State::ended) return false;
  listener_.on_outcome(thread, outcome);
  if (outcome.kind == Outcome::Kind::wait) return false;
  const long call = thread.call.number;
  if (outcome.kind == Outcome::Kind::native && (call == SYS_execve || call == SYS_execveat)) {
    for (GuestThread* const each : thread.process->threads) futexes_.release_locks(*each);
    // At once, because a guest can have only one execve under way.
    execute_alone(thread);
    return false;
  }
  const bool was_interrupted = thread.is_interrupted && outcome.value == -EINTR;
  thread.has_call = thread.is_again = thread.has_timed_out = thread.is_woken = false;
  thread.is_interrupted = thread.is_uninterruptible = false;
  thread.answer.reset();
  thread.opened.reset();
  thread.argument_files = {};
  thread.moved = 0;
  thread.awaited_signals = 0;
  thread.follows_wall = false;
  thread.deadline = kNever;
  thread.reply = outcome.kind == Outcome::Kind::native
                     ? GuestReply{.kind = GuestReply::Kind::native, .value = 0}
                     : GuestReply{.kind = GuestReply::Kind::result, .value = outcome.value};
  const std::optional<SignalSet> mask = std::exchange(thread.blocked_meanwhile, std::nullopt);
  if (mask && was_interrupted) signals_.deliver_with_mask(thread, *mask);
  return thread.state != GuestThread::State::ended;
}

bool Linux::handle(GuestThread& thread, const GuestStop& stop) {
  using Kind = GuestStop::Kind;
  if (thread.changed_signal != 0) signals_.commit_action(thread);
  switch (stop.kind) {
    case Kind::call:
    case Kind::execute: {
      thread.last_call = std::exchange(thread.call, stop.call).number;
      thread.has_call = true;
      if (thread.assigned_signals != 0) signals_.reassign(thread);
      const Nanoseconds cost =
          kCallCost + (reads_clock(stop.call.number) ? clock_.draw_noise() : 0);
      charge(thread, cost);
      clock_.page().now += cost;
      return true;
    }
    case Kind::executed:
      on_program(thread);
      return true;
    case Kind::made:
      adopt(thread, stop.other);
      return thread.state == GuestThread::State::ready;
    case Kind::signal:
      signals_.on_delivery(thread, stop.number);
      return thread.state != GuestThread::State::ended;
    case Kind::spins:
      return on_spin(thread, stop.spin);
    case Kind::hangs:
      fail({"system-call-hangs",
            "system call " + name_of_call(thread.call.number) + " does not return",
            {{"cause", name_of_call(thread.call.number)}}});
      return false;
    case Kind::ended:
      on_end(thread, stop.status);
      return false;
  }
  return false;
}

void Linux::fail(const Diagnosis& what) {
  if (std::exchange(is_over_, true)) return;
  listener_.on_failure(what);
}

// ---- Descriptors ---------------------------------------------------------------------------

long Linux::put_descriptor(GuestThread& thread, std::shared_ptr<OpenFile> file, bool closes_on_exec,
                           int number) {
  thread.process->files->close(number, *thread.process);
  thread.process->files->put(number, {std::move(file), closes_on_exec});
  return number;
}

long Linux::add_descriptor(GuestThread& thread, std::shared_ptr<OpenFile> file, bool closes_on_exec,
                           int from) {
  const int number = thread.process->files->free_number(from);
  const ::rlimit limit = limit_of(*thread.process, RLIMIT_NOFILE);
  if (static_cast<::rlim_t>(number) >= limit.rlim_cur) return -EMFILE;
  return put_descriptor(thread, std::move(file), closes_on_exec, number);
}

}  // namespace rejoin::sim::real
