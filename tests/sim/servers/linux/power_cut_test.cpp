#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::power_cut_test {
namespace {

TEST_CASE("what a power cut tore is not completed by what is written behind it" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("torn");
  folder.write("append.py", R"(
import os, time
log = open("/data/log", "ab", buffering=0)
os.fsync(log.fileno())
old = open("/data/log", "rb").read()
assert not old.strip(b"a"), old
while True:
    log.write(b"a" * 100)
    time.sleep(0.01)
)");
  const RunRecord record = folder.run(
      "{ program: \"python3 append.py\" }",
      "timeline: [{ label: w, at: 30s, wait: true }]\n"
      "nemesis: { from: 1s, until: 25s, mode: outages, faults: { crash: { every: 300ms..1s, "
      "for: 200ms, of: machine } } }");
  CHECK(failure_of(record).empty());
}

TEST_CASE("a power cut tears between sectors, and leaves what was synced" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("sectors");
  folder.write("append.py", R"(
import os, time
names = os.listdir("/data")
for name in names:
    size = os.path.getsize("/data/" + name)
    assert size % 512 == 0 or size % 1300 == 0, (name, size)
    assert size >= 1300 or name.startswith("new"), (name, size)
new = "/data/new-%d" % len(names)
log = open(new, "ab", buffering=0)
log.write(b"a" * 1300)
os.fsync(log.fileno())
os.rename(new, new.replace("new", "synced"))
while True:
    log.write(b"a" * 1300)
    time.sleep(0.01)
)");
  const RunRecord record = folder.run(
      "{ program: \"python3 append.py\" }",
      "timeline: [{ label: w, at: 60s, wait: true }]\n"
      "nemesis: { from: 1s, until: 55s, mode: outages, faults: { crash: { every: 300ms..1s, "
      "for: 200ms, of: machine } } }");
  CHECK(failure_of(record).empty());
}

}  // namespace
}  // namespace rejoin::sim::real::power_cut_test
