// Keeps the partition map what the placement says: the leader proposes the next map when members
// change, and every node tells its siblings what a new map asks of it (hooks.hpp).
//
// Invariants:
// 1. Only the leader proposes, only against the map that it has applied, and one map at a time;
//    of two maps of one epoch the second is refused when it is applied.
// 2. A map is proposed only while every membership change that the leader knows of has been
//    applied: otherwise it would name nodes that are going, and data would move twice.
// 3. What is proposed may be refused or lost; as long as this node leads and the map is not what
//    the placement says, it tries again.
// 4. The first map that a process sees is its baseline and runs no hook.
// 5. In staged rebalancing (rebalance.hpp) the map holds all that a new leader needs. Nodes repeat
//    their progress for as long as a move waits for them.
//
// Not here: copying data (protocols/sync).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/options.hpp"
#include "model/tree_map.hpp"
#include "protocols/membership/cluster_state.hpp"
#include "protocols/node/component.hpp"
#include "protocols/node/replica_roles.hpp"
#include "protocols/partitioning/layout.hpp"
#include "protocols/raft/consensus.hpp"

namespace rejoin {

namespace partitioning {
// local::MoveProgress, for the leader.
struct MoveReport {
  static constexpr MessageKind kind{Channel::partitioning, 1};
  NodeId node;
  Incarnation incarnation;
  Epoch durable;
  TreeMap<PartitionId, Epoch> copied;
  REJOIN_FIELDS(node, incarnation, durable, copied)
};
// ReplicaRoles::stopped, for the leader. It is repeated for as long as it holds.
struct StopReport {
  static constexpr MessageKind kind{Channel::partitioning, 2};
  NodeId node;
  std::vector<PartitionId> partitions;
  REJOIN_FIELDS(node, partitions)
};
}  // namespace partitioning

class Partitioning final : public Component {
 public:
  // `roles` outlives the component. If it is null, replicas have neither primaries nor votes.
  Partitioning(Env& machine, NodeBus& bus, NodeId self, PartitioningOptions options,
               const ClusterStateMachine& cluster, raft::Consensus& consensus, Layout layout = {},
               const ReplicaRoles* roles = nullptr);

  [[nodiscard]] Channel channel() const override { return Channel::partitioning; }
  void start() override {}
  [[nodiscard]] bool on_message(Address from, MessageKind kind, ByteView body) override;
  void on_timer(TimerId timer) override;
  void on_io(const IoDone& done) override;
  void on_local(const LocalEvent& event) override;

  [[nodiscard]] bool moves_in_stages() const { return is_staged_; }
  // Why a member may not leave the partitions to these others, as a clause; empty if it may. They
  // must be a majority of the replicas, or as many as the replicas if `keeps_replicas`.
  [[nodiscard]] std::string why_too_few(const std::vector<NodeId>& members,
                                        bool keeps_replicas) const;
  // Leader only: no partition has to move away from this departing member any more.
  [[nodiscard]] bool has_moved_off(NodeId node) const;

 private:
  void on_leader_changed(const local::LeaderChanged& changed);
  void on_cluster_changed(const local::ClusterChanged& changed);
  void schedule(Duration delay);
  void stop();
  void rebalance();
  [[nodiscard]] std::vector<NodeId> placed_members() const;
  void take_step(const std::vector<NodeId>& members);
  [[nodiscard]] bool is_stalled(PartitionId partition) const;
  [[nodiscard]] TreeSet<PartitionId> review_stalls();
  void propose(const ClusterCommand& command);
  [[nodiscard]] bool on_report(Address from, const partitioning::MoveReport& report);
  [[nodiscard]] bool on_stops(Address from, const partitioning::StopReport& report);
  void report_progress();
  void report_stops();
  [[nodiscard]] bool membership_settled() const;
  void refuse(const std::string& reason, const std::vector<NodeId>& members);
  void run_hooks(const PartitionMap& before, const PartitionMap& after);
  void forget_explained(const PartitionMap& after);

  SubEnv env_;
  NodeBus& bus_;
  NodeId self_;
  PartitioningOptions options_;
  Layout layout_;
  bool is_staged_;
  const ReplicaRoles* roles_;
  const ClusterStateMachine& cluster_;
  raft::Consensus& consensus_;

  // ---- Of the leader ----
  bool leading_ = false;
  bool scheduled_ = false;
  TreeMap<NodeId, MonotonicTime> reserved_until_;  // the places of members that are being replaced
  std::optional<LogIndex> proposed_;  // a map that was taken in proposed_in_, not applied yet
  Term proposed_in_;
  // The members for which a shortage was published.
  std::optional<std::vector<NodeId>> refused_for_;
  std::optional<PartitionMap> target_;  // of staged rebalancing, for the current members
  TreeMap<NodeId, local::MoveProgress> progress_;
  TreeMap<PartitionId, MonotonicTime> stalled_since_;
  TreeMap<std::pair<NodeId, PartitionId>, MonotonicTime> stop_reported_at_;

  // ---- Of every node ----
  bool has_baseline_ = false;
  TreeSet<NodeId> down_;  // by this node's failure detector
  local::MoveProgress own_progress_;
  std::uint32_t reports_ = 0;
  // Since a map took account of it: how this node came, if it did, and the members that went.
  std::optional<fact::ChangeReason> came_;
  TreeSet<NodeId> removed_;
};

}  // namespace rejoin
