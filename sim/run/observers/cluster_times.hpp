// Records who leads and which links are cut, over the time of a run, for its page.
//
// Invariants:
// 1. A tenure is a node's own belief. It lasts until that node stops or steps down, even if another
//    node has long replaced it.
// 2. The cuts are read from the network, so every kind of fault shows without being known here.
// 3. Both lists are bounded, and RunEvents::Hidden counts what did not fit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "model/run_events.hpp"
#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class ClusterTimes {
 public:
  static constexpr std::size_t kTenuresMax = 100'000;
  static constexpr std::size_t kCutLinksMax = 100'000;  // in all periods together
  // Every pair is examined after each fault, so only the first nodes and clients are.
  static constexpr std::uint32_t kNodesMax = 128;
  static constexpr std::uint32_t kClientsMax = 16;

  ClusterTimes(const RunView& run, RunEvents& events);

  // The world has absorbed the fact.
  void on_fact(MonotonicTime at, const FactSource& source, const Fact& fact);
  void on_fault() { read_cuts(); }
  // A flapping link changes without a fact, so each message is compared with the known cuts.
  void on_message(std::uint32_t from, std::uint32_t to);
  void finish(MonotonicTime end);

 private:
  using Role = std::pair<NodeId, std::optional<PartitionId>>;

  void begin(MonotonicTime at, const Role& role, std::uint64_t epoch);
  void end(MonotonicTime at, const Role& role);
  template <class Predicate>
  void end_partitions(MonotonicTime at, NodeId node, Predicate is_over);
  void follow_cluster_leaders(MonotonicTime at);
  [[nodiscard]] bool is_watched(std::uint32_t host) const;
  [[nodiscard]] bool is_cut(std::uint32_t from, std::uint32_t to) const;
  void read_cuts();

  const Kernel& kernel_;
  const World& world_;
  RunEvents& events_;
  TreeMap<Role, std::size_t> open_;  // Each has its index in RunEvents::tenures.
  RunEvents::Links cut_;             // These links are cut now.
  std::size_t cut_links_ = 0;
};

}  // namespace rejoin::sim
