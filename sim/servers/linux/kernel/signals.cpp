#include "sim/servers/linux/kernel/signals.hpp"

#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <utility>

#include "model/algo.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/tracer/host_signals.hpp"

namespace rejoin::sim::real {

namespace {

constexpr SignalSet kStopSignals =
    signal_bit(SIGSTOP) | signal_bit(SIGTSTP) | signal_bit(SIGTTIN) | signal_bit(SIGTTOU);
constexpr SignalSet kIgnoredByDefault =
    signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);
constexpr SignalSet kSynchronousSignals = signal_bit(SIGSEGV) | signal_bit(SIGBUS) |
                                          signal_bit(SIGILL) | signal_bit(SIGFPE) |
                                          signal_bit(SIGTRAP) | signal_bit(SIGSYS);

enum class SignalEffect : std::uint8_t { none, handler, stop, death };

SignalEffect effect_of(const GuestProcess& process, int signal) {
  const std::uint64_t handler = (*process.actions)[static_cast<std::size_t>(signal)].handler;
  if (handler > SignalAction::kIgnore) return SignalEffect::handler;
  if (handler == SignalAction::kIgnore || (kIgnoredByDefault & signal_bit(signal)) != 0) {
    return SignalEffect::none;
  }
  return (kStopSignals & signal_bit(signal)) != 0 ? SignalEffect::stop : SignalEffect::death;
}

// Faults come first, then the lowest number (next_signal in kernel/signal.c).
int first_signal(SignalSet set) {
  return std::countr_zero((set & kSynchronousSignals) != 0 ? set & kSynchronousSignals : set) + 1;
}

void discard_everywhere(GuestProcess& process, SignalSet signals) {
  process.pending.discard(signals);
  for (GuestThread* const each : process.threads) each->pending.discard(signals);
}

bool can_take_signals(const GuestThread& thread) {
  return thread.state != GuestThread::State::leader && thread.state != GuestThread::State::ended;
}

}  // namespace

// ---- Queues --------------------------------------------------------------------------------

void SignalQueue::add(const ::siginfo_t& info) {
  const SignalSet bit = signal_bit(info.si_signo);
  if (info.si_signo < kFirstRealTimeSignal && (set_ & bit) != 0 && info.si_code != SI_TIMER) return;
  all_.push_back(info);
  set_ |= bit;
}

::siginfo_t SignalQueue::take(int signal) {
  const auto matches = [signal](const ::siginfo_t& each) { return each.si_signo == signal; };
  const auto first = algo::find_if(all_, matches);
  const ::siginfo_t out = *first;
  const auto rest = all_.erase(first);
  if (std::none_of(rest, all_.end(), matches)) set_ &= ~signal_bit(signal);
  return out;
}

void SignalQueue::discard(SignalSet signals) {
  while ((set_ & signals) != 0) (void)take(first_signal(set_ & signals));
}

::siginfo_t* SignalQueue::of_timer(int id) {
  for (::siginfo_t& each : all_) {
    if (each.si_code == SI_TIMER && each.si_timerid == id) return &each;
  }
  return nullptr;
}

::siginfo_t signal_from(int sender, int signal, int code) {
  ::siginfo_t out{};
  out.si_signo = signal;
  out.si_code = code;
  out.si_pid = sender;
  out.si_uid = sender == 0 ? 0 : kGuestUser;
  return out;
}

::siginfo_t child_signal(const GuestProcess& child, int status) {
  ::siginfo_t out = signal_from(child.id, SIGCHLD, CLD_EXITED);
  out.si_status = WEXITSTATUS(status);
  if (WIFCONTINUED(status)) {
    out.si_code = CLD_CONTINUED;
    out.si_status = SIGCONT;
  } else if (WIFSTOPPED(status)) {
    out.si_code = CLD_STOPPED;
  } else if (WIFSIGNALED(status)) {
    out.si_code = CLD_KILLED;
    out.si_status = WTERMSIG(status);
  }
  out.si_utime = child.used() / kClockTick;
  return out;
}

// ---- Sending -------------------------------------------------------------------------------

SignalSet Signals::blocked(const GuestThread& thread) const {
  return thread.blocked_meanwhile ? *thread.blocked_meanwhile : host_blocked_signals(thread.real);
}

long Signals::send(GuestProcess& process, GuestThread* thread, const ::siginfo_t& info) {
  const int signal = info.si_signo;
  if (signal < 0 || signal > kLastSignal) return -EINVAL;
  if (process.id == kInitProcess) return -EPERM;
  if (signal == 0 || process.status || process.threads.empty()) return 0;
  if (signal == SIGKILL) {
    os_.end_process(process);
    return 0;
  }
  const SignalSet bit = signal_bit(signal);
  if (info.si_code <= 0 && info.si_code != SI_TIMER && info.si_pid != process.id) {
    process.sent_by_others |= bit;
  }
  if ((bit & kStopSignals) != 0) discard_everywhere(process, signal_bit(SIGCONT));
  if (signal == SIGCONT) {
    discard_everywhere(process, kStopSignals);
    os_.continue_process(process);
  }
  GuestThread& target = thread != nullptr ? *thread : *process.threads.front();
  const SignalEffect effect = effect_of(process, signal);
  // A blocked signal stays pending, because its disposition may change.
  if ((effect == SignalEffect::none || effect == SignalEffect::stop) &&
      (signal == SIGSTOP || (blocked(target) & bit) == 0)) {
    if (effect == SignalEffect::stop) stop(process, signal);
    return 0;
  }
  SignalQueue& queue = thread != nullptr ? thread->pending : process.pending;
  if (signal >= kFirstRealTimeSignal && info.si_code != SI_TIMER &&
      queue.size() >= limit_of(process, RLIMIT_SIGPENDING).rlim_cur) {
    if (info.si_code != SI_USER) return -EAGAIN;
    if ((queue.set() & bit) != 0) return 0;
  }
  queue.add(info);
  if (thread != nullptr) {
    alert(*thread, signal);
  } else {
    route(process, signal);
  }
  GuestThread* const caller = std::exchange(observer_, &target);
  for (OpenFile* const each : files_) {
    if (each->readiness() != 0) each->notify(EPOLLIN);
  }
  observer_ = caller;
  return 0;
}

// Linux prefers the first thread, too (complete_signal in kernel/signal.c).
void Signals::route(GuestProcess& process, int signal) {
  const SignalSet bit = signal_bit(signal);
  for (GuestThread* const each : process.threads) {
    if (!can_take_signals(*each)) continue;
    if ((each->awaited_signals & bit) != 0 || (blocked(*each) & bit) == 0) {
      each->assigned_signals |= bit;
      return alert(*each, signal);
    }
  }
  // The first thread that unblocks it gets it. The host does not know the temporary masks.
  ring(process, nullptr, signal);
  for (GuestThread* const each : process.threads) {
    if (each->blocked_meanwhile) ring(process, each, signal);
  }
}

void Signals::alert(GuestThread& thread, int signal) {
  if (!can_take_signals(thread)) return;
  ring(*thread.process, &thread, signal);
  if (!thread.has_call) return os_.wake(thread);  // from a nap
  if (thread.is_uninterruptible) return;
  if (((blocked(thread) & ~thread.awaited_signals) & signal_bit(signal)) != 0) return;
  thread.is_interrupted = true;
  os_.wake(thread);
}

void Signals::ring(GuestProcess& process, GuestThread* thread, int signal) {
  SignalSet& rung = (thread != nullptr ? thread->pending : process.pending).rung;
  if (signal >= kFirstRealTimeSignal) {
    if ((rung & signal_bit(signal)) != 0) return;
    rung |= signal_bit(signal);
  }
  if (thread != nullptr) {
    ::syscall(SYS_tgkill, process.real, thread->real, signal);
  } else {
    ::kill(process.real, signal);
  }
}

void Signals::ring_again(GuestThread& thread, int signal) {
  const SignalSet bit = signal_bit(signal);
  if ((thread.pending.set() & bit) != 0) ring(*thread.process, &thread, signal);
  if ((thread.process->pending.set() & bit) != 0) route(*thread.process, signal);
}

void Signals::reassign(GuestThread& thread) {
  SignalSet left = std::exchange(thread.assigned_signals, 0) & thread.process->pending.set();
  for (; left != 0; left &= left - 1) route(*thread.process, std::countr_zero(left) + 1);
}

void Signals::stop(GuestProcess& process, int signal) {
  // No shell could continue an orphaned process group (POSIX, 2.4.3 Signal Actions).
  if (signal == SIGSTOP || !os_.is_orphaned(process.group)) os_.stop_process(process, signal);
}

// ---- Receiving -----------------------------------------------------------------------------

SignalSet Signals::observed() const {
  return observer_ == nullptr || observer_->state == GuestThread::State::ended
             ? 0
             : observer_->pending_signals();
}

std::optional<::siginfo_t> Signals::take(GuestThread& thread, SignalSet wanted) {
  for (SignalQueue* const queue : {&thread.pending, &thread.process->pending}) {
    if ((queue->set() & wanted) == 0) continue;
    const ::siginfo_t info = queue->take(first_signal(queue->set() & wanted));
    if (info.si_code == SI_TIMER) {
      const auto timer = thread.process->timers.find(info.si_timerid);
      if (timer != thread.process->timers.end()) timer->second.overrun = info.si_overrun;
    }
    return info;
  }
  return std::nullopt;
}

bool Signals::act(GuestThread& thread, int signal) {
  GuestProcess& process = *thread.process;
  const SignalEffect effect = effect_of(process, signal);
  if (effect == SignalEffect::stop) stop(process, signal);
  if (effect == SignalEffect::death) os_.die_of(thread, signal);
  if (effect != SignalEffect::handler) return false;
  SignalAction& action = (*process.actions)[static_cast<std::size_t>(signal)];
  if ((action.flags & SA_RESETHAND) != 0) action.handler = SignalAction::kDefault;
  return true;
}

bool Signals::interrupts(GuestThread& thread) {
  // Under its own mask, the thread took all earlier signals before it made the call.
  if (!thread.is_interrupted && !thread.blocked_meanwhile) return false;
  thread.is_interrupted = false;
  if (thread.pending_signals() == 0) return false;
  const SignalSet open = ~blocked(thread);
  while ((thread.pending_signals() & open) != 0) {
    const bool is_own = (thread.pending.set() & open) != 0;
    SignalQueue& queue = is_own ? thread.pending : thread.process->pending;
    const int signal = first_signal(queue.set() & open);
    const SignalEffect effect = effect_of(*thread.process, signal);
    if (effect == SignalEffect::none || effect == SignalEffect::stop) {
      queue.discard(signal_bit(signal));
      (void)act(thread, signal);
      continue;
    }
    // No other thread may take it now, or the call would fail without a handler having run.
    if (!is_own) thread.pending.add(queue.take(signal));
    ring(*thread.process, &thread, signal);
    thread.is_interrupted = true;
    return true;
  }
  return false;
}

void Signals::deliver_with_mask(GuestThread& thread, SignalSet mask) {
  const std::optional<::siginfo_t> info = take(thread, thread.pending.set() & ~mask);
  if (!info || !act(thread, info->si_signo)) return;
  enter_handler_with_mask(*thread.process->guest, thread.real, *info, mask);
  thread.reply = {};
  thread.pending.rung &= ~signal_bit(info->si_signo);
  ring_again(thread, info->si_signo);
}

void Signals::on_delivery(GuestThread& thread, int signal) {
  const SignalSet bit = signal_bit(signal);
  const int code = host_signal_info(thread.real).si_code;
  thread.reply = {.kind = GuestReply::Kind::signal, .value = signal};
  if (code != SI_TKILL && code != SI_USER) {
    // A real fault. The host has reset the handler if the signal was blocked.
    thread.process->sent_by_others &= ~bit;
    if ((host_caught_signals(thread.real) & bit) == 0) {
      return os_.die_of(thread, signal);
    }
    (void)act(thread, signal);
    return;
  }
  (code == SI_TKILL ? thread.pending : thread.process->pending).rung &= ~bit;
  const std::optional<::siginfo_t> info = take(thread, bit);
  if (info && act(thread, signal)) {
    set_host_signal_info(thread.real, *info);
  } else {
    thread.reply.value = 0;
  }
  if (thread.state != GuestThread::State::ended) ring_again(thread, signal);
}

// ---- Dispositions --------------------------------------------------------------------------

void Signals::commit_action(GuestThread& thread) {
  GuestProcess& process = *thread.process;
  const int signal = std::exchange(thread.changed_signal, 0);
  (*process.actions)[static_cast<std::size_t>(signal)] = thread.changed_action;
  if (effect_of(process, signal) != SignalEffect::none) return;
  // The host has dropped the doorbells, too (sigaction(2)).
  discard_everywhere(process, signal_bit(signal));
  process.pending.rung &= ~signal_bit(signal);
  for (GuestThread* const each : process.threads) each->pending.rung &= ~signal_bit(signal);
}

void Signals::reset_handlers(GuestThread& thread) {
  GuestProcess& process = *thread.process;
  process.actions = std::make_shared<SignalActions>(*process.actions);
  for (SignalAction& each : *process.actions) {
    each = {.handler = each.handler == SignalAction::kIgnore ? each.handler : 0};
  }
  // The doorbells of the other threads ended with them.
  thread.assigned_signals = ~SignalSet{0};
  reassign(thread);
}

}  // namespace rejoin::sim::real
