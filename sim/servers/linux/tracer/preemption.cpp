#include "sim/servers/linux/tracer/preemption.hpp"

#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <string>

#include "model/tree_map.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/linux/tracer/guest_watch.hpp"

namespace rejoin::sim::real {

namespace preempting {
namespace {

constexpr Nanoseconds kFirstProbe = 20 * kMillisecond;
constexpr Nanoseconds kFirstEarlyTick = 100'000;
// A step takes up to 35 us in a virtual machine. The intervals double, so all probes together cost
// about a tenth of a long computation at most.
constexpr Nanoseconds kComputePerStep = 600'000;
constexpr std::size_t kStepsMin = 64;
constexpr std::size_t kStepsMax = 10'000;
constexpr Nanoseconds kWandersAfter = 150 * kMillisecond;
constexpr std::size_t kSitesMax = 100'000;
constexpr Nanoseconds kHangsAfter = 10 * kSecond;

// The length of each known cycle, by its instructions. Finding one takes up to kWandersAfter, and a
// search starts the same program thousands of times, so all runs share them. That changes only how
// soon a cycle is found (invariant 1).
TreeMap<std::uint64_t, std::uint64_t> known_cycles;

struct ProcessorTime {
  Nanoseconds user = 0;
  Nanoseconds total = 0;
};

// Of the thread's process, in which no other thread runs (proc(5): utime and stime).
ProcessorTime processor_time(::pid_t thread) {
  constexpr int kSpacesBefore = 12;  // between the name and utime
  constexpr Nanoseconds kUnit = 10 * kMillisecond;
  std::string text = os::read_or_empty("/proc/" + std::to_string(thread) + "/stat");
  char* at = std::strrchr(text.data(), ')');
  for (int n = 0; n < kSpacesBefore && at != nullptr; ++n) at = std::strchr(at + 1, ' ');
  if (at == nullptr) return {};
  const Nanoseconds user = std::strtoll(at, &at, 10) * kUnit;
  return {.user = user, .total = user + std::strtoll(at, nullptr, 10) * kUnit};
}

}  // namespace
}  // namespace preempting

void Preemption::begin() {
  first_total_ = -1;
  used_ = 0;
  idle_ticks_ = heap_growths_ = 0;
  next_probe_ = preempting::kFirstProbe;
  early_tick_ = 0;
  if (limits_.is_expected && limits_.may_preempt && !is_in_host_call_) {
    early_tick_ = preempting::kFirstEarlyTick;
    GuestWatch::tick_after(early_tick_);
  }
}

// A concurrent garbage collector cannot free anything while this thread keeps the processor.
bool Preemption::on_heap_growth() {
  constexpr int kGrowthsMax = 6;
  if (!limits_.may_preempt || ++heap_growths_ < (has_outrun_collector_ ? 1 : kGrowthsMax))
    return false;
  has_outrun_collector_ = true;
  return true;
}

Preemption::Verdict Preemption::on_tick(::pid_t thread) {
  if (early_tick_ != 0) {
    const Verdict verdict = interrupt(thread, false);
    early_tick_ = early_tick_ < GuestWatch::kTick / 2 ? early_tick_ * 2 : 0;
    if (early_tick_ != 0 && !verdict.spin) GuestWatch::tick_after(early_tick_);
    return verdict;
  }
  // Most ticks hit a thread that is about to make a call.
  if (first_total_ < 0 && idle_ticks_++ == 0) return {};
  const preempting::ProcessorTime time = preempting::processor_time(thread);
  if (first_total_ < 0) {
    first_user_ = time.user;
    first_total_ = time.total;
  }
  const Nanoseconds before = std::exchange(used_, time.total - first_total_);
  idle_ticks_ = used_ == before ? idle_ticks_ + 1 : 0;
  if (idle_ticks_ * GuestWatch::kTick >= preempting::kHangsAfter) return {.hangs = true};
  if (time.user - first_user_ >= preempting::kFirstProbe) is_in_host_call_ = false;
  if (used_ > limits_.patience) return interrupt(thread, true);
  if (is_in_host_call_ || !limits_.may_preempt) return {};
  if (used_ < std::min(next_probe_, limits_.force_after)) {
    const bool may_be_known = used_ < preempting::kFirstProbe &&
                              !preempting::known_cycles.empty() && limits_.force_waiting_after != 0;
    return may_be_known ? interrupt(thread, false) : Verdict();
  }
  next_probe_ = used_ * 2;
  return interrupt(thread, true);
}

Preemption::Verdict Preemption::interrupt(::pid_t thread, bool is_due) {
  // No notification is received before the stop. If the thread has just made a system call, the
  // kernel withdraws the notification, and restarts the call when the thread is resumed.
  if (::ptrace(PTRACE_INTERRUPT, thread, nullptr, nullptr) != 0) return {};
  int status = 0;
  while (::waitpid(thread, &status, __WALL) < 0) {
    if (errno != EINTR) return {};
  }
  if (status >> 8 != (PTRACE_EVENT_STOP << 8 | SIGTRAP)) return {.other_stop = status};
  if (used_ > limits_.patience) return {.spin = Spin::exhausted};
  Verdict out;
  {
    LoopProbe loop(thread);
    out.spin = probe(loop, is_due);
    if (loop.other_stop()) return {.other_stop = loop.other_stop()};
  }
  if (!out.spin) ::ptrace(PTRACE_CONT, thread, nullptr, nullptr);
  return out;
}

std::optional<Spin> Preemption::probe(LoopProbe& loop, bool is_due) {
  auto& sites = preempting::known_cycles;
  const auto site = sites.find(loop.instruction_pointer());
  if (site == sites.end() && !is_due) return std::nullopt;
  const std::size_t steps = preempting::kStepsMin + (site == sites.end() ? 0 : site->second) +
                            static_cast<std::size_t>(used_ / preempting::kComputePerStep);
  const LoopProbe::Finding finding = loop.examine(
      std::min(steps, preempting::kStepsMax),
      limits_.reports_wandering && used_ >= preempting::kWandersAfter ? preempting::kStepsMax : 0);
  if (finding == LoopProbe::Finding::wanders) return Spin::wanders;
  if (finding == LoopProbe::Finding::repeats &&
      loop.settle(limits_.variant, limits_.guesses_locks)) {
    if (sites.size() > preempting::kSitesMax) sites.clear();
    const std::vector<std::uint64_t> cycle = loop.instruction_addresses();
    for (const std::uint64_t address : cycle) sites[address] = cycle.size();
    footprint_ = loop.footprint();
    return Spin::repeats;
  }
  const bool waits = finding != LoopProbe::Finding::nothing;
  if (used_ >= limits_.force_after || (waits && used_ >= limits_.force_waiting_after)) {
    return Spin::forced;
  }
  return std::nullopt;
}

}  // namespace rejoin::sim::real
