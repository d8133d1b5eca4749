// Chooses the thread that runs next, and decides how long it runs. Threads that poll or spin take
// naps, so that virtual time advances and other threads get their turn.
#include <algorithm>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "model/random.hpp"
#include "model/time.hpp"
#include "sim/os/programs/activity.hpp"
#include "sim/os/programs/known_spins.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/tracer/guest_watch.hpp"

namespace rejoin::sim::real {

namespace scheduling {
namespace {

// A busy machine is not ahead of the others by more than this.
constexpr Nanoseconds kAheadMax = kMillisecond;
// A shorter wait is not worth an event of the simulation: the machine skips over it.
constexpr Nanoseconds kShortSleep = 100'000;

// The virtual time of an exact preemption. It grows with each one in a row.
constexpr Nanoseconds kSpinCost = 10'000;
constexpr int kSpinsMax = 100;
// Restarts of the run for one wait of one thread.
constexpr int kKnownSpinsMax = 6;
// A change of its memory ends the nap of a spinning thread. The timer is for a thread that was
// preempted while it held a lock that another one only tries now and then.
constexpr Nanoseconds kSpinNap = 100'000;
constexpr int kSpinNapDoublingsMax = 10;
// A thread that has spun is likely to return to its loop within so many system calls.
constexpr int kSpinExpectedFor = 16;

// About the time that it takes to fill the memory after which a thread is preempted.
constexpr Nanoseconds kAllocationCost = 10 * kMillisecond;

// The virtual time of a forced preemption.
constexpr Nanoseconds kForcedCost = 10 * kMillisecond;
// Real processor time before a thread that seems to wait is forced, and before any is forced again.
constexpr Nanoseconds kForceWaitingAfter = 500 * kMillisecond;
constexpr Nanoseconds kForceAgainAfter = 50 * kMillisecond;

// Calls that a thread makes before others get a turn: 1 to 128, by the seed.
int draw_turn(std::uint64_t random) {
  return 1 << (random & 7U);
}

// A thread usually spins because another one lost the processor in a critical section. Each such
// spin costs a restart of the run, so after the first one, threads keep the processor for longer.
constexpr int kCalmTurn = 1'024;
bool is_calm(const KnownSpins* spins) {
  return spins != nullptr && !spins->turns.empty() && spins->turn >= *spins->turns.begin();
}

std::string describe(const GuestThread& thread) {
  return "thread " + std::to_string(thread.id) + " (" + printable(thread.name) + ") of " +
         printable(thread.process->program);
}

bool has_memory_changed(const GuestThread& thread) {
  const std::vector<MemoryLine>& lines = thread.scheduling.footprint.lines;
  return algo::any_of(lines, [&](const MemoryLine& line) {
    return MemoryLine::read(thread.real, line.address) != line;
  });
}

// Whether one loop keeps looking at a lock that the other takes and releases.
bool is_held_up(const Footprint& waiter, const Footprint& holder) {
  const auto has = [](const std::vector<std::uint64_t>& locks, const MemoryLine& line) {
    return std::binary_search(locks.begin(), locks.end(), line.address);
  };
  return algo::any_of(waiter.lines, [&](const MemoryLine& line) {
    return has(holder.locks, line) && !has(waiter.locks, line);
  });
}

}  // namespace
}  // namespace scheduling

void Linux::run() {
  if (is_over_) return;
  const GuestThread* running = nullptr;
  const auto report = [&] {
    if (running == nullptr) return;
    ActivityObserver::report({options_.host_name, running->process->program, now()});
  };
  // A watch costs four system calls, and many events, such as acknowledgments, wake no thread.
  std::optional<GuestWatch> watch;
  // Unless an alarm is due, the machine has called because input has arrived.
  if (!ready_.empty() || next_event() > now_ + scheduling::kShortSleep) has_news_ = true;
  wake_nappers();
  for (;;) {
    fire_alarms();
    if (is_over_ || now() > now_ + scheduling::kAheadMax) return;
    if (!ready_.empty()) {
      if (!watch) watch.emplace(report);
      GuestThread* const thread = choose();
      running = thread;
      go_on(*thread);
      running = nullptr;
      if (std::exchange(has_crashed_, false)) return;
      if (ready_.empty() && !is_over_) wake_nappers();
      continue;
    }
    const Nanoseconds next = next_event();
    if (next > now_ + scheduling::kShortSleep) return;
    clock_.page().now = next;
  }
}

GuestThread* Linux::choose() {
  const std::size_t n =
      ready_.size() == 1 || scheduling::is_calm(options_.spins) ? 0 : random() % ready_.size();
  GuestThread* const out = ready_[n];
  ready_.erase(ready_.begin() + static_cast<std::ptrdiff_t>(n));
  return out;
}

void Linux::go_on(GuestThread& thread) {
  if (thread.scheduling.is_napping) end_nap(thread);
  const bool is_calm = scheduling::is_calm(options_.spins);
  int turn = is_calm ? scheduling::kCalmTurn : ready_.empty() ? 1 : scheduling::draw_turn(random());
  for (;;) {
    if (parks(thread)) return;
    if (thread.has_call) {
      if (!thread.is_again) thread.scheduling.call_began = now();
      const Sequence changes = files_.storage().changes();
      if (!answer(thread) || !after_call(thread)) return;
      if (crashes_after_call(thread, files_.storage().changes() != changes) ||
          stalls_after_call(thread))
        return;
    }
    fire_alarms();
    if (is_over_ || thread.state == GuestThread::State::ended || parks(thread)) return;
    const bool is_ahead = now() > now_ + scheduling::kAheadMax;
    if (--turn <= 0 || is_ahead) {
      if (is_calm && turn > scheduling::kCalmTurn / 2) return ready_.push_front(&thread);
      if (is_ahead || !ready_.empty()) return ready_.push_back(&thread);
      turn = 1;
    }
    if (yields_before_spin(thread)) return;
    Guest& guest = *thread.process->guest;
    if (guest.exceeds_memory(thread.real))
      return fail(
          {"out-of-memory", printable(thread.process->program) + " uses more than its `memory`"});
    guest.preemption().set_limits(spin_limits(thread));
    if (guest.has_call_site()) {
      offer_shortcuts(thread, ready_.empty() ? INT32_MAX : turn - 1, now_ + scheduling::kAheadMax);
    }
    const GuestStop stop = guest.go_on(thread.real, std::exchange(thread.reply, {}));
    if (!follow_shortcuts(thread, turn) || !handle(thread, stop) || is_over_) return;
    // A thread that only reads the clock is waiting for another one, as Erlang's schedulers do.
    const bool only_waits = clock_.page().reads >= clock_.page().reads_max;
    if (only_waits && !ready_.empty()) return ready_.push_back(&thread);
  }
}

// ---- Polling -------------------------------------------------------------------------------

bool Linux::after_call(GuestThread& thread) {
  ThreadScheduling& state = thread.scheduling;
  state.computed = state.spun = 0;
  state.known_spins = state.slices_left = 0;
  if (state.spin_expected_for > 0) --state.spin_expected_for;
  const CallEffect effect =
      thread.reply.kind == GuestReply::Kind::result
          ? effect_of_call(thread, thread.reply.value, now() - state.call_began)
          : CallEffect::work;
  if (!charge_computing(thread, effect)) return false;
  if (effect == CallEffect::poll) {
    return after_poll(thread,
                      thread.arg(0) << 16U ^ static_cast<std::uint64_t>(thread.call.number));
  }
  if (effect == CallEffect::work) {
    state.polling = {};
    state.spins = 0;
    has_news_ = true;
  }
  return true;
}

bool Linux::charge_computing(GuestThread& thread, CallEffect effect) {
  constexpr Nanoseconds kSlice = 25 * kMillisecond;  // two of the longest sleeps of Go's monitor
  constexpr std::int64_t kInstructionsToResume = 3'000;
  GuestProcess& process = *thread.process;
  ComputingStreak& streak = process.computing;
  // A nap is charged when it ends, and would look like rest until then.
  const auto computes = [](const GuestThread* each) {
    return each->scheduling.is_napping &&
           each->scheduling.nap_length >= scheduling::kAllocationCost;
  };
  if (streak.is_long() && algo::any_of(process.threads, computes)) return true;
  const Nanoseconds cost = streak.count(thread.call.number, effect, now() - process.processor_time);
  if (cost == 0) return true;
  clock_.page().now += cost;
  charge(thread, cost);
  if (!streak.take_preemption()) return true;
  std::int64_t instructions = kInstructionsToResume;
  stall(thread, kSlice, instructions);
  return false;
}

bool Linux::after_poll(GuestThread& thread, std::uint64_t site) {
  const Nanoseconds length = thread.scheduling.polling.count(site);
  if (length == 0) return true;
  // The others learn of the work that it did before it began to poll. It is no news to itself.
  wake_nappers();
  nap(thread, length);
  return false;
}

void Linux::nap(GuestThread& thread, Nanoseconds length) {
  thread.scheduling.is_napping = true;
  thread.scheduling.nap_began = now();
  thread.scheduling.nap_length = length;
  thread.wait += 2;  // no Waiter that its last call has left behind becomes current
  thread.state = GuestThread::State::waiting;
  thread.alarm = set_alarm(now() + length, [this, &thread] {
    thread.alarm = 0;
    wake(thread);
  });
  nappers_.push_back({&thread, thread.wait});
}

void Linux::end_nap(GuestThread& thread) {
  ThreadScheduling& state = thread.scheduling;
  state.is_napping = state.is_stalled = thread.is_again = thread.is_interrupted = false;
  // As far as the program can tell, it was running. A pause of the machine does not count.
  const Nanoseconds length = std::min(now() - state.nap_began, state.nap_length);
  if (!state.footprint.lines.empty()) state.spun += length;
  state.footprint = {};
  charge(thread, length);
}

void Linux::wake_nappers() {
  const bool has_news = std::exchange(has_news_, false);
  for (const Waiter& each : nappers_) {
    if (!each.is_current()) continue;
    GuestThread& thread = *each.thread;
    if (!thread.scheduling.footprint.lines.empty()) {
      if (scheduling::has_memory_changed(thread)) wake(thread);
    } else if (has_news) {
      thread.scheduling.polling.on_news();
      wake(thread);
    }
  }
  algo::erase_if(nappers_, [](const Waiter& each) { return !each.is_current(); });
}

// ---- Spinning ------------------------------------------------------------------------------

SpinLimits Linux::spin_limits(const GuestThread& thread) const {
  const ThreadScheduling& state = thread.scheduling;
  SpinLimits out{.may_preempt = living_ > 1 || !alarms_.empty(),
                 .is_expected = state.spin_expected_for > 0,
                 .guesses_locks = !state.holds_up_another,
                 .variant = mix(entropy_, static_cast<std::uint64_t>(now())),
                 .force_waiting_after = has_forced_ ? 0 : scheduling::kForceWaitingAfter,
                 .patience = options_.patience - state.computed};
  const KnownSpins* const spins = options_.spins;
  out.reports_wandering = spins != nullptr && spins->is_exact &&
                          spins->turns.size() < KnownSpins::kMax &&
                          state.known_spins < scheduling::kKnownSpinsMax;
  // A forced preemption costs the exact replay. For a thread that seems to compute, it is the last
  // resort before the run fails, unless exactness is already lost.
  if (has_forced_ && thread.process->threads.size() > 1) {
    out.force_after = scheduling::kForceAgainAfter;
  } else if (living_ > 1) {
    out.force_after =
        std::max(options_.patience / 2 - state.computed, scheduling::kForceAgainAfter);
  }
  return out;
}

bool Linux::on_spin(GuestThread& thread, Spin spin) {
  ThreadScheduling& state = thread.scheduling;
  Preemption& preemption = thread.process->guest->preemption();
  if (spin == Spin::reads_clock) return after_poll(thread, ~std::uint64_t{0});
  if (spin == Spin::allocates) {
    std::int64_t no_instructions = 0;
    has_news_ = true;
    stall(thread, scheduling::kAllocationCost, no_instructions);
    return false;
  }
  if (spin == Spin::wanders) {
    options_.spins->turns.insert(options_.spins->turn);
    options_.spins->must_restart = true;
    fail({"restart", "the run starts again"});
    return false;
  }
  if (spin == Spin::exhausted || state.spun > options_.patience) {
    fail({"busy-loop", "a thread has computed for " + rejoin::to_text(Duration(options_.patience)) +
                           " without a system call: " + scheduling::describe(thread) +
                           ". If that is no endless loop, give it more `patience`"});
    return false;
  }
  Nanoseconds cost = scheduling::kForcedCost;
  if (spin == Spin::repeats) {
    state.spins = std::min(state.spins + 1, scheduling::kSpinsMax);
    state.spin_expected_for = scheduling::kSpinExpectedFor;
    cost = state.spins * scheduling::kSpinCost;
  } else {
    has_forced_ = true;
    state.computed += preemption.used();
    listener_.on_inexact(
        "a thread ran for long without a system call, and was preempted at a point that depends on "
        "real time: " +
        scheduling::describe(thread) + " on " + options_.host_name + ", at " +
        to_seconds_text(MonotonicTime(Duration(now()))));
  }
  clock_.page().now += cost;
  charge(thread, cost);
  has_news_ = true;
  if (spin == Spin::forced) {
    ready_.push_back(&thread);
    return false;
  }
  state.footprint = preemption.take_footprint();
  state.holds_up_another = false;
  for (const Waiter& each : nappers_) {
    if (!each.is_current()) continue;
    ThreadScheduling& other = each.thread->scheduling;
    if (!scheduling::is_held_up(state.footprint, other.footprint)) continue;
    other.holds_up_another = true;
    wake(*each.thread);
  }
  nap(thread, scheduling::kSpinNap << std::min(state.spins - 1, scheduling::kSpinNapDoublingsMax));
  return false;
}

}  // namespace rejoin::sim::real
