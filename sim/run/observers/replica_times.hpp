// What each node, and each replica of each key, was like over time: for pictures of a run.
//
// Invariants:
// 1. What is stale or missing is what a row of the table counts (World::copy_of).
// 2. A fact costs what it changes, as in stale_copies.hpp.
// 3. Spans of a node are joined above twice `spans_max`, down to so many where states allow it.
// 4. A write is durable from the moment on at which its node says so, until a crash shows what is
//    left.
// 5. Values come from the node's own store, and are never derived from the writes. While a node is
//    down, it holds what it then finds on its disk.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/flat_map.hpp"
#include "model/run_events.hpp"
#include "model/tree_map.hpp"
#include "sim/run/metrics/stale_copies.hpp"

namespace rejoin::sim {

class ValueSource;  // sim/system/value_source.hpp

class ReplicaTimes {
 public:
  static constexpr std::size_t kSpansMax = 20'000;

  // `copies` is null if the system cannot show its values.
  explicit ReplicaTimes(const World& world, std::size_t spans_max = kSpansMax,
                        const ValueSource* copies = nullptr);

  // After the world has absorbed the fact.
  void on_fact(MonotonicTime at, const FactSource& source, const Fact& fact);
  // Once, at the end of the run: closes what is open.
  void finish(MonotonicTime end);
  // By node. Whole once it is finished.
  [[nodiscard]] const std::vector<std::vector<RunEvents::NodeSpan>>& spans() const {
    return spans_;
  }
  // Spans that have gone into others.
  [[nodiscard]] std::uint64_t joined() const { return joined_; }
  [[nodiscard]] TreeMap<Key, RunEvents::Store>& stores() { return stores_; }
  [[nodiscard]] const auto& power_losses() const { return power_losses_; }

 private:
  using Cause = RunEvents::HeldCause;
  // That a node has repaired these partitions.
  struct Claim {
    enum class State : std::uint8_t { unproven, proven, outdated };
    TreeSet<PartitionId> partitions;
    State state = State::unproven;
    // Counts of the partitions that the node owns, as of that World::view.
    std::optional<std::uint64_t> view;
    std::int64_t owned = 0;
    std::int64_t unclaimed = 0;
  };
  struct Undurable {
    std::uint64_t seq = 0;
    Key key;
  };

  void absorb(MonotonicTime at, const FactSource& source, const Fact& fact);
  void claim(NodeId node, const Fact& fact);
  void absorb_process(MonotonicTime at, NodeId node, const Fact& fact);
  RunEvents::Store& store_of(const Key& key);
  [[nodiscard]] std::shared_ptr<const RunEvents::Contents> contents_of(
      NodeId node, const Key& key, const std::vector<RunEvents::Held>& before,
      bool is_running) const;
  // `is_running`: the node's process has its store in memory.
  void look_at_held(MonotonicTime at, NodeId node, const Key& key, Cause cause,
                    bool is_running = true);
  void look_at_all_held(MonotonicTime at, NodeId node, Cause cause, bool is_running);
  void make_durable(MonotonicTime at, NodeId node, std::uint64_t up_to);
  void take_span(MonotonicTime at, NodeId node);
  [[nodiscard]] bool claims(NodeId node, bool is_behind);

  const World& world_;
  std::size_t spans_max_;
  const ValueSource* copies_;
  std::vector<std::vector<RunEvents::NodeSpan>> spans_;
  std::vector<std::size_t> join_at_;  // by node: how many spans are too many
  std::uint64_t joined_ = 0;
  TreeMap<Key, RunEvents::Store> stores_;
  FlatMap<RunEvents::Store*, std::string_view> store_of_;  // an index of `stores_`
  StaleCopies behind_;
  std::uint64_t view_ = 0;  // World::view, when all spans were last taken
  TreeMap<NodeId, std::deque<Undurable>> undurable_;
  TreeMap<NodeId, Claim> claims_;
  std::shared_ptr<const RunEvents::Contents> preloaded_;  // of every preloaded copy
  std::size_t histories_seen_ = 0;                        // of World::histories
  TreeMap<NodeId, MonotonicTime> disk_changed_;           // by a node's last crash, wipe or restore
  TreeSet<std::pair<NodeId, MonotonicTime>> power_losses_;
};

}  // namespace rejoin::sim
