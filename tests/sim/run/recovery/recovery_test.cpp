// From the end of the timeline to the final state, with a system whose timing each case chooses.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "model/algo.hpp"
#include "tests/sim/system/fake_scenario.hpp"

namespace rejoin::sim::fake_store::recovery_test {
namespace {

constexpr const char* kWrite = "at: 2s, write: { key: key-1, via: node-1 }";
constexpr const char* kLastingCut = "at: 1s, partition: [[node-3], [node-1, node-2]]";

// node-3 has just started when the only read comes.
RunRecord with_cold_read(const std::string& warm_up) {
  return run_of(
      "warm-up: " + warm_up,
      {kWrite, "at: 3s, restart: node-3", "after: 10ms, read: { key: key-1, via: node-3 }"},
      {{"check", "[last-reads-answered]"}});
}

}  // namespace

TEST_CASE("recovery ends a lasting fault, and lasts as long as the repair") {
  for (const Duration period : {Duration(5s), Duration(9s)}) {
    const RunRecord record = run_of("period: " + rejoin::to_text(period), {kLastingCut, kWrite});
    CHECK_MESSAGE(record.verdict == Verdict::pass, record.reason.says);
    CHECK(record.virtual_end > MonotonicTime(period));
    CHECK(record.virtual_end < MonotonicTime(period + 2s));
  }
}

TEST_CASE("a repair that comes after limits.settle is too late, and the violation says so") {
  const RunRecord record = run_of("period: 20s", {kLastingCut, kWrite});
  REQUIRE(violations_in(record) == Names{"replicas-converge missing node-3"});
  CHECK(record.violations.front().is_final);
  CHECK(record.recovery.find("(limits.settle); still pending: the final reads") !=
        std::string::npos);
  CHECK(run_of("period: 20s", {kLastingCut, kWrite}, {{"limits.settle", "30s"}}).verdict ==
        Verdict::pass);
}

TEST_CASE("recovery starts a crashed node only if it must recover") {
  const std::vector<std::string> steps = {"at: 1s, crash: node-3", kWrite};
  const RunRecord left = run_of("mistake: no-repair", steps);
  CHECK_MESSAGE(left.verdict == Verdict::pass, left.reason.says);
  const RunRecord started = run_of("mistake: no-repair", steps, {{"limits.must-recover", "nodes"}});
  CHECK(violations_in(started) == Names{"replicas-converge missing node-3"});
  CHECK(started.transitions.back().what == "all faults end; node-3 starts");
}

TEST_CASE("a last read that was refused is retried, and only its answer joins the history") {
  const RunRecord record = with_cold_read("6s");
  CHECK_MESSAGE(record.verdict == Verdict::pass, record.reason.says);
  REQUIRE(algo::count(record.history, "final read", &Operation::label) == 1);
  CHECK(record.history.back().result == ResultKind::value);
  CHECK(record.history.back().invoked >= MonotonicTime(9s));
}

TEST_CASE("the retries of a last read end with limits.settle") {
  const RunRecord record = with_cold_read("1h");
  CHECK(record.verdict == Verdict::fail);
  CHECK(algo::count(record.history, "final read", &Operation::label) == 0);
  CHECK(record.virtual_end > MonotonicTime(13s));
  CHECK(record.virtual_end < MonotonicTime(20s));
}

TEST_CASE("a run that reaches its bound while the replicas are read does not pass") {
  const RunRecord record =
      run_of("period: 9s", {kLastingCut, kWrite}, {{"limits.virtual-time", "7s"}});
  CHECK(record.violations.empty());
  CHECK(record.verdict == Verdict::unbounded);
}

}  // namespace rejoin::sim::fake_store::recovery_test
