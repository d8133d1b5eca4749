// T0 to T5: how fast one core replays it. `./dev bench instructions` says where the time goes.
#include <benchmark/benchmark.h>

#include "sim/run/run.hpp"
#include "tests/support/seed_schedule.hpp"

namespace rejoin {
namespace {

void Replay(benchmark::State& state, const char* mechanism) {
  const Schedule schedule = test::seed_schedule(mechanism);
  RunRecord record;
  for (auto _ : state) {
    record = sim::run(schedule);
    benchmark::DoNotOptimize(record);
  }
  const auto events = static_cast<double>(record.events);
  const double virtual_ns = static_cast<double>(record.virtual_end.time_since_epoch().count());
  state.counters["events"] = events;
  state.counters["ns_per_event"] =
      benchmark::Counter(events * static_cast<double>(state.iterations()) / 1e9,
                         benchmark::Counter::kIsRate | benchmark::Counter::kInvert);
  state.counters["sim_per_real"] = benchmark::Counter(
      virtual_ns * static_cast<double>(state.iterations()) / 1e9, benchmark::Counter::kIsRate);
}
BENCHMARK_CAPTURE(Replay, t0_t5_none, "none")->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(Replay, t0_t5_rejoin_sync, "rejoin-sync")->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace rejoin
