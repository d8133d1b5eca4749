// Every metric of a run agrees with an independent computation from the trace, and scenarios that
// mean the same measure the same.
#include "model/records/metrics.hpp"
#include "model/algo.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/sim/run/traced_metrics.hpp"

namespace rejoin::sim::metrics_test {
namespace {

using test::TracedMetrics;

// Each node serves from memory, and acknowledges a write before it is on disk. It writes exactly
// the key and the value there, and never reads them back.
template <bool kShows>
class Forgetful final : public Replica {
 public:
  explicit Forgetful(Machine& machine) : machine_(machine) {}

  void start() override { machine_.show_leading(machine_.node() == NodeId(1)); }
  void on_message(NodeId /*from*/, std::string_view /*kind*/, std::string_view /*body*/) override {}
  void on_timer(std::uint64_t timer) override {
    const SystemRequest& write = writes_.at(timer);
    machine_.append("log", as_bytes(write.key + write.value));
    machine_.sync("log", timer);
  }
  void on_io(std::uint64_t token, IoStatus /*status*/, ByteView /*data*/) override {
    if (kShows) machine_.show_stored(writes_.at(token).key, writes_.at(token).value);
  }
  void on_request(const SystemRequest& request) override {
    if (request.kind != OperationKind::read) {
      machine_.arm(writes_.size(), 100ms);
      writes_.push_back(request);
      return machine_.answer(request, {.result = ResultKind::ok});
    }
    const auto found = algo::find(writes_, request.key, &SystemRequest::key);
    if (found == writes_.end()) return machine_.answer(request, {.result = ResultKind::not_found});
    machine_.answer(request, {.result = ResultKind::value, .value = found->value});
  }

 private:
  Machine& machine_;
  std::vector<SystemRequest> writes_;
};

[[maybe_unused]] const bool registered =
    Systems::add({.name = "test-forgetful",
                  .help = "serves from memory",
                  .make = &make_replica<Forgetful<true>>}) &&
    Systems::add({.name = "test-forgetful-opaque",
                  .help = "serves from memory, and does not show what it stores",
                  .make = &make_replica<Forgetful<false>>});

const Vocabulary& vocabulary() {
  static const Vocabulary all = linked_vocabulary();
  return all;
}

Schedule schedule_of(const tl::expected<Scenario, Diagnostics>& scenario) {
  if (!scenario) FAIL(to_text(scenario.error().front()));
  const auto schedule = scenario->materialise(1);
  if (!schedule) FAIL(to_text(schedule.error().front()));
  return *schedule;
}

Schedule shipped(const std::string& file) {
  return schedule_of(load_scenario(REJOIN_SOURCE_DIR "/scenarios/" + file, vocabulary()));
}

// On three nodes that hold ten keys.
Schedule with_steps(const std::vector<std::string>& steps, const std::string& settings = "") {
  std::string text = "format: 1\nextends: compare/base.yaml\n" + settings +
                     "timeline:\n  - { label: load, write: { keys: key-1..key-10 } }\n";
  for (const std::string& step : steps) text += "  - { " + step + " }\n";
  return schedule_of(read_scenario(REJOIN_SOURCE_DIR "/scenarios/t.yaml", text, vocabulary()));
}

RunRecord checked_run(const Schedule& schedule) {
  TracedMetrics trace(schedule);
  RunRecord record = run(schedule, {.trace = &trace});
  const TracedMetrics::Values expected = trace.finish(record);
  for (const auto& metric : record.metrics) {
    INFO(metric.first);
    REQUIRE_MESSAGE(expected.contains(metric.first), "compute it in traced_metrics.hpp");
    const std::int64_t measured = metric.second.value_or(-1);
    const std::int64_t traced = expected.at(metric.first).value_or(-1);
    if (metric.first == "disk_bytes" && record.system != "test-forgetful") {
      CHECK(measured >= traced);
    } else {
      CHECK(measured == traced);
    }
  }
  std::vector<std::uint64_t> curve;
  const Duration slot = record.staleness.slot;
  for (MonotonicTime at{}; at < record.virtual_end; at += slot) {
    curve.push_back(static_cast<std::uint64_t>(trace.stale_between(at, at + slot)));
  }
  CHECK(record.staleness.copies_ns == curve);
  return record;
}

// Returns the first.
RunRecord check_same(const std::vector<std::vector<std::string>>& spellings,
                     const std::string& settings = "") {
  RunRecord first = checked_run(with_steps(spellings.front(), settings));
  for (std::size_t spelling = 1; spelling < spellings.size(); ++spelling) {
    CAPTURE(spelling);
    const RunRecord other = checked_run(with_steps(spellings[spelling], settings));
    for (const auto& metric : first.metrics) {
      INFO(metric.first);
      CHECK(other.metrics.at(metric.first).value_or(-1) == metric.second.value_or(-1));
    }
    CHECK(other.staleness == first.staleness);
  }
  return first;
}

void check_converged_soon(const RunRecord& record) {
  const Duration after(record.metrics.at("converged_after_ns").value_or(0));
  CHECK(after.count() > 0);
  CHECK(after.count() < Duration(5s).count());
}

const std::string kMissed = "label: missed, at: 7s, overwrite: { keys: key-1..key-5, via: node-1 }";
const std::string kSettled = "label: settled, at: 30s, wait: true";

}  // namespace

TEST_CASE("metrics: the trace gives a value for each metric, and for nothing else") {
  const Schedule schedule = with_steps({});
  TracedMetrics trace(schedule);
  const RunRecord record = run(schedule, {.trace = &trace});
  const TracedMetrics::Values traced = trace.finish(record);
  std::size_t of_every_run = 0;
  for (const MetricSpec& spec : metric_specs()) {
    if (spec.of == MetricOf::workload || spec.of == MetricOf::cost || spec.of == MetricOf::recovery)
      continue;
    ++of_every_run;
    CHECK_MESSAGE(traced.contains(std::string(spec.name)), std::string(spec.name));
  }
  CHECK(traced.size() == of_every_run);
  CHECK(traced.size() == record.metrics.size());
}

TEST_CASE("metrics: they agree with the trace in the shipped scenarios, and none is always zero" *
          doctest::test_suite("extended")) {
  TreeSet<std::string> exercised;
  for (const std::string folder : {"cases", "clusterkit", "faults", "regressions"}) {
    for (const auto& entry :
         std::filesystem::directory_iterator(REJOIN_SOURCE_DIR "/scenarios/" + folder)) {
      // That one writes a key more often than TracedKey::kWritesMax.
      if (entry.path().stem() == "torn-behind-snapshot") continue;
      if (entry.path().extension() != ".yaml") continue;
      const std::string file = folder + "/" + entry.path().filename().string();
      CAPTURE(file);
      const RunRecord record = checked_run(shipped(file));
      for (const std::string& unmet : sentences_of(record.unmet())) {
        CHECK_MESSAGE(!unmet.starts_with("metric "), unmet);
      }
      for (const auto& [name, value] : record.metrics) {
        if (value.value_or(0) != 0) exercised.insert(name);
      }
    }
  }
  const RunRecord dark = checked_run(with_steps({"label: off, after: 1s, crash: nodes"}));
  if (dark.metrics.at("unavailable_writes") == 10) exercised.insert("unavailable_writes");
  for (const MetricSpec& spec : metric_specs()) {
    if (spec.of == MetricOf::workload) continue;  // see tests/e2e/servers/maelstrom_workloads.py
    if (spec.of == MetricOf::cost) continue;      // see tests/e2e/cluster/preload.py
    if (spec.of == MetricOf::recovery) continue;  // see tests/e2e/servers/values.py
    CHECK_MESSAGE(exercised.contains(std::string(spec.name)), std::string(spec.name));
  }
}

TEST_CASE("metrics: they agree with the trace under random faults and workloads" *
          doctest::test_suite("extended")) {
  for (const std::string name : {"deletes", "hints", "siblings", "counters", "wiped"}) {
    CAPTURE(name);
    (void)checked_run(shipped("fuzz/" + name + ".yaml"));
  }
}

TEST_CASE("metrics: they agree with the trace for an external system") {
  for (const std::string system : {"test-forgetful", "test-forgetful-opaque"}) {
    CAPTURE(system);
    const RunRecord record = checked_run(schedule_of(
        read_scenario("t.yaml",
                      "format: 1\ncluster: { nodes: 2, system: " + system +
                          " }\ntimeline:\n"
                          "  - { label: write, write: key-1..key-5 }\n"
                          "  - { label: down, after: 1s, crash: [node-1, node-2], for: 1s }\n"
                          "  - { label: read, after: 2s, read: key-1..key-5 }\n",
                      vocabulary())));
    CHECK(record.metrics.at("missing_reads") == 5);
    CHECK(record.metrics.at("disk_bytes") > 0);
  }
}

TEST_CASE("metrics: NOT FOUND from an older tombstone is no phantom and no missing value") {
  const RunRecord record = checked_run(
      with_steps({"label: first, delete: key-1", "label: down, after: 1s, crash: node-3, for: 1s",
                  "label: second, delete: { keys: key-1, via: node-1 }",
                  "label: read, after: 5s, read: { keys: key-1, via: node-3, direct: true }"},
                 "sync: none\n"));
  CHECK_FALSE(record.reads.at(0).stale);
  for (const char* const name : {"phantom_reads", "resurrections", "missing_reads"}) {
    CHECK_MESSAGE(record.metrics.at(name) == 0, std::string(name));
  }
}

TEST_CASE("metrics: a leader that replays its log removes no member again") {
  const RunRecord record = checked_run(with_steps(
      {"label: down, at: 5s, crash: node-3",
       "label: all, when: { removed: node-3 }, crash: [node-1, node-2], for: 1s", kSettled}));
  CHECK(record.metrics.at("members_removed") == 1);
}

TEST_CASE("metrics: an outage measures the same with for, restart or end, and with at or after") {
  const std::string down = "label: down, at: 5s, crash: node-3";
  check_converged_soon(check_same({
      {down + ", for: 15s", kMissed, kSettled},
      {down, kMissed, "label: back, at: 20s, restart: node-3", kSettled},
      {down, kMissed, "label: back, at: 20s, end: down", kSettled},
      {kMissed, down, "label: back, after: 15s, restart: node-3", kSettled},
      {down + ", for: 15s", kMissed, "label: back, when: { ended: down }, wait: true", kSettled},
  }));
}

TEST_CASE("metrics: steps that change nothing change no metric") {
  const std::string down = "label: down, at: 5s, crash: node-3, for: 15s";
  const std::string load =
      "label: traffic, at: 1s, background: true, workload: { keys: key-1..key-10, for: 3s, "
      "clients: 2, rate: 5/s }";
  check_converged_soon(check_same({
      {load, down, kMissed, kSettled},
      {load, "label: look, at: 2s, wait: true", down, kMissed, kSettled},
      {load, down, kMissed, "label: idle, at: 25s, heal: true", kSettled},
      {load, down, kMissed, "label: idle, at: 25s, restart: { target: node-3, if-down: true }",
       kSettled},
  }));
}

TEST_CASE("metrics: a fault that the scenario never ends does not hide the time to converge") {
  check_converged_soon(
      checked_run(with_steps({"label: rain, at: 1s, loss: { share: 1% }",
                              "label: down, at: 5s, crash: node-3, for: 15s", kMissed, kSettled})));
}

TEST_CASE("metrics: a cut of the network measures the same with for, heal or end" *
          doctest::test_suite("extended")) {
  const TreeMap<std::string, std::string> cuts = {
      {"bridge", "{ over: node-1 }"},
      {"clog", "{ from: node-3 }"},
      {"cut", "{ from: node-1, to: node-3 }"},
      {"flap", "{ from: node-3, period: 1m }"},
      {"isolate", "node-3"},
      {"link-down", "atlantic"},
      {"partial-partition", "{ one: node-1, other: node-3 }"},
      {"partition", "[[node-3], [others]]"},
      {"random-partition", "{ share: 100%, among: [node-1, node-3] }"},
      {"ring", "{ among: [nodes, client-1] }"},
      {"site-down", "{ site: us, mode: isolate }"}};
  for (const FaultSpec& spec : Faults::all()) {
    if (!spec.does.starts_with("message dropped") || spec.name == "mtu") continue;
    CHECK_MESSAGE(cuts.contains(std::string(spec.name)), std::string(spec.name));
  }
  const std::string settings =
      "topology:\n  sites: { eu: [node-1, node-2, client-1..client-4], us: node-3 }\n"
      "  links: [{ between: [eu, us], latency: 1ms, name: atlantic }]\n";
  // A restart after the cut gives each of them a repair to measure.
  const std::string down = "label: down, at: 6s, crash: node-3, for: 15s";
  const std::string heal = "label: over, at: 20s, heal: true";
  for (const auto& cut : cuts) {
    INFO(cut.first);
    const std::string begin = "label: cut, at: 5s, " + cut.first + ": " + cut.second;
    check_converged_soon(check_same({{begin + ", for: 15s", down, kMissed, kSettled},
                                     {begin, down, kMissed, heal, kSettled},
                                     {begin + ", for: 24s", down, kMissed, heal, kSettled}},
                                    settings));
  }
  const std::string split = "label: cut, at: 2s, partition: [[node-3], [others]]";
  check_converged_soon(check_same({{split + ", for: 18s", kMissed, kSettled},
                                   {split, kMissed, heal, kSettled},
                                   {split, kMissed, "label: over, at: 20s, end: cut", kSettled}}));
}

TEST_CASE("metrics: a pause measures the same with for or end") {
  const std::string pause = "label: still, at: 5s, pause: node-3";
  (void)check_same({{pause + ", for: 15s", kMissed, kSettled},
                    {pause, kMissed, "label: over, at: 20s, end: still", kSettled}});
}

}  // namespace rejoin::sim::metrics_test
