// Metrics of the built-in node's failure detection, placement and elections.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/health_views.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class ClusterMetrics final : public RunObserver {
 public:
  explicit ClusterMetrics(const RunView& run) : run_(run) {}

  [[nodiscard]] FactSet interests() const override {
    return HealthViews::kFacts | fact_set<fact::ProcessStarted, fact::MapApplied,
                                          fact::BecameLeader, fact::BecamePrimary>();
  }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void add_to(RunRecord& record) const;

 private:
  // One crash of a member, and when it was declared down.
  struct Outage {
    MonotonicTime began{};
    std::optional<Duration> first{};
    Duration last{};
  };

  void on_crash(MonotonicTime at, NodeId node);
  void on_change(MonotonicTime at, NodeId observer, const HealthViews::Change& change);
  void on_map(const std::shared_ptr<const PartitionMap>& map);

  const RunView& run_;
  HealthViews views_;
  TreeMap<NodeId, std::vector<Outage>> outages_;
  // A false verdict counts once, however many members adopt it.
  using Verdict = std::pair<NodeId, fact::Health>;
  TreeSet<Verdict> mistakes_;  // that no member has taken back yet
  TreeMap<Verdict, std::pair<Incarnation, std::uint64_t>> newest_mistaken_;  // with its version
  std::int64_t false_positives_ = 0;
  std::int64_t false_suspicions_ = 0;
  std::shared_ptr<const PartitionMap> map_;
  std::int64_t moved_ = 0;
  std::int64_t transfers_max_ = 0;
  Term led_{};  // the last term with a leader
  std::int64_t split_votes_ = 0;
  TreeMap<PartitionId, std::pair<std::uint64_t, NodeId>> primaries_;  // with their epochs
  std::int64_t failovers_ = 0;
};

}  // namespace rejoin::sim
