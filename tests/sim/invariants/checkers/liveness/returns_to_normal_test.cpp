// Right and wrong probes for returns-to-normal. tests/e2e/cluster/lasting_harm.py has whole runs.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::returns_to_normal_test {

namespace {

const std::string kName = "returns-to-normal";

struct Shape {
  Duration read = 10ms;
  Duration write = 10ms;
  std::size_t failed = 0;
  std::uint64_t node_bytes = 20'000;
  std::uint64_t disk_read_bytes = 0;
  std::uint64_t disk_written_bytes = 20'000;
  Duration lasts = 5s;
  std::size_t host = 0;  // that has all of the bytes
};

Probe probe_at(Duration at, const Shape& shape) {
  const auto at_host = [&](std::uint64_t bytes) {
    BytesByHost by_host(shape.host + 1);
    by_host.back() = bytes;
    return by_host;
  };
  Probe out{.began = MonotonicTime(at),
            .ended = MonotonicTime(at + shape.lasts),
            .node_bytes = at_host(shape.node_bytes),
            .disk_read_bytes = at_host(shape.disk_read_bytes),
            .disk_written_bytes = at_host(shape.disk_written_bytes),
            .members = {NodeId(1), NodeId(2), NodeId(3)}};
  for (std::size_t number = 0; number < 48; ++number) {
    const bool reads = number % 2 == 1;
    Operation operation{};
    operation.id = request(1, number + 1);
    operation.kind = reads ? OperationKind::read : OperationKind::write;
    operation.invoked = out.began;
    operation.returned = out.began + (reads ? shape.read : shape.write);
    (number < shape.failed ? out.failed : out.served).push_back(operation);
  }
  return out;
}

struct Probed {
  Probed(const Shape& second, const Shape& third)
      : probes{probe_at(0s, {}), probe_at(30s, second), probe_at(100s, third),
               probe_at(165s, third)} {
    aftermath.probes = &probes;
    story.cluster();
  }

  // Returns the code of the violation, or an empty string.
  std::string code() {
    story.inform(aftermath);
    story.at(10min).end(aftermath);
    return story.violations().empty() ? "" : std::string(story.violations().front().code);
  }

  FakeMachines machines;
  Aftermath aftermath = machines.aftermath();
  std::vector<Probe> probes;
  Story story{{kName}};
};

}  // namespace

TEST_CASE("returns-to-normal needs the later probes to be worse in the same way") {
  const std::pair<Shape, std::string> harms[] = {
      {{.read = 101ms}, "slow-reads"},
      {{.write = 101ms}, "slow-writes"},
      {{.failed = 5}, "operations-fail"},
      {{.node_bytes = 200'001}, "more-traffic"},
      {{.disk_read_bytes = 102'401}, "more-disk-reads"},
      {{.disk_written_bytes = 200'001}, "more-disk-writes"}};
  for (const auto& [harm, code] : harms) {
    for (const auto& [other, other_code] : harms)
      CHECK(Probed(harm, other).code() == (code == other_code ? code : ""));
    CHECK(Probed(harm, {}).code().empty());
    CHECK(Probed({}, harm).code().empty());
  }
}

TEST_CASE("returns-to-normal accepts growth up to the factor, and up to the floor") {
  for (const Shape& shape : {Shape{.read = 100ms}, Shape{.failed = 4}, Shape{.node_bytes = 200'000},
                             Shape{.disk_read_bytes = 102'400}}) {
    Probed run(shape, shape);
    CHECK(run.code().empty());
    CHECK(run.story.judged(kName) == 1);
  }
  Probed fast({.read = 51ms}, {.read = 51ms});
  fast.probes.front() = probe_at(0s, {.read = 1ms});
  CHECK(fast.code().empty());
}

TEST_CASE("returns-to-normal compares the shares of failures, because a probe can stop early") {
  Probed run({.failed = 12}, {.failed = 12});
  run.probes.front() = probe_at(0s, {.failed = 2});
  run.probes[1].served.clear();
  run.probes[2].served.clear();
  CHECK(run.code() == "operations-fail");
}

TEST_CASE("returns-to-normal compares bytes for the same time") {
  const Shape longer{.node_bytes = 400'000, .lasts = 10s};
  CHECK(Probed(longer, longer).code().empty());
}

TEST_CASE("returns-to-normal accepts one burst of bytes on each node, but not a second") {
  // Each digit is the costly host of a probe after the recovery, and a dash is a normal probe.
  const std::pair<std::string, bool> courses[] = {
      {"00-", false}, {"01-", false}, {"001-", false}, {"0012-", false}, {"0-00", false},
      {"000", true},  {"011", true},  {"0010", true},  {"00121", true},  {"00123", true}};
  for (const auto& [hosts, is_harmed] : courses) {
    CAPTURE(hosts);
    Probed run({}, {});
    run.probes.resize(1);
    for (const char host : hosts) {
      Shape shape;
      if (host != '-')
        shape = {.disk_written_bytes = 1'000'000, .host = static_cast<std::size_t>(host - '0')};
      run.probes.push_back(probe_at(run.probes.back().ended.time_since_epoch() + 1min, shape));
    }
    CHECK(run.code() == (is_harmed ? "more-disk-writes" : ""));
  }
}

TEST_CASE("returns-to-normal does not pass a run that ends while its probes are still worse") {
  const Shape costly{.node_bytes = 1'000'000};
  for (const std::size_t count : {2U, 3U}) {
    Probed run(costly, costly);
    run.probes.resize(count);
    CHECK(run.code().empty());
    CHECK(run.story.judged(kName) == 0);
  }
}

TEST_CASE("returns-to-normal excuses bytes that also grow without faults") {
  const Shape costly{.node_bytes = 1'000'000};
  for (const bool grows_anyway : {false, true}) {
    Probed run(costly, costly);
    // Only the third probe of the control run meets its periodic work.
    run.aftermath.probe_without_faults = [&](const ProbeWitness& witness) {
      Duration at = 30s;
      while (witness(probe_at(at, grows_anyway && at == 40s ? costly : Shape{}))) at += 5s;
    };
    CHECK(run.code() == (grows_anyway ? "" : "more-traffic"));
    CHECK(run.story.excused().size() == (grows_anyway ? 1 : 0));
  }
}

}  // namespace rejoin::sim::audits_test::returns_to_normal_test
