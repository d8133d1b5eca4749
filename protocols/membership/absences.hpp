// Records since when other nodes have been away, as far as this node knows, for the hint window.
//
// An absence begins with the first evidence of it: an unanswered health check, a suspicion of a
// detector that runs here, or an eviction. If only the leader checks health, its checks name the
// nodes that have been away for the whole window, so shorter outages cost no traffic.
//
// Invariants:
// 1. Further evidence never moves the beginning of an absence to a later time.
// 2. Nothing is persisted. A new leader knows only the absences that have outlasted the window,
//    and counts the others from its own first check.
#pragma once

#include <map>
#include <vector>

#include "model/ids.hpp"
#include "model/time.hpp"
#include "protocols/membership/cluster_state.hpp"

namespace rejoin {

class Absences {
 public:
  explicit Absences(Duration window) : window_(window) {}

  void begin(NodeId node, MonotonicTime now) { away_.try_emplace(node, Absence{.since = now}); }
  void end(NodeId node, MonotonicTime now) {
    if (away_.erase(node) != 0) returned_[node] = now;
  }
  // Call it when the detector stops, because nothing would end the absences that it has found.
  void forget() { away_.clear(); }

  [[nodiscard]] bool exceeds_window(NodeId node, MonotonicTime now) const;
  // When the last absence of the node ended, or else the earliest time.
  [[nodiscard]] MonotonicTime returned(NodeId node) const;

  // Returns the members and owners that have been away for the window, for a leader's check.
  [[nodiscard]] std::vector<NodeId> report(const ClusterState& cluster, MonotonicTime now) const;
  // Replaces what this node knew about members by the report of its leader.
  void adopt(const std::vector<NodeId>& report, const ClusterState& cluster, MonotonicTime now);

 private:
  struct Absence {
    MonotonicTime since{};
    bool is_reported = false;
  };

  Duration window_;
  std::map<NodeId, Absence> away_;
  std::map<NodeId, MonotonicTime> returned_;
};

}  // namespace rejoin
