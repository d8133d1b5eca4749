// The metrics of failure detection, placement and elections, from the facts of a run.
#pragma once

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/facts.hpp"
#include "model/partition_map.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"

namespace rejoin::test {

// For health checks, and capacities of 0 or 1. tests/e2e/cluster checks the other detectors.
class TracedMembership {
 public:
  using Values = TreeMap<std::string, std::optional<std::int64_t>>;

  explicit TracedMembership(const ClusterOptions& cluster) {
    for (const auto& [node, capacity] : cluster.capacities) {
      if (capacity == 0) without_data_.insert(node);
    }
  }

  void absorb(MonotonicTime at, NodeId node, const Fact& fact) {
    if (is_any<fact::DiskWiped>(fact)) of_old_cluster_.erase(node);
    const bool is_of_cluster =
        is_any<fact::MembersApplied, fact::MemberRemoved, fact::MapApplied, fact::BecameLeader>(
            fact);
    if (is_of_cluster && of_old_cluster_.contains(node)) return;
    if (const auto* founded = std::get_if<fact::ClusterFounded>(&fact)) {
      if (founded->is_forced) keep_only(node);
    } else if (const auto* applied = std::get_if<fact::MembersApplied>(&fact)) {
      for (const fact::MemberInfo& each : applied->members) {
        joined_[each.node] = std::max(joined_[each.node], each.incarnation);
      }
    } else if (const auto* removed = std::get_if<fact::MemberRemoved>(&fact)) {
      left_[removed->node] = std::max(left_[removed->node], removed->incarnation);
    } else if (const auto* map = std::get_if<fact::MapApplied>(&fact)) {
      if (maps_.empty() || map->map->epoch > maps_.back().epoch) maps_.push_back(*map->map);
    } else if (const auto* leads = std::get_if<fact::BecameLeader>(&fact)) {
      if (terms_.empty() || leads->term.value > *terms_.rbegin()) leader_ = node;
      terms_.insert(leads->term.value);
    } else if (const auto* primary = std::get_if<fact::BecamePrimary>(&fact)) {
      if (!of_old_cluster_.contains(node)) primaries_[primary->partition][primary->epoch] = node;
    } else if (is_any<fact::LostLeadership>(fact)) {
      if (node == leader_) leader_ = {};
    } else if (is_any<fact::ProcessStarted>(fact)) {
      started_[node] = at;
    } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
      if (node == leader_) leader_ = {};
      started_.erase(node);
      views_.erase(node);
      crashed_[node] = at;
      undetected_.insert(node);
      if (is_member(node) && opinion(leader_, node) == kDown) detect(node, at);
    } else if (const auto* checked = std::get_if<fact::HealthChecked>(&fact)) {
      if (is_member(checked->target)) on_check(at, node, *checked);
    }
  }

  void add_to(Values& values) {
    std::optional<std::int64_t> detection;
    if (detections_ != 0) detection = detection_sum_.count() / detections_;
    values["detection_first_ns"] = values["detection_last_ns"] = detection;
    values["false_suspicions"] = mistakes_[kSuspect];
    values["false_positives"] = mistakes_[kDown];
    const std::size_t led = terms_.size() - terms_.count(1);  // founders begin in term 1
    values["split_votes"] =
        static_cast<std::int64_t>(terms_.empty() ? 0 : *terms_.rbegin() - 1 - led);
    values["failovers"] = failovers();
    add_moves(values);
    add_loads(values);
  }

 private:
  static constexpr int kAlive = 0, kSuspect = 1, kDown = 2;

  bool is_member(NodeId node) { return joined_[node] > left_[node]; }
  int& opinion(NodeId observer, NodeId node) { return views_[observer][{node, joined_[node]}]; }

  void keep_only(NodeId founder) {
    for (const auto& [node, incarnation] : joined_) {
      if (node == founder) continue;
      left_[node] = incarnation;
      of_old_cluster_.insert(node);
    }
  }

  void detect(NodeId node, MonotonicTime at) {
    if (undetected_.erase(node) == 0) return;
    ++detections_;
    detection_sum_ += at - crashed_.at(node);
  }

  void on_check(MonotonicTime at, NodeId observer, const fact::HealthChecked& check) {
    const NodeId node = check.target;
    const int now = check.is_down ? kDown : check.healthy ? kAlive : kSuspect;
    if (std::exchange(opinion(observer, node), now) == now) return;
    if (now == kAlive) {
      doubts_.erase(node);
    } else if (!started_.contains(node)) {
      if (now == kDown) detect(node, at);
    } else if (!crashed_.contains(node) || at - started_.at(node) >= 10s) {
      mistakes_[now] += doubts_[node].emplace(joined_[node], now).second ? 1 : 0;
    }
  }

  [[nodiscard]] std::int64_t failovers() const {
    std::int64_t changes = 0;
    for (const auto& [partition, epochs] : primaries_) {
      NodeId last = epochs.begin()->second;
      for (const auto& [epoch, node] : epochs) changes += std::exchange(last, node) != node ? 1 : 0;
    }
    return changes;
  }

  void add_moves(Values& values) const {
    std::int64_t moved = 0;
    std::int64_t most = 0;
    for (std::size_t i = 1; i < maps_.size(); ++i) {
      const std::int64_t before = moved;
      for (std::uint32_t p = 0; p < maps_[i].owners.size(); ++p) {
        if (maps_[i].owners.size() != maps_[i - 1].owners.size()) break;
        for (const NodeId owner : maps_[i].owners[p]) {
          moved += maps_[i - 1].owns(owner, PartitionId(p)) ? 0 : 1;
        }
      }
      const auto copying = algo::count(maps_[i].moves, false, &Move::is_switched);
      most = std::max(most, maps_[i].changed.empty() ? moved - before : copying);
    }
    values["partitions_moved"] = moved;
    values["transfers_max"] = most;
  }

  void add_loads(Values& values) {
    values["load_excess_ppm"] = values["load_deviation_ppm"] = std::nullopt;
    std::vector<double> loads;
    double all = 0;
    for (const auto& [node, incarnation] : joined_) {
      if (maps_.empty() || !is_member(node) || without_data_.contains(node)) continue;
      double& load = loads.emplace_back();
      for (const std::vector<NodeId>& owners : maps_.back().owners) {
        load += static_cast<double>(algo::count(owners, node));
      }
      all += load;
    }
    if (all == 0) return;
    const auto count = static_cast<double>(loads.size());
    double squares = 0;
    for (const double load : loads) squares += std::pow(load * count / all - 1, 2);
    values["load_excess_ppm"] = std::llround((std::ranges::max(loads) * count / all - 1) * 1e6);
    values["load_deviation_ppm"] = std::llround(std::sqrt(squares / count) * 1e6);
  }

  TreeSet<NodeId> without_data_;
  TreeSet<NodeId> of_old_cluster_;  // left behind by `force-new-cluster`
  TreeMap<NodeId, Incarnation> joined_;
  TreeMap<NodeId, Incarnation> left_;
  std::vector<PartitionMap> maps_;
  TreeSet<std::uint64_t> terms_;  // with a leader
  NodeId leader_;
  TreeMap<PartitionId, TreeMap<std::uint64_t, NodeId>> primaries_;  // by epoch
  TreeMap<NodeId, MonotonicTime> started_;                          // of running nodes
  TreeMap<NodeId, MonotonicTime> crashed_;
  TreeSet<NodeId> undetected_;
  TreeMap<NodeId, TreeMap<std::pair<NodeId, Incarnation>, int>> views_;
  TreeMap<NodeId, TreeSet<std::pair<Incarnation, int>>> doubts_;  // that nobody has taken back
  TreeMap<int, std::int64_t> mistakes_;
  std::int64_t detections_ = 0;
  Duration detection_sum_{};
};

}  // namespace rejoin::test
