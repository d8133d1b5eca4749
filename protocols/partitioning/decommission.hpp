// Carries out an operator's orders to take members out of the cluster (model/operator.hpp).
//
// The leader first records a Departure in the cluster state. Partitioning then leaves the member
// out of the placement, and the leader removes it: at once for `remove`, and for `leave` when its
// partitions have moved. Membership makes the process exit when it hears of that.
//
// Invariants:
// 1. An order that is recorded survives its leader. The operator repeats one that is not.
// 2. The leader decides one order at a time, on a state that includes all earlier decisions.
// 3. A draining member stays until the new owners have its data: until its staged moves are done,
//    or until every member that stays has reported that it has nothing left to copy for the map.
//    It also stays until it has handed over its roles as a primary and as a voter.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "model/operator.hpp"
#include "protocols/membership/membership.hpp"
#include "protocols/partitioning/partitioning.hpp"

namespace rejoin {

namespace partitioning {
// For immediate rebalancing: the sender has copied the partitions that it owns in this map.
struct DrainReport {
  static constexpr MessageKind kind{Channel::node, 32};
  NodeId node;
  Incarnation incarnation;
  Epoch epoch;
  REJOIN_FIELDS(node, incarnation, epoch)
};
}  // namespace partitioning

class Decommission final : public Component {
 public:
  // The references outlive the component.
  struct Parts {
    NodeId self;
    Env& machine;
    NodeBus& bus;
    const ClusterStateMachine& cluster;
    raft::Consensus& consensus;
    Membership& membership;
    const Partitioning& partitioning;
    const std::function<bool()>& is_copying;  // empty: this node never copies
    const ReplicaRoles& roles;
  };
  explicit Decommission(const Parts& parts)
      : parts_(parts), env_(parts.machine, Channel::node, "node") {}

  [[nodiscard]] Channel channel() const override { return Channel::node; }
  void start() override {}
  [[nodiscard]] bool on_message(Address from, MessageKind kind, ByteView body) override;
  void on_timer(TimerId timer) override;
  void on_io(const IoDone& /*done*/) override {}
  void on_local(const LocalEvent& event) override;

 private:
  struct Pending {
    Order order;
    Incarnation incarnation{};  // that the order is about; none until the leader has looked
  };

  [[nodiscard]] const ClusterState& state() const { return parts_.cluster.state(); }
  void advance();
  void decide_orders();
  // True if the order is finished or refused.
  [[nodiscard]] bool decide(Pending& pending);
  [[nodiscard]] bool has_gone(NodeId node, Incarnation incarnation) const;
  [[nodiscard]] std::string obstacle(const Order& order) const;
  void propose(const ClusterCommand& command);
  [[nodiscard]] bool is_proposing() const;
  [[nodiscard]] bool is_drained(NodeId node) const;
  void report_copies();
  [[nodiscard]] bool on_report(Address from, const partitioning::DrainReport& report);

  Parts parts_;
  SubEnv env_;
  bool is_armed_ = false;
  std::uint32_t reports_ = 0;

  // ---- Of the leader ----
  std::vector<Pending> orders_;
  LogIndex proposed_;
  Term proposed_in_;
  Epoch copied_epoch_;
  std::vector<NodeId> copied_;  // the members that have reported for that epoch
};

}  // namespace rejoin
