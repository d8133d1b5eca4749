// Records since when other nodes have been away, as far as this node knows, for the hint window.
//
// An absence begins with the first evidence of it: an unanswered health check, a suspicion of a
// detector that runs here, or an eviction. Nodes pass the ages of absences on, so that neither an
// election nor a restart begins the window again:
// - If only the leader checks health, its checks list them.
// - The answer to a new leader's check lists those that the leader has dated too late.
// - The answer to a request to join, which a node sends at each start, lists them all.
//
// Invariants:
// 1. This node's own evidence never moves the beginning of an absence to a later time.
// 2. A report is ignored if this node has seen the absent node since the reported beginning.
// 3. An absence is reported only after a hundredth of the window, so short outages cost no traffic.
// 4. Nothing is persisted, so an absence is forgotten if all other nodes restart at once.
#pragma once

#include <cstdint>
#include <vector>

#include "model/ids.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"
#include "protocols/membership/cluster_state.hpp"
#include "protocols/membership/messages.hpp"

namespace rejoin {

class Absences {
 public:
  using Report = std::vector<membership::AbsentNode>;

  explicit Absences(Duration window) : window_(window) {}

  void begin(NodeId node, MonotonicTime now);
  void end(NodeId node, MonotonicTime now);
  // A node that replays its log sees old admissions again, so they do not refute a report.
  void end_by_admission(NodeId node, MonotonicTime now);
  // Call it when the detector stops, because nothing would end the absences that it has found.
  void forget() { away_.clear(); }

  [[nodiscard]] bool exceeds_window(NodeId node, MonotonicTime now) const;
  // When the last absence of the node ended, or else the earliest time.
  [[nodiscard]] MonotonicTime returned(NodeId node) const;

  // Returns the members and owners that are away.
  [[nodiscard]] Report report(const ClusterState& cluster, MonotonicTime now) const;
  // Adds the report of another node. Unless it is confirmed, it is dropped after a while.
  void merge(const Report& report, MonotonicTime now);
  // Replaces what this node knew about members by the report of the leader of `term`. Returns the
  // earlier absences that this leader may not know.
  [[nodiscard]] Report adopt(const Report& report, Term term, const ClusterState& cluster,
                             MonotonicTime now);

 private:
  struct Absence {
    MonotonicTime since{};
    MonotonicTime expires = kForever;  // of an unconfirmed report
    Term term{};                       // of the leader that has reported it
    std::uint32_t reminders = 0;       // sent to later leaders
  };

  [[nodiscard]] const Absence* find(NodeId node, MonotonicTime now) const;
  [[nodiscard]] bool is_worth_reporting(Duration age) const { return age >= window_ / 100; }

  Duration window_;
  TreeMap<NodeId, Absence> away_;
  TreeMap<NodeId, MonotonicTime> seen_;
  TreeMap<NodeId, MonotonicTime> returned_;
};

}  // namespace rejoin
