// Systems of others: what an event costs in process, beside one of the built-in node, and what a
// program is asked for, beside a bare exchange over the same kind of socket.
#include <benchmark/benchmark.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <string>

#include "model/check.hpp"
#include "model/system.hpp"
#include "sim/hosting/handler/json_actions.hpp"
#include "sim/hosting/handler/program.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {
namespace {

void replay(benchmark::State& state, const Schedule& schedule) {
  std::uint64_t events = 0;
  for (auto _ : state) events += run(schedule).events;
  state.counters["events"] =
      benchmark::Counter(static_cast<double>(events), benchmark::Counter::kAvgIterations);
  state.counters["an_event"] = benchmark::Counter(
      static_cast<double>(events), benchmark::Counter::kIsRate | benchmark::Counter::kInvert);
}

// The same clients on the built-in node and on a registered system.
Schedule under_load(const std::string& system) {
  const auto scenario = read_scenario(
      "t.yaml",
      "format: 1\ncluster: { nodes: 3, clients: 4" + system +
          " }\ntimeline:\n"
          "  - { label: load, workload: { keys: key-1..key-100, operations: 2000, clients: 4 } }\n"
          "check: [linearizable]\n",
      linked_vocabulary());
  CHECK_THAT(scenario.has_value());
  return *scenario->materialise(2);  // a seed with which events are told once
}

void builtin_node(benchmark::State& state) {
  replay(state, under_load(""));
}
BENCHMARK(builtin_node)->Unit(benchmark::kMillisecond);

void registered_system(benchmark::State& state) {
  replay(state, under_load(", system: primary-backup"));
}
BENCHMARK(registered_system)->Unit(benchmark::kMillisecond);

// A line there and a line back, as fast as two processes can: what is left is the processes' own.
void bare_exchange(benchmark::State& state) {
  std::array<int, 2> ends{};
  CHECK_THAT(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0);
  const ::pid_t other = ::fork();
  std::array<char, 256> line{};
  if (other == 0) {
    ::close(ends[0]);
    for (::ssize_t n = 0; (n = ::read(ends[1], line.data(), line.size())) > 0;) {
      if (::write(ends[1], line.data(), static_cast<std::size_t>(n)) != n) break;
    }
    ::_exit(0);
  }
  ::close(ends[1]);
  for (auto _ : state) {
    CHECK_THAT(::write(ends[0], line.data(), 200) == 200);
    CHECK_THAT(::read(ends[0], line.data(), line.size()) == 200);
  }
  ::close(ends[0]);
}
BENCHMARK(bare_exchange)->Unit(benchmark::kMicrosecond)->UseRealTime();

// `cat` gives back what it is told.
void ask_a_program(benchmark::State& state) {
  Program program({.command = "exec cat", .folder = {}});
  const std::string line = std::string(199, 'x') + "\n";
  for (auto _ : state) CHECK_THAT(program.ask(line).has_value());
}
BENCHMARK(ask_a_program)->Unit(benchmark::kMicrosecond)->UseRealTime();

class NoMachine final : public Machine {
 public:
  [[nodiscard]] NodeId node() const override { return NodeId(1); }
  [[nodiscard]] const std::vector<NodeId>& nodes() const override { return nodes_; }
  [[nodiscard]] MonotonicTime now() const override { return {}; }
  [[nodiscard]] WallTime wall_now() const override { return {}; }
  [[nodiscard]] std::uint64_t random(std::string_view) override { return 0; }
  void send(NodeId, std::string_view, std::string) override {}
  void send_datagram(NodeId, std::string_view, std::string) override {}
  void arm(std::uint64_t, Duration) override {}
  void disarm(std::uint64_t) override {}
  void append(std::string_view, ByteView) override {}
  void sync(std::string_view, std::uint64_t) override {}
  [[nodiscard]] bool has_room(std::string_view, std::uint64_t) const override { return true; }
  void read(std::string_view, std::uint64_t) override {}
  void replace(std::string_view, ByteView, std::uint64_t) override {}
  void answer(const SystemRequest&, const SystemAnswer&) override {}
  void halt(std::string_view) override {}
  void fail(std::string_view) override {}
  void claim(std::string_view, std::string_view) override {}
  void show_leading(bool) override {}
  void show_stored(const Key&, const Value&) override {}
  void show_removed(const Key&) override {}
  void log(std::string_view) override {}
  void doubt(std::string_view) override {}

 private:
  std::vector<NodeId> nodes_{NodeId(1), NodeId(2), NodeId(3)};
};

void act_on_an_answer(benchmark::State& state) {
  const std::string answer =
      R"([["send", 2, "copy", ["key-1", "client-1/17"]], ["send", 3, "copy", ["key-1", "client-1/17"]], ["append", "log", "key-1 client-1/17\n"], ["sync", "log", 17]])";
  NoMachine machine;
  JsonNames names;
  for (auto _ : state) CHECK_THAT(act<Machine>(answer, machine, names).has_value());
}
BENCHMARK(act_on_an_answer)->Unit(benchmark::kMicrosecond);

}  // namespace
}  // namespace rejoin::sim
