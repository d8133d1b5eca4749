// Machines whose answers a test sets: node-1 and node-2 have been healthy from the start.
#pragma once

#include "model/tree_map.hpp"
#include "sim/invariants/machines.hpp"
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test {

struct FakeMachines final : Machines {
  Schedule schedule;
  HealthyCore healthy{
      .nodes = {NodeId(1), NodeId(2)}, .since = MonotonicTime(1ms), .has_outsider = true};
  TimeBound bound{10s};
  NodeId faulty;  // A fault affects all its links.
  mutable ClientWatcher* watcher = nullptr;
  std::optional<Params> hints;
  TreeMap<std::string_view, std::uint64_t> files;

  Story& attach(Story& story) const {
    story.inform(aftermath());
    return story;
  }
  Aftermath aftermath() const {
    return {.has_faults = [] { return false; }, .schedule = &schedule, .machines = this};
  }

  const HealthyCore& core() const override { return healthy; }
  TimeBound time_to_serve(const Operation&) const override { return bound; }
  TimeBound time_to_lead(std::optional<PartitionId>) const override { return bound; }
  TimeBound time_to_detect() const override { return bound; }
  const Excuse* why_unreachable(ClientId, const HealthyCore&) const override {
    return healthy.excuse;
  }
  void watch(ClientId, ClientWatcher& given) const override { watcher = &given; }
  MonotonicTime calm_since(NodeId one, NodeId other) const override {
    return one == faulty || other == faulty ? kForever : MonotonicTime{};
  }
  std::uint32_t failure_limit() const override { return 3; }
  std::uint64_t backlog_bytes() const override { return 0; }
  const Params* hint_params() const override { return hints ? &*hints : nullptr; }
  std::uint64_t disk_space(NodeId node, std::string_view file) const override {
    return node == NodeId(1) && files.contains(file) ? files.at(file) : 0;
  }
};

}  // namespace rejoin::sim::audits_test
