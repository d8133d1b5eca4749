// The question of scenarios/compare/production.yaml: one run at full size, runs with a tenth of its
// keys or of its length, and the whole comparison. `large` is the question of large.yaml.
#include <benchmark/benchmark.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string>
#include <vector>

namespace rejoin::production_bench {
namespace {

using Words = std::vector<std::string>;

// The peak memory is that of its largest process.
void production(benchmark::State& state, const Words& command,
                const char* file = "compare/production") {
  Words words = {REJOIN_BINARY_DIR "/rejoin"};
  words.insert(words.end(), command.begin(), command.end());
  words.emplace_back(file);
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  for ([[maybe_unused]] auto _ : state) {
    const ::pid_t child = ::fork();
    if (child == 0) {
      ::dup2(::open("/dev/null", O_WRONLY), STDOUT_FILENO);
      ::execv(arguments.front(), arguments.data());
      ::_exit(127);
    }
    int status = 0;
    ::rusage used{};
    if (::wait4(child, &status, 0, &used) != child || status != 0) state.SkipWithError("it failed");
    state.counters["processor_s"] =
        static_cast<double>(used.ru_utime.tv_sec + used.ru_stime.tv_sec);
    state.counters["peak_MiB"] = static_cast<double>(used.ru_maxrss) / 1'024;
  }
}

BENCHMARK_CAPTURE(production, full_size, Words{"run"})
    ->Iterations(1)
    ->UseRealTime()
    ->Unit(benchmark::kSecond);
BENCHMARK_CAPTURE(production, tenth_of_keys,
                  Words{"run", "--set", "preload.keys=key-1..key-100000"})
    ->Iterations(1)
    ->UseRealTime()
    ->Unit(benchmark::kSecond);
BENCHMARK_CAPTURE(production, tenth_of_length,
                  Words{"run", "--set", "timeline.steady.workload.for=366s", "--set",
                        "timeline.outage.workload.for=36m", "--set",
                        "timeline.repair.workload.for=30s"})
    ->Iterations(1)
    ->UseRealTime()
    ->Unit(benchmark::kSecond);
BENCHMARK_CAPTURE(production, question, Words{"compare"})
    ->Iterations(1)
    ->UseRealTime()
    ->Unit(benchmark::kSecond);

BENCHMARK_CAPTURE(production, repair_only,
                  Words{"compare", "--set", "goal.minimize=outage-day-bytes"})
    ->Iterations(1)
    ->UseRealTime()
    ->Unit(benchmark::kSecond);
BENCHMARK_CAPTURE(production, large, Words{"compare"}, "compare/large")
    ->Iterations(1)
    ->UseRealTime()
    ->Unit(benchmark::kSecond);
BENCHMARK_CAPTURE(production, page, Words{"run", "--out", "html=-"})
    ->Iterations(1)
    ->UseRealTime()
    ->Unit(benchmark::kSecond);

}  // namespace
}  // namespace rejoin::production_bench
