#include "tests/e2e/scale/allocations.hpp"

#include <cstdlib>
#include <new>

#include "sim/run/run.hpp"
#include "tests/support/seed_schedule.hpp"

namespace {
std::uint64_t allocations = 0;
}  // namespace

// Not inlined: else the compiler takes what is freed here for what was never newed.
[[gnu::noinline]] void* operator new(std::size_t size, const std::nothrow_t& /*tag*/) noexcept {
  ++allocations;
  return std::malloc(size);
}
[[gnu::noinline]] void* operator new(std::size_t size) {
  if (void* memory = operator new(size, std::nothrow)) return memory;
  throw std::bad_alloc();
}
[[gnu::noinline]] void operator delete(void* memory) noexcept {
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, std::size_t /*size*/) noexcept {
  std::free(memory);
}

namespace rejoin::test {
namespace {

constexpr MonotonicTime kSteady{60s};
constexpr MonotonicTime kRead{180s};

struct Meter final : sim::TraceSink {
  Allocations first;
  Allocations last;

  void on_event(const sim::TraceEvent& event) override {
    if (event.at < kRead) last = {.events = event.event, .count = allocations};
    if (event.at < kSteady) first = last;
  }
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&,
               sim::DropReason) override {}
};

}  // namespace

RunAllocations allocations_of(const std::string& mechanism, std::uint32_t nodes) {
  Schedule schedule = seed_schedule(mechanism);
  schedule.cluster.nodes = nodes;
  schedule.timeline = {step("writes", trigger::Next{}, operate(OperationKind::write, keys(1, 100))),
                       step("read", trigger::At{kRead}, operate(OperationKind::read, keys(1, 1)))};
  Meter meter;
  const std::uint64_t before = allocations;
  const std::uint64_t events = sim::run(schedule, {.trace = &meter}).events;
  return {.whole = {.events = events, .count = allocations - before},
          .steady = {.events = meter.last.events - meter.first.events,
                     .count = meter.last.count - meter.first.count}};
}

}  // namespace rejoin::test
