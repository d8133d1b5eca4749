// Interrupts threads at points that the seed selects: crashes between system calls, stalls, and the
// preemption of spins that an earlier attempt at the run has found.
#include <sys/syscall.h>
#include <algorithm>
#include "model/random.hpp"
#include "sim/os/programs/known_spins.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

bool draws_stall(const StallOptions& stalls, std::uint64_t random) {
  return below(random, 1'000'000) < stalls.per_million_calls;
}

}  // namespace

std::int64_t Linux::undisturbed_calls(std::int64_t most) const {
  if (crash_ || most <= 0) return 0;
  auto out = static_cast<std::uint64_t>(most);
  if (const KnownSpins* const spins = options_.spins) {
    const auto next = spins->turns.upper_bound(spins->turn);
    if (next != spins->turns.end()) out = std::min(out, *next - spins->turn - 1);
  }
  for (std::uint64_t n = 0; options_.stalls.longest != 0 && n < out; ++n) {
    if (draws_stall(options_.stalls, later_random(n + 1))) out = n;
  }
  return static_cast<std::int64_t>(out);
}

void Linux::arm_crash(std::uint64_t key, std::function<void()> crash) {
  crash_ = std::move(crash);
  crash_key_ = key;
  calls_since_armed_ = 0;
}

bool Linux::disarm_crash(std::uint64_t key) {
  return key == crash_key_ && std::exchange(crash_, {});
}

bool Linux::crashes_after_call(GuestThread& thread, bool has_changed_files) {
  constexpr std::uint64_t kOtherCallsPerChange = 32;
  if (!crash_) return false;
  const long call = thread.call.number;
  const bool is_preferred = has_changed_files || call == SYS_fsync || call == SYS_fdatasync;
  // Each crash has its own odds, so that both early and late steps of an update are reached.
  const std::uint64_t odds =
      (std::uint64_t{2} << crash_key_ % 4) * (is_preferred ? 1 : kOtherCallsPerChange);
  if (below(mix(crash_key_, ++calls_since_armed_), odds) != 0) return false;
  // A kill of one process arrives in the machine's next event, and may be meant for another one.
  std::int64_t none = 0;
  stall(thread, kMillisecond, none);
  has_crashed_ = true;
  std::exchange(crash_, {})();
  return true;
}

bool Linux::stalls_after_call(GuestThread& thread) {
  constexpr std::uint64_t kOctaves = 8;
  constexpr std::uint64_t kInstructionsMax = 4'096;
  const StallOptions& stalls = options_.stalls;
  if (stalls.longest == 0 || thread.reply.kind != GuestReply::Kind::result) return false;
  if (!draws_stall(stalls, random())) return false;
  const Nanoseconds most = stalls.longest >> below(random(), kOctaves);
  const Nanoseconds length =
      most - static_cast<Nanoseconds>(random() % static_cast<std::uint64_t>(most / 2 + 1));
  // A single step costs as much as several system calls.
  if (now() >= next_step_grant_) {
    step_budget_ = stalls.instructions;
    next_step_grant_ = std::max(2 * now(), kSecond);
  }
  std::int64_t instructions = 0;
  if (step_budget_ > 0 && thread.process->threads.size() > 1)
    instructions = static_cast<std::int64_t>(below(random(), kInstructionsMax));
  step_budget_ -= instructions;
  stall(thread, length, instructions);
  step_budget_ += instructions;
  return true;
}

// The thread may have to do some work before the one that it waits for can act, so it runs in
// slices. If it spins again all the same, the next attempt has longer ones.
bool Linux::yields_before_spin(GuestThread& thread) {
  constexpr int kSlices = 4;
  constexpr int kGrowthMax = 6;
  constexpr Nanoseconds kFirstPause = 250'000;
  constexpr std::int64_t kFirstSlice = 500;
  ThreadScheduling& state = thread.scheduling;
  if (state.slices_left == 0) {
    KnownSpins* const spins = options_.spins;
    if (spins == nullptr || !spins->turns.contains(++spins->turn)) return false;
    state.slices_left = kSlices;
    ++state.known_spins;
  }
  --state.slices_left;
  const int growth = std::min(state.known_spins - 1, kGrowthMax);
  std::int64_t instructions = kFirstSlice << growth;
  stall(thread, kFirstPause << (3 * growth), instructions);
  return true;
}

void Linux::stall(GuestThread& thread, Nanoseconds length, std::int64_t& instructions) {
  if (instructions > 0) {
    has_news_ = true;
    if (const auto stop = thread.process->guest->step(thread.real, thread.reply, instructions)) {
      if (handle(thread, *stop) && !is_over_) ready_.push_back(&thread);
      return;
    }
  }
  nap(thread, length);
  thread.scheduling.is_stalled = true;
  nappers_.pop_back();  // input does not end a stall
}

}  // namespace rejoin::sim::real
