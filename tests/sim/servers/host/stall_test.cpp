// Real programs that hang, refuse, exit or never become ready get the deciding fact as their cause.
#include "sim/run/causes/stall/stall.hpp"
#include "model/algo.hpp"
#include "model/system.hpp"

#include <re2/re2.h>

#include "model/records/stall/stall.hpp"
#include "model/text/cause_text.hpp"
#include "sim/run/causes/diagnose.hpp"
#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::stall_test {
namespace {

constexpr const char* kWrites = "{ at: 1s, write: key-1..key-5 }";
constexpr const char* kRestart =
    "{ at: 1s, write: key-1 }, "
    "{ label: boom, at: 2s, crash: { of: process, target: node-1 }, for: 1s }, "
    "{ at: 5s, write: key-2 }";

struct Plan {
  std::string bug{};  // of server.py, or the command of server.c
  std::string timeline = kWrites;
  int nodes = 1;
  std::string system{};
  std::string more{};
};

struct Stalled {
  explicit Stalled(const Plan& plan) {
    const std::string sources = REJOIN_SOURCE_DIR "/tests/sim/hosting/stalls/";
    std::string program = plan.bug;
    if (program.starts_with("./")) {
      const std::string build =
          "cc -s -pthread -o " + folder.path() + "/server " + sources + "server.c";
      REQUIRE(std::system(build.c_str()) == 0);  // NOLINT: the command has no outside input
    } else {
      fs::copy(sources + "server.py", folder.path(), fs::copy_options::overwrite_existing);
      program = "/usr/bin/python3 -S /app/server.py " + plan.bug +
                (plan.nodes > 1 ? " {others:8080}" : "");
    }
    const auto made = folder.schedule(
        "{ program: '" + program + "', read: 'GET :8080/{key}', write: 'PUT :8080/{key} {value}'" +
            plan.system + " }",
        "timeline: [" + plan.timeline + "]\nlimits: { settle: 1s }\ncheck: [programs-behave]\n" +
            "expect: { metrics: { failed_operations: 0 } }\n" + plan.more,
        plan.nodes);
    REQUIRE_MESSAGE(made.has_value(), (made ? "" : made.error()));
    schedule = *made;
    record = run(schedule);
    why = why::setup_cause(schedule, record);
    if (record.reason.code == kSetupFailed) return;
    const Violation* const violation =
        record.violations.empty() ? nullptr : record.violations.data();
    Explanation::Failure failure{
        .name = "expect-failed_operations", .says = record.reason.says, .at = record.virtual_end};
    if (violation != nullptr) failure = {violation->invariant, violation->says, violation->at};
    cause = why::diagnose({schedule, record}, failure, violation);
    why = cause_text({.links = cause.links});
  }

  void check(const std::string& pattern) const {
    CHECK_MESSAGE(RE2::PartialMatch(why, pattern), why, "\ndoes not match ", pattern);
  }
  [[nodiscard]] bool has(std::string_view words) const {
    return why.find(words) != std::string::npos;
  }

  ScenarioFolder folder{"stall"};
  Schedule schedule;
  RunRecord record;
  FailureCause cause;
  std::string why;
};

TEST_CASE("a node without a quorum shows its reply, its silent peers and its unusual lines") {
  SKIP_WITHOUT_TRACING
  const Stalled run({.bug = "none",
                     .timeline = "{ at: 1s, write: key-1..key-9 }, { label: cut, at: 3s, "
                                 "partition: [[node-1], [node-2, node-3]] }, "
                                 "{ at: 4s, write: { keys: key-1..key-3, via: node-1 } }",
                     .nodes = 3});
  run.check(R"(^node-1 .* write from 4\.0\d+s on .*503 Service Unavailable: no quorum")");
  run.check(R"(node-1 had exchanged no data with node-2 and node-3 since 1\.)");
  run.check(R"(while the cluster was healthy: .*WARN copy to .*ERROR only 1 copies)");
  run.check(R"(\(step cut\))");
  CHECK(!run.has("configuration"));

  const Explanation::MergedLog log = why::merged_log(run.record, run.cause);
  CHECK(std::ranges::is_sorted(log.lines, {}, &Explanation::MergedLog::Line::at));
  CHECK(algo::count(log.lines, "node-2", &Explanation::MergedLog::Line::node) != 0);
  for (const auto& each : log.lines) CHECK(each.is_unusual == (each.at >= log.moment));

  // A search collects nothing, and the evidence changes no digest.
  const RunRecord searched = sim::run(run.schedule, {.verdict_only = true});
  CHECK(searched.stall == nullptr);
  CHECK(searched.digest == run.record.digest);
}

TEST_CASE("a deadlock names both threads, and many idle threads are one clause") {
  SKIP_WITHOUT_TRACING
  const Stalled deadlock({.bug = "./server deadlock"});
  deadlock.check(R"(^node-1 answered no write from 1\.0\d+s on \(4 requests\))");
  std::string first;
  std::string second;
  std::string awaited;
  std::string holder;
  REQUIRE_MESSAGE(
      RE2::PartialMatch(deadlock.why,
                        R"(deadlock: thread (\d+) [^;]*not replied[^;]*mutex that thread (\d+) )"
                        R"([^;]*; thread (\d+) [^;]*mutex that thread (\d+) )",
                        &first, &awaited, &second, &holder),
      deadlock.why);
  CHECK(awaited == second);
  CHECK(holder == first);

  const Stalled asleep({.bug = "./server sleep"});
  asleep.check(R"(had been sleeping since 1\.0\d+s; 38 other threads were waiting on locks)");
  CHECK(!asleep.has("deadlock"));
}

TEST_CASE("an abort without symbols shows the program's last line") {
  SKIP_WITHOUT_TRACING
  const Stalled run({.bug = "./server abort", .timeline = kRestart});
  run.check(R"(signal 6.*"The key file is corrupt".*restarted at 3\.000s \(step boom\))");
  CHECK(!run.has("??"));
  CHECK(failure_of(run.record).find("??") == std::string::npos);
}

TEST_CASE("a hang names the peer or the file that a thread waits for" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const Stalled peer(
      {.bug = "block",
       .timeline = "{ at: 1s, write: key-1 }, { label: nap, at: 2s, pause: node-2, for: 1m }, "
                   "{ at: 3s, write: { keys: key-1, via: node-1 } }",
       .nodes = 2});
  peer.check(R"(waiting since 3\.0\d+s .* node-2:8080, without a timeout.*\(step nap\))");
  Stalled({.bug = "flock", .timeline = "{ at: 1s, write: key-1..key-2 }"})
      .check(R"(waiting since 1\.0\d+s for a lock on /data/started)");
}

TEST_CASE("a limit of the machine comes first, with its setting" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const Stalled disk({.bug = "disk", .more = "disk: { capacity: 64KiB }"});
  disk.check("^the disk of node-1 was full .*`write` of /data/wal failed with ENOSPC.*507");
  disk.check("`disk.capacity` is 64KiB");
  CHECK(!disk.cause.links.front().settings.at(0).alternatives.empty());
  Stalled({.bug = "descriptors"}).check("^a process on node-1 had used all 16 .*EMFILE");
  const Stalled memory({.bug = "memory", .system = ", memory: 128MiB"});
  memory.check("^node-1 reached its limit of memory .*`cluster.system.memory` is 128MiB");
  CHECK(!memory.cause.links.front().settings.at(0).alternatives.empty());
}

TEST_CASE("a node that does not come back says what stopped it" * doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  Stalled({.bug = "lock-file", .timeline = kRestart})
      .check(R"(exit status 3.*another instance is running.*/data/LOCK failed with EEXIST.*boom)");
  Stalled({.bug = "crash-loop", .timeline = kRestart, .system = ", restart: always"})
      .check(R"(RuntimeError: segment 17 is missing.*`restart` policy had restarted)");
  Stalled({.bug = "none", .timeline = kRestart, .system = ", ready: 'GET :8080/ready'"})
      .check(R"(^node-1 started at 3\.\d+s, but had not become ready .*503 Busy: no peers.*boom)");
}

TEST_CASE("a mistake in the scenario is not blamed on a fault" * doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  Stalled({.bug = "loopback", .system = ", listens-within: 2s"})
      .check("had not opened port 8080 .* only on 127.0.0.1:8080");
  Stalled({.bug = "never-listens", .system = ", listens-within: 2s"})
      .check("had not opened port 8080 .*condition variable.*loading the snapshot");
  const Stalled token({.bug = "token", .timeline = kRestart});
  token.check("401 Unauthorized: bad token.*No node served any request");
  CHECK(!token.has("boom"));
}

}  // namespace
}  // namespace rejoin::sim::real::stall_test
