// This node's Raft groups, one for each partition, and how they follow the staged partition map
// (protocols/partitioning/rebalance.hpp). The map says where replicas should be. Only a group's own
// configuration says which of them count, so a stale map costs time but never safety.
//
// A move takes these steps:
// 1. The new owner creates an empty replica and asks the leader, which adds it as a learner.
// 2. It catches up and is promoted. When it has learned that this is committed, the map switches.
// 3. The leader removes the old owner. If it is the old owner, it first transfers its leadership.
// 4. When the old owners have learned that this is committed, the move ends.
//
// With joint consensus, the map switches when the learner has caught up, and step 3 promotes it and
// removes the old owner in one change.
//
// Invariants:
// 1. A replica is deleted only if the map does not want it and its group has committed its removal.
// 2. A leader never changes its group by a map that is older than that of the last change.
// 3. A partition whose group matches the map has no timer here.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/replication/catch_up.hpp"
#include "protocols/replication/raft/messages.hpp"
#include "protocols/replication/raft/requests.hpp"

namespace rejoin::replication::groups {

class Replicas final : public Component, public raft::GroupOwner {
 public:
  Replicas(const ReplicationParts& parts, const Settings& settings);

  [[nodiscard]] Channel channel() const override { return Channel::sync; }
  void start() override {}
  [[nodiscard]] bool on_message(Address from, MessageKind kind, ByteView body) override;
  void on_timer(TimerId timer) override;
  void on_io(const IoDone& done) override;
  void on_local(const LocalEvent& event) override;
  void audit_state(const ArmedTimers& timers) const override;

  void on_raft_ready() override;
  void on_readable(RequestId read) override { requests_.answer_read(read); }
  void on_behind(GroupId group) override;
  void on_confirmed(GroupId group) override { requests_.answer_confirmed(partition_of(group)); }

 private:
  struct Replica {
    std::unique_ptr<PartitionState> state;  // null: this node has none
    Epoch reviewed;                         // the change of the map that was last acted on
    Epoch confirmed;                        // the stage of a move that the leader has confirmed
    MonotonicTime next_request{};
    std::uint32_t requests = 0;  // since the last progress
    bool is_founder = false;     // it began this process with the founding snapshot alone
    // As the leader: another node has this newer map of the partition.
    Epoch newer;
    MonotonicTime newer_since{};
    MonotonicTime next_transfer{};  // to a preferred node
  };

  // ---- replicas.cpp: this node's own replicas ----
  void begin();
  void on_cluster_changed(const local::ClusterChanged& changed);
  void review_all();
  void review(PartitionId partition);
  void look_again(PartitionId partition);
  void open(PartitionId partition, Incarnation after = {});
  void remove(PartitionId partition);
  void report_catch_up(PartitionId partition, const raft::Core& core);
  [[nodiscard]] bool has_question(PartitionId partition, const raft::Core& core) const;
  void ask(PartitionId partition, const raft::Core& core);
  [[nodiscard]] bool on_reply(Address from, const ReplicaReply& reply);
  void report_moves();

  // ---- leader.cpp: the configurations of the groups that it leads ----
  [[nodiscard]] bool on_request(Address from, const ReplicaRequest& request);
  // False if there is more to do later.
  [[nodiscard]] bool remove_unwanted(PartitionId partition, const raft::Core& core);
  [[nodiscard]] bool promote_owners(PartitionId partition, const raft::Core& core);
  [[nodiscard]] bool follow_preference(PartitionId partition, const raft::Core& core);
  void change(PartitionId partition, const raft::MemberChange& change);

  [[nodiscard]] const PartitionMap& map() const { return *cluster_.state().map; }
  [[nodiscard]] bool is_wanted(NodeId node, PartitionId partition) const;
  // By a current map. An old one, replayed after a restart, decides nothing about this node.
  [[nodiscard]] bool is_leaving(PartitionId partition) const {
    return is_current_ && !is_wanted(self_, partition);
  }

  NodeId self_;
  SubEnv env_;
  NodeBus& bus_;
  RaftOptions options_;
  bool is_joint_;
  Layout layout_;
  const ClusterStateMachine& cluster_;
  raft::Raft& raft_;
  Store& store_;
  CatchUp catch_up_;
  Requests requests_;
  std::vector<Replica> replicas_;  // by partition
  TreeSet<PartitionId> unsettled_;
  bool is_raft_ready_ = false;
  bool has_begun_ = false;
  bool is_current_ = false;  // the cluster group has caught up since the start or the eviction
  bool is_armed_ = false;
};

}  // namespace rejoin::replication::groups
