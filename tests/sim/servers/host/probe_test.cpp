// A probe reads the copies of a key at an instant, and leaves the run before that as it is.
#include "model/algo.hpp"
#include "sim/system/reads/copy_probe.hpp"
#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::probe_test {
namespace {

struct Digests final : TraceSink {
  void on_event(const TraceEvent& event) override { events.emplace_back(event.at, event.chain); }
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}

  std::vector<std::pair<MonotonicTime, Hash128>> events;
};

TEST_CASE("a probe leaves all events until its instant as they were") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder;
  // Programs cannot see a checkout under /tmp.
  fs::copy(REJOIN_SOURCE_DIR "/tests/e2e/servers/values/server.py", folder.path());
  const Schedule schedule =
      folder
          .schedule(
              "{ program: '/usr/bin/python3 -S /app/server.py {number} {peers} {data}', "
              "read: 'GET :8080/{key}', write: 'PUT :8080/{key} {value}' }",
              "timeline: [{ at: 1s, write: key-1..key-3 }, { at: 2s, read: key-2 }]\n"
              "check: [no-stale-read]",
              2)
          .value();
  Digests digests;
  const RunRecord record = run(schedule, {.trace = &digests});
  const auto write = algo::find(record.history, "key-2", &Operation::key);
  REQUIRE(write->returned.has_value());
  const MonotonicTime acknowledged = write->returned.value_or(kForever);
  for (const MonotonicTime at : {write->invoked - 500ms, acknowledged, acknowledged + 500ms}) {
    CopyProbe probe{.key = "key-2", .at = at};
    Digests probed;
    (void)run(schedule, {.trace = &probed, .probe = &probe});
    const auto differs = std::ranges::mismatch(digests.events, probed.events).in1;
    REQUIRE(differs != digests.events.end());
    CHECK(differs->first > at);
    REQUIRE(probe.copies.size() == 2);
    if (at == acknowledged) continue;
    for (const ObservedCopy& each : probe.copies)
      CHECK(each.answer.write == (at < acknowledged ? RequestId{} : write->id));
  }
}

}  // namespace
}  // namespace rejoin::sim::real::probe_test
