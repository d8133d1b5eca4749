// Real programs in virtual time: what a system call costs them, what it takes to start nodes, and
// that time in which nothing happens costs nothing.
#include <benchmark/benchmark.h>
#include <fcntl.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <string>

#include "model/check.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/servers/linux/tracer/guest_filter.hpp"

namespace rejoin::sim {
namespace {

Schedule schedule_of(std::int64_t nodes, const std::string& arguments, const std::string& until) {
  const auto scenario =
      read_scenario("t.yaml",
                    "format: 1\ncluster: { nodes: " + std::to_string(nodes) +
                        ", system: { program: " REJOIN_CONFORM " " + arguments +
                        " } }\ntimeline: [{ label: end, at: " + until + ", wait: true }]\n",
                    linked_vocabulary());
  CHECK_THAT(scenario.has_value());
  return *scenario->materialise(1);
}

void system_calls(benchmark::State& state) {
  constexpr int kCalls = 100'000;
  // A thread that never blocks is delayed by up to 1 ms of virtual time for each call.
  const Schedule schedule = schedule_of(1, "calls " + std::to_string(kCalls), "5m");
  for (auto _ : state) benchmark::DoNotOptimize(run(schedule).events);
  state.counters["a_call"] =
      benchmark::Counter(static_cast<double>(state.iterations()) * kCalls,
                         benchmark::Counter::kIsRate | benchmark::Counter::kInvert);
}
BENCHMARK(system_calls)->Unit(benchmark::kMillisecond)->UseRealTime();

// What the real kernel takes for the same: a call goes to another process, which answers at once.
void bare_calls(benchmark::State& state) {
  // With one table of descriptors, so that the listener of the other is ours.
  const int listener = ::dup(0);  // the next free one
  ::close(listener);
  const sock_fprog& filter = real::seccomp_filter();
  const auto other = static_cast<::pid_t>(::syscall(SYS_clone, CLONE_FILES | SIGCHLD, 0, 0, 0, 0));
  CHECK_THAT(other >= 0);
  if (other == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (real::install_filter(filter) < 0) ::_exit(1);
    for (;;) ::syscall(SYS_getppid);
  }
  while (::fcntl(listener, F_GETFD) < 0) {
    if (::waitpid(other, nullptr, WNOHANG) != 0) return state.SkipWithError("no seccomp filters");
  }
  constexpr unsigned long kSyncWakeUp = 1;
  ::ioctl(listener, SECCOMP_IOW(4, std::uint64_t), kSyncWakeUp);
  for (auto _ : state) {
    ::seccomp_notif asked{};
    ::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &asked);
    ::seccomp_notif_resp answer{};
    answer.id = asked.id;
    ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
  }
  ::kill(other, SIGKILL);
  ::waitpid(other, nullptr, 0);
  ::close(listener);
}
BENCHMARK(bare_calls)->Unit(benchmark::kMicrosecond)->UseRealTime();

void start_nodes(benchmark::State& state) {
  const Schedule schedule = schedule_of(state.range(0), "rest", "1s");
  for (auto _ : state) benchmark::DoNotOptimize(run(schedule).events);
}
BENCHMARK(start_nodes)->Arg(1)->Arg(3)->Arg(30)->Unit(benchmark::kMillisecond)->UseRealTime();

void rest_for_an_hour(benchmark::State& state) {
  const Schedule schedule = schedule_of(3, "rest", "59m");
  for (auto _ : state) benchmark::DoNotOptimize(run(schedule).events);
}
BENCHMARK(rest_for_an_hour)->Unit(benchmark::kMillisecond)->UseRealTime();

}  // namespace
}  // namespace rejoin::sim
