// What a run came through: phases, pairs of them, and kinds of messages.
#include "sim/run/observers/coverage.hpp"

#include <doctest/doctest.h>

#include "sim/run/run.hpp"
#include "tests/support/seed_schedule.hpp"

namespace rejoin::sim::coverage_test {
namespace {

using namespace test;

Reached reached_by(Schedule schedule) {
  Reached out;
  (void)run(schedule, {.reached = &out});
  return out;
}

trigger::At at(Duration time) {
  return {MonotonicTime(time)};
}

Schedule writes_and(std::vector<Step> more) {
  Schedule schedule;
  schedule.name = "coverage";
  schedule.cluster.nodes = 3;
  schedule.timeline = {step("load", at(1s), operate(OperationKind::write, keys(1, 20)))};
  schedule.timeline.insert(schedule.timeline.end(), more.begin(), more.end());
  use_mechanism(schedule, "rejoin-sync");
  schedule.check = {"raft-election-safety"};
  return schedule;
}

action::Inject dead_for(Selectors who, Duration time) {
  action::Inject out = inject("crash", NodeId(1));
  out.params.set("target", std::move(who));
  out.lasts = time;
  return out;
}

}  // namespace

TEST_CASE("coverage: a quiet run has sent the messages of consensus and come through nothing") {
  const Reached quiet = reached_by(writes_and({}));
  CHECK(quiet.messages.at("AppendEntries") == 1);
  CHECK(quiet.messages.at("InstallSnapshot") == 0);
  CHECK(quiet.phases.at("read during a repair") == 0);
  CHECK(quiet.phases.at("snapshot sent to a server that lagged") == 0);
  // Nobody is killed here, and nobody keeps hints.
  CHECK_FALSE(quiet.phases.contains("no node up"));
  CHECK_FALSE(quiet.phases.contains("hint stored"));
}

TEST_CASE("coverage: who lags behind a compacted log is sent a snapshot") {
  Schedule schedule = writes_and({step("down", at(2s), dead_for({select(NodeId(3))}, 4s))});
  schedule.node.raft.snapshot_entries = 2;
  schedule.node.raft.trailing_entries = 0;
  action::Operate settings = operate(OperationKind::configure, {});
  for (const Key& key : keys(1, 12)) {
    settings.keys.push_back(key);
    settings.settings[key] = "1";
  }
  schedule.timeline.push_back(step("set", at(3s), settings));
  schedule.timeline.push_back(step("end", at(12s), action::Wait{}));
  const Reached found = reached_by(schedule);
  CHECK(found.phases.at("log compacted") > 0);
  CHECK(found.phases.at("snapshot sent to a server that lagged") > 0);
  CHECK(found.messages.at("InstallSnapshot") == 1);
}

TEST_CASE("coverage: everyone down at once, and a read while who returned is repaired") {
  Schedule schedule =
      writes_and({step("power", at(5s), dead_for({{.kind = Selector::Kind::nodes}}, 1s))});
  schedule.node.partitioning.partitions = 2;
  schedule.network.latency_by_purpose[static_cast<std::size_t>(Purpose::repair)] =
      uniform_latency({50ms, 50ms});
  // Nobody is repaired: they refuse one another, until a second try takes what there is.
  schedule.node.sync.retry_backoff = 200ms;
  for (int i = 0; i < 40; ++i) {
    action::Operate read = operate(OperationKind::read, keys(1, 5));
    read.background = true;
    schedule.timeline.push_back(step("read-" + std::to_string(i), at(6s + i * 100ms), read));
  }
  const Reached found = reached_by(schedule);
  CHECK(found.phases.at("no node up") == 1);
  CHECK(found.phases.at("leader replaced by another") > 0);
  CHECK(found.phases.at("repair completed") > 0);
  CHECK(found.phases.at("read during a repair") > 0);
}

TEST_CASE("coverage: what is never come through is told with what would") {
  const std::vector<Unreached> lacks =
      unreached({.phases = {{"log compacted", 3},
                            {"snapshot sent to a server that lagged", 0},
                            {"repair completed", 0}},
                 .messages = {{"InstallSnapshot", 0}, {"JoinRequest", 0}, {"FetchRequest", 0}}});
  REQUIRE(lacks.size() == 3);
  CHECK(lacks[0].what == "snapshot sent to a server that lagged");
  CHECK(lacks[0].how.find("trailing-entries: 0") != std::string::npos);
  CHECK(lacks[1].what == "repair completed");
  // The first says it of InstallSnapshot, too.
  CHECK(lacks[2].what == "message JoinRequest");
}

}  // namespace rejoin::sim::coverage_test
