// How threads and processes begin, stop and end.
//
// Every real process is a child of the simulator, so the host sends no guest a SIGCHLD and keeps no
// zombies. The process tree exists only here.
#include <linux/sched.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/kernel/process_file.hpp"

namespace rejoin::sim::real {

namespace {

constexpr int kThreadsMax = 2'000;  // at one time, of all processes
constexpr int kContinuedStatus = 0xffff;
// These report a bug in the process that gets them.
constexpr SignalSet kCrashSignals = signal_bit(SIGSEGV) | signal_bit(SIGBUS) | signal_bit(SIGILL) |
                                    signal_bit(SIGFPE) | signal_bit(SIGABRT) | signal_bit(SIGSYS) |
                                    signal_bit(SIGTRAP);

void set_parent(GuestProcess& child, GuestProcess& parent) {
  child.parent = &parent;
  child.parent_id = parent.id;
  child.parent_thread = parent.id;
  parent.children.push_back(&child);
}

// True if the parent could continue the child's group, as a shell does.
bool controls_group(const GuestProcess& parent, const GuestProcess& child) {
  return parent.group != child.group && parent.session == child.session;
}

}  // namespace

std::uint64_t clone_flags(const GuestCall& call) {
  if (call.number == SYS_clone) return call.args[0] & 0xffff'ffffU;
  return call.number == SYS_vfork ? CLONE_VFORK | CLONE_VM | SIGCHLD : SIGCHLD;
}

::rlimit limit_of(const GuestProcess& process, int what) {
  const auto changed = process.limits.find(what);
  if (changed != process.limits.end()) return changed->second;
  constexpr ::rlim_t kMany = 65'536;
  constexpr ::rlim_t kEightMebibytes = ::rlim_t{8} << 20U;
  switch (what) {
    case RLIMIT_NOFILE:
    case RLIMIT_SIGPENDING:
      return {kMany, kMany};
    case RLIMIT_STACK:
      return {kEightMebibytes, RLIM_INFINITY};
    case RLIMIT_CORE:
      return {0, RLIM_INFINITY};
    case RLIMIT_NICE:
    case RLIMIT_RTPRIO:
      return {0, 0};
    default:
      return {RLIM_INFINITY, RLIM_INFINITY};
  }
}

GuestProcess* Linux::find_process(int id) const {
  const auto at = processes_.find(id);
  return at == processes_.end() ? nullptr : at->second.get();
}

GuestThread* Linux::find_thread(int id) const {
  const auto at = threads_.find(id);
  return at == threads_.end() ? nullptr : at->second.get();
}

long Linux::send_signal(GuestThread& thread, int signal, const ::siginfo_t* about) {
  ::siginfo_t info = about != nullptr ? *about : signal_from(thread.process->id, signal);
  info.si_signo = signal;
  return signals_.send(*thread.process, &thread, info);
}

long Linux::send_signal(GuestProcess& process, int signal, const ::siginfo_t* about) {
  ::siginfo_t info = about != nullptr ? *about : signal_from(0, signal, SI_KERNEL);
  info.si_signo = signal;
  return signals_.send(process, nullptr, info);
}

// ---- Beginning -----------------------------------------------------------------------------

void Linux::create_init() {
  GuestProcess& init = make_process(nullptr, 0);
  init.name = "init";
  init.program = "/sbin/init";
  init.arguments = {init.program};
  init.started = -kBootTime;
  init.files = std::make_shared<Descriptors>();
  // Booting uses a varying number of ids, so a stale pid file names some other process or none.
  last_id_ = 300 + static_cast<int>(random() % 700);
}

GuestThread& Linux::make_thread(GuestProcess& process, ::pid_t real) {
  if (spare_threads_.empty()) spare_threads_.push_back(std::make_unique<GuestThread>());
  std::unique_ptr<GuestThread> thread = std::move(spare_threads_.back());
  spare_threads_.pop_back();
  const std::uint64_t wait = thread->wait;
  *thread = {};
  thread->wait = wait;
  thread->real = real;
  thread->id = process.threads.empty() ? process.id : ++last_id_;
  thread->process = &process;
  thread->name = process.name;
  thread->started = now();
  process.threads.push_back(thread.get());
  ++living_;
  const int id = thread->id;
  return *(threads_[id] = std::move(thread));
}

GuestProcess& Linux::make_process(GuestProcess* parent, ::pid_t real) {
  reaped_.clear();
  const int id = ++last_id_;
  GuestProcess& process = *(processes_[id] = std::make_unique<GuestProcess>());
  process.id = process.group = process.session = id;
  process.real = real;
  process.started = now();
  process.space = std::make_shared<AddressSpace>();
  process.actions = std::make_shared<SignalActions>();
  if (parent != nullptr) set_parent(process, *parent);
  return process;
}

// The host has carried out clone(2), fork(2) or vfork(2).
void Linux::adopt(GuestThread& maker, ::pid_t real) {
  const std::uint64_t flags = clone_flags(maker.call);
  const auto has = [flags](std::uint64_t flag) { return (flags & flag) != 0; };
  GuestProcess& source = *maker.process;
  GuestProcess* process = &source;
  if (!has(CLONE_THREAD)) {
    process = &make_process(has(CLONE_PARENT) ? source.parent : &source, real);
    process->parent_thread = has(CLONE_PARENT) ? source.parent_thread : maker.id;
    process->exit_signal =
        has(CLONE_PARENT) ? source.exit_signal : static_cast<int>(flags & CSIGNAL);
    process->guest = source.guest;
    process->group = source.group;
    process->session = source.session;
    process->arguments = source.arguments;
    process->environment = source.environment;
    process->auxiliary_vector = source.auxiliary_vector;
    process->name = maker.name;
    process->program = source.program;
    process->directory = source.directory;
    process->directory_hold = source.directory_hold;
    process->executable = source.executable;
    process->mask = source.mask;
    process->limits = source.limits;
    process->is_dumpable = source.is_dumpable;
    process->avoids_huge_pages = source.avoids_huge_pages;
    process->space->barriers = source.space->barriers;
    if (has(CLONE_VM)) process->space = source.space;
    process->actions =
        has(CLONE_SIGHAND) ? source.actions : std::make_shared<SignalActions>(*source.actions);
    process->files = has(CLONE_FILES) ? source.files : std::make_shared<Descriptors>(*source.files);
  }
  GuestThread& made = make_thread(*process, real);
  made.name = maker.name;
  made.settings = maker.settings;
  made.settings.resets_on_fork = false;
  // The host has written the real ids.
  if (has(CLONE_PARENT_SETTID)) maker.memory().put(maker.arg(2), made.id);
  if (has(CLONE_CHILD_SETTID)) made.memory().put(maker.arg(3), made.id);
  if (has(CLONE_CHILD_CLEARTID)) made.clear_at_end = maker.arg(3);
  if (has(CLONE_PIDFD)) {
    const long number = add_descriptor(maker, std::make_shared<ProcessFile>(*this, *process), true);
    maker.memory().put(maker.arg(2), static_cast<int>(number));
  }
  maker.reply = {.kind = GuestReply::Kind::made, .value = made.id};
  if (has(CLONE_VFORK)) {
    maker.state = GuestThread::State::held;
    made.holds = maker.id;
  }
  ready_.push_back(&made);
  if (living_ > kThreadsMax) {
    fail({"too-many-threads",
          "it has more than " + std::to_string(kThreadsMax) + " threads and processes",
          {{"limit", std::to_string(kThreadsMax)}}});
  }
}

void Linux::release_held(GuestThread& thread) {
  GuestThread* const held = find_thread(std::exchange(thread.holds, 0));
  if (held == nullptr || held->state != GuestThread::State::held) return;
  held->state = GuestThread::State::ready;
  ready_.push_back(held);
}

// ---- execve(2) -----------------------------------------------------------------------------

void Linux::on_program(GuestThread& thread) {
  GuestProcess& process = *thread.process;
  process.space = std::make_shared<AddressSpace>();
  process.files = std::make_shared<Descriptors>(*process.files);
  for (const auto& [number, entry] : process.files->all()) {
    if (entry.closes_on_exec) entry.file->leave(process);
  }
  process.files->close_on_exec();
  process.program = std::exchange(process.next_program, {});
  process.executable = std::exchange(process.next_executable, {});
  thread.name = process.name = process.next_name.substr(process.next_name.rfind('/') + 1, 15);
  process.environment = std::exchange(process.next_environment, {});
  process.arguments = std::exchange(process.next_arguments, {});
  process.auxiliary_vector = process.guest->auxiliary_vector();
  process.has_executed = process.is_dumpable = true;
  process.exit_signal = SIGCHLD;
  // Those of setitimer(2) and alarm(2) stay.
  process.timers.erase(process.timers.lower_bound(0), process.timers.end());
  thread.settings.keeps_capabilities = false;
  thread.clear_at_end = 0;
  thread.has_call = false;
  thread.reply = {};
  signals_.reset_handlers(thread);
  release_held(thread);
  process.guest->set_entropy({random(), random()});
}

// The calling thread takes the place and the id of the first one, and all others end.
void Linux::execute_alone(GuestThread& thread) {
  GuestProcess& process = *thread.process;
  GuestThread& first = *process.threads.front();
  CHECK_THAT(first.real == process.real);  // it stays until its process ends: see exit_thread
  std::vector<::pid_t> others;
  for (GuestThread* const each : process.threads) {
    if (each != &first && each != &thread) others.push_back(each->real);
  }
  const GuestStop stop = process.guest->execute(thread.real, process.real, others);
  GuestThread next;
  next.real = first.real;
  next.id = first.id;
  next.process = &process;
  next.started = first.started;
  next.used = thread.used;
  next.call = thread.call;
  next.wait = first.wait + 1;
  next.pending = thread.pending;
  next.settings = thread.settings;
  next.holds = first.holds;
  while (process.threads.size() > 1) mark_ended(*process.threads.back());
  cancel_alarm(first.alarm);
  std::erase(ready_, &first);
  first = std::move(next);
  if (handle(first, stop)) ready_.push_back(&first);
}

// ---- Job control ---------------------------------------------------------------------------

bool Linux::parks(GuestThread& thread) {
  if (!thread.process->is_stopped) return false;
  thread.process->parked.push_back(&thread);
  return true;
}

void Linux::stop_process(GuestProcess& process, int signal) {
  if (std::exchange(process.is_stopped, true)) return;
  process.change = W_STOPCODE(signal);
  notify_parent(process, W_STOPCODE(signal));
}

void Linux::continue_process(GuestProcess& process) {
  if (!std::exchange(process.is_stopped, false)) return;
  for (GuestThread* const each : std::exchange(process.parked, {})) ready_.push_back(each);
  process.change = kContinuedStatus;
  notify_parent(process, kContinuedStatus);
}

bool Linux::is_orphaned(int group) const {
  return algo::none_of(processes_, [group](const auto& each) {
    const GuestProcess& member = *each.second;
    return member.group == group && !member.status && member.parent != nullptr &&
           controls_group(*member.parent, member);
  });
}

// A stopped group that has just lost its shell would stay stopped forever (exit(3)).
void Linux::hang_up_if_orphaned(int group) {
  std::vector<GuestProcess*> members;
  bool has_stopped = false;
  for (const auto& [id, each] : processes_) {
    if (each->group != group || each->status) continue;
    members.push_back(each.get());
    has_stopped = has_stopped || each->is_stopped;
  }
  if (!has_stopped || !is_orphaned(group)) return;
  for (const int signal : {SIGHUP, SIGCONT}) {
    for (GuestProcess* const each : members) (void)send_signal(*each, signal);
  }
}

// ---- Ending --------------------------------------------------------------------------------

Outcome Linux::exit_thread(GuestThread& thread) {
  futexes_.release_locks(thread);
  if (thread.real != thread.process->real) return Outcome::native();
  // The host reports the first thread only after all others.
  thread.state = GuestThread::State::leader;
  thread.has_call = false;
  futexes_.clear_thread_id(thread);
  signals_.reassign(thread);
  thread.process->guest->let_go(thread.real, {.kind = GuestReply::Kind::native, .value = 0});
  return Outcome::wait();
}

void Linux::mark_ended(GuestThread& thread) {
  GuestProcess& process = *thread.process;
  cancel_alarm(thread.alarm);
  std::erase(ready_, &thread);
  std::erase(process.parked, &thread);
  std::erase(process.threads, &thread);
  thread.state = GuestThread::State::ended;
  ++thread.wait;
  --living_;
  spare_threads_.push_back(std::move(threads_.extract(thread.id).mapped()));
  thread.opened.reset();
  thread.argument_files = {};
  release_held(thread);
  // PR_SET_PDEATHSIG follows the thread that created the child, not its process (prctl(2)).
  for (GuestProcess* const child : process.children) {
    if (child->parent_thread != thread.id) continue;
    child->parent_thread = process.id;
    if (child->parent_death_signal == 0) continue;
    const ::siginfo_t info = signal_from(process.id, child->parent_death_signal);
    set_alarm(now(), [this, id = child->id, info] {
      if (GuestProcess* const orphan = find_process(id))
        (void)signals_.send(*orphan, nullptr, info);
    });
  }
}

void Linux::on_end(GuestThread& thread, int status) {
  GuestProcess& process = *thread.process;
  const bool is_own_exit = WIFEXITED(status) && thread.real != process.real;
  if (is_own_exit) futexes_.clear_thread_id(thread);
  mark_ended(thread);
  if (is_own_exit) signals_.reassign(thread);
  const bool has_survivor = algo::any_of(process.threads, [](const GuestThread* each) {
    return each->state != GuestThread::State::leader;
  });
  if (!is_own_exit || !has_survivor) end_process(process, status);
}

void Linux::destroy_threads(GuestProcess& process) {
  if (process.files) listener_.on_ending(process);
  if (!process.threads.empty()) process.guest->kill(process.real);
  while (!process.threads.empty()) {  // the host reports the first thread last
    (void)process.guest->bury(process.threads.back()->real);
    mark_ended(*process.threads.back());
  }
}

void Linux::release_resources(GuestProcess& process) {
  process.timers.clear();
  process.is_stopped = false;
  process.change.reset();
  process.directory.reset();
  process.directory_hold.reset();
  process.executable = process.next_executable = nullptr;
  process.space.reset();
  semaphores_.undo(process.id);
  if (const std::shared_ptr<Descriptors> files = std::exchange(process.files, nullptr)) {
    for (const auto& [number, entry] : files->all()) entry.file->leave(process);
  }
}

void Linux::die_of(GuestThread& thread, int signal) {
  if ((signal_bit(signal) & kCrashSignals) != 0) listener_.on_fatal_signal(thread, signal);
  end_process(*thread.process, signal);
}

void Linux::end_process(GuestProcess& process, int status) {
  if (process.status || process.id == kInitProcess) return;
  process.status = status;
  // Its own waiters must not use up the wake-ups that other processes need.
  for (GuestThread* const each : process.threads) ++each->wait;
  for (GuestThread* const each : process.threads) {
    futexes_.release_locks(*each);
    if (process.space.use_count() > 1) futexes_.clear_thread_id(*each);
  }
  destroy_threads(process);
  close_process(process, status);
}

void Linux::close_process(GuestProcess& process, int status) {
  if (!process.is_started_program && !is_over_ && status != 0) {
    const bool has_crashed = WIFSIGNALED(status) && (signal_bit(WTERMSIG(status)) & kCrashSignals &
                                                     ~process.sent_by_others) != 0;
    has_crashed ? listener_.on_crash(process, WTERMSIG(status)) : listener_.on_child_error(process);
  }
  release_resources(process);
  for (OpenFile* const each : process.process_files) each->notify(EPOLLIN | EPOLLRDNORM);
  hand_over_children(process);
  if (controls_group(*process.parent, process)) hang_up_if_orphaned(process.group);
  notify_parent(process, status);
  if (!process.is_started_program || is_over_) return;
  is_over_ = process.is_main;
  listener_.on_exit(process, status);
}

void Linux::hand_over_children(GuestProcess& process) {
  GuestProcess* heir = process.parent;
  while (heir->id != kInitProcess && (!heir->is_subreaper || heir->status)) heir = heir->parent;
  for (GuestProcess* const child : std::exchange(process.children, {})) {
    set_parent(*child, *heir);
    child->exit_signal = SIGCHLD;
    if (child->status) {
      notify_parent(*child, *child->status);
    } else if (controls_group(process, *child)) {
      hang_up_if_orphaned(child->group);
    }
  }
}

void Linux::notify_parent(GuestProcess& child, int status) {
  GuestProcess& parent = *child.parent;
  const SignalAction& action = (*parent.actions)[SIGCHLD];
  const bool is_ignored = action.handler == SignalAction::kIgnore;
  ::siginfo_t info = child_signal(child, status);
  if (child.status) info.si_signo = child.exit_signal;
  const bool is_silent = (info.si_signo == SIGCHLD && is_ignored) ||
                         (!child.status && (action.flags & SA_NOCLDSTOP) != 0);
  const bool leaves_no_zombie =
      info.si_signo == SIGCHLD && (is_ignored || (action.flags & SA_NOCLDWAIT) != 0);
  if (child.status && (leaves_no_zombie || parent.id == kInitProcess)) reap(child);
  wake_all(parent.awaited_by);
  if (!is_silent) (void)signals_.send(parent, nullptr, info);
}

void Linux::reap(GuestProcess& process) {
  std::erase(process.parent->children, &process);
  reaped_.push_back(std::move(processes_.extract(process.id).mapped()));
}

void Linux::kill_all() {
  is_over_ = true;
  // With a status, a process gets no more signals while the files of the others are closed.
  for (const auto& [id, process] : processes_) {
    if (id == kInitProcess) continue;
    process->status = process->status.value_or(SIGKILL);
    for (GuestThread* const each : process->threads) ++each->wait;
  }
  for (const auto& [id, process] : processes_) {
    for (GuestThread* const each : process->threads) futexes_.release_locks(*each);
    destroy_threads(*process);
  }
  for (const auto& [id, process] : processes_) {
    if (id != kInitProcess) release_resources(*process);
  }
  processes_.erase(processes_.upper_bound(kInitProcess), processes_.end());
  find_process(kInitProcess)->children.clear();
  nappers_.clear();
  crash_ = {};
  guests_.clear();
  futexes_.clear();
  is_over_ = false;
}

}  // namespace rejoin::sim::real
