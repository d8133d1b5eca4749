// How often a run allocates: in all, and in the steady state between two operations of clients.
#include <benchmark/benchmark.h>

#include "tests/e2e/scale/allocations.hpp"

namespace {

void allocations(benchmark::State& state) {
  rejoin::test::RunAllocations counted;
  for (auto _ : state)
    counted =
        rejoin::test::allocations_of("rejoin-sync", static_cast<std::uint32_t>(state.range(0)));
  state.counters["in_all"] = static_cast<double>(counted.whole.count);
  state.counters["steady_events"] = static_cast<double>(counted.steady.events);
  state.counters["steady_allocations"] = static_cast<double>(counted.steady.count);
}
BENCHMARK(allocations)->ArgName("nodes")->Arg(3)->Arg(9)->Arg(100)->Iterations(1);

}  // namespace
