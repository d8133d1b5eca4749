// The profile `clusterkit` against ClusterKit itself: commit 71505e0 with hashicorp/raft 1.5.0,
// each node a process on one machine, killed by SIGKILL. Times vary there by some 0.3 s from run to
// run.
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::clusterkit_test {
namespace {

// What the cluster did, in seconds after the first crash of the run.
class Watch final : public TraceSink {
 public:
  void on_event(const TraceEvent&) override {}
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}
  void on_fact(MonotonicTime at, std::uint64_t, const FactSource& source,
               const Fact& fact) override {
    if (std::holds_alternative<fact::ProcessCrashed>(fact) && !crash_) crash_ = at;
    if (!crash_) return;
    const double after = std::chrono::duration<double>(at - *crash_).count();
    if (const auto* removed = std::get_if<fact::MemberRemoved>(&fact);
        removed != nullptr && removed->on_leader) {
      removals.emplace_back(removed->node, after);
    }
    if (std::holds_alternative<fact::MapApplied>(fact)) maps.emplace_back(source.node, after);
    if (std::holds_alternative<fact::RebalanceRefused>(fact)) refusals.push_back(after);
  }

  using Times = std::vector<std::pair<NodeId, double>>;
  Times removals;
  Times maps;
  std::vector<double> refusals;

 private:
  std::optional<MonotonicTime> crash_;
};

Watch watch(const std::string& file) {
  const auto scenario = load_scenario(REJOIN_SOURCE_DIR "/scenarios/clusterkit/" + file + ".yaml",
                                      linked_vocabulary());
  REQUIRE(scenario.has_value());
  const auto schedule = scenario->materialise(scenario->seed());
  REQUIRE(schedule.has_value());
  Watch out;
  RunOptions options;
  options.trace = &out;
  CHECK(run(*schedule, options).verdict == Verdict::pass);
  return out;
}

void check_times(const Watch::Times& found, const Watch::Times& measured, double within = 0.5) {
  REQUIRE(found.size() == measured.size());
  for (std::size_t i = 0; i < found.size(); ++i) {
    CAPTURE(i);
    CHECK(found[i].first == measured[i].first);
    CHECK(std::abs(found[i].second - measured[i].second) <= within);
  }
}

TEST_CASE("clusterkit: a killed node is removed when measured, and the rebalance is refused then") {
  const Watch seen = watch("defect-1");
  check_times(seen.removals, {{NodeId(3), 14.6}});
  REQUIRE(!seen.refusals.empty());
  CHECK(std::abs(seen.refusals.front() - 16.6) <= 0.5);
}

TEST_CASE("clusterkit: a node that is away for long takes a healthy one with it, and then itself") {
  check_times(watch("defect-2").removals, {{NodeId(3), 14.6}, {NodeId(2), 29.6}, {NodeId(3), 49.6}},
              1.5);
}

TEST_CASE("clusterkit: an outage of 12 s costs two members") {
  const Watch seen = watch("outage-12s");
  check_times(seen.removals, {{NodeId(3), 14.7}, {NodeId(2), 29.8}});
  CHECK(seen.maps.empty());  // measured: node-3 had one 21.5 s after the kill, too late
}

TEST_CASE("clusterkit: the others have counted the failures of a leader that dies") {
  check_times(watch("founder-dies").removals, {{NodeId(1), 10.1}});
}

TEST_CASE("clusterkit: maps change two seconds after members do") {
  const Watch seen = watch("two-copies");
  const auto of_two = [](const auto& map) { return map.first == NodeId(2); };
  Watch::Times maps;
  std::copy_if(seen.maps.begin(), seen.maps.end(), std::back_inserter(maps), of_two);
  check_times(maps, {{NodeId(2), 16.7}, {NodeId(2), 28.3}});
}

}  // namespace
}  // namespace rejoin::sim::clusterkit_test
