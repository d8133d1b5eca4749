// Right and wrong histories for majority-serves.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::majority_serves_test {

constexpr RequestId kLater{ClientId(1), 2};

// Begins a write, and sends a try to the node at each of the times.
Story& try_write(Story& story, const FakeMachines& machines, NodeId node,
                 const std::vector<Duration>& times) {
  story.at(times.front()).begin_write(kLater, "k");
  Operation write;
  write.id = kLater;
  for (const Duration time : times) machines.watcher->on_try(story.at(time).now(), 0, write, node);
  return story;
}

TEST_CASE("majority-serves allows failures only within the bound") {
  FakeMachines machines;
  check_audit("majority-serves", "no-answer", [&](Story& story, bool is_right) {
    machines.healthy.since = {};
    machines.attach(story).at(11s).write(kWrite, "k");
    machines.healthy.since = MonotonicTime(is_right ? 12s : 9s);
    try_write(story, machines, NodeId(1), {20s, 21s, 22s}).abandon(kLater);
  });
}

TEST_CASE("majority-serves ignores tries at other nodes") {
  FakeMachines machines;
  check_audit("majority-serves", "no-answer", [&](Story& story, bool is_right) {
    machines.attach(story).at(11s).write(kWrite, "k");
    try_write(story, machines, NodeId(is_right ? 3 : 1), {20s, 21s, 22s}).abandon(kLater);
  });
}

TEST_CASE("majority-serves excuses nodes that do not suffice") {
  FakeMachines machines;
  check_audit("majority-serves", "no-answer", [&](Story& story, bool is_right) {
    machines.bound = {10s};
    machines.attach(story).at(11s).write(kWrite, "k");
    if (is_right) machines.bound.excuse = &excuse::kTooFewOwners;
    try_write(story, machines, NodeId(1), {20s, 21s, 22s}).abandon(kLater);
    CHECK(story.excused().size() == (is_right ? 1 : 0));
  });
}

TEST_CASE("majority-serves counts an operation that is still waiting at the end") {
  FakeMachines machines;
  check_audit("majority-serves", "no-answer", [&](Story& story, bool is_right) {
    machines.attach(story).at(11s).write(kWrite, "k");
    try_write(story, machines, NodeId(1), {is_right ? 26s : 20s, 31s, 33s, 35s});
    story.end(machines.aftermath());
    for (const Violation& each : story.violations()) {
      CHECK(each.fields.at("outage_ns") == "15000000000");
      CHECK(each.says.ends_with("within 10s, the bound derived from the settings"));
      CHECK(!each.is_final);
    }
  });
}

}  // namespace rejoin::sim::audits_test::majority_serves_test
