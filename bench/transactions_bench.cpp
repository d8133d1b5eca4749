// The time and memory to validate and check a history of transactions for strict serializability.
// The histories come from the workload's own generator and ten clients. The target is 100,000
// list-append transactions in 5 s and 1 GiB, and ten times as many in at most 15 times as long.
#include <benchmark/benchmark.h>
#include <sys/resource.h>

#include <cstddef>

#include "model/check.hpp"
#include "tests/sim/history/transaction_store.hpp"

namespace rejoin::sim::history {
namespace {

using testing::Isolation;

void verdict(benchmark::State& state, const char* model, Isolation isolation) {
  const Workload& workload = *Workloads::find(model);
  const Params params = default_params(workload.params());
  const testing::StoreOptions options{.isolation = isolation,
                                      .transactions = static_cast<std::size_t>(state.range(0))};
  const History history = testing::TransactionStore(workload, params, options).run();
  for (auto _ : state) {
    CHECK_THAT(!problem_of(workload, history));
    const Report report = check(workload, history, params);
    CHECK_THAT(report.undecided.empty());
    CHECK_THAT(report.violations.empty() == (isolation == Isolation::serial));
    state.counters["anomalies"] = static_cast<double>(report.violations.size());
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
  ::rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  // Of the process so far, with the history. The small cases run first for that reason.
  state.counters["peak_MiB"] = static_cast<double>(used.ru_maxrss) / 1'024;
}

BENCHMARK_CAPTURE(verdict, lists_valid, "list-append", Isolation::serial)
    ->Arg(100'000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(verdict, lists_invalid, "list-append", Isolation::no_conflicts)
    ->Arg(100'000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(verdict, registers_valid, "rw-register", Isolation::serial)
    ->Arg(100'000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(verdict, lists_valid, "list-append", Isolation::serial)
    ->Arg(1'000'000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(verdict, lists_invalid, "list-append", Isolation::no_conflicts)
    ->Arg(1'000'000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(verdict, registers_valid, "rw-register", Isolation::serial)
    ->Arg(1'000'000)
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace rejoin::sim::history
