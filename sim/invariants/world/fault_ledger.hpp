// What the simulator did to each node's disk and membership. Only this can excuse a node.
//
// Invariants:
// 1. Harm comes from the machine's facts, and orders from the timeline's. A node's own report
//    counts only where it agrees with those.
// 2. The files of one component (`store.log`, `store.snapshot`) refer to each other, so harm to one
//    of them explains a complaint about any of them.
// 3. Harm lasts until the first process starts after the file was replaced. A misread lasts for one
//    process.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "model/facts.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class FaultLedger {
 public:
  static constexpr FactSet kInterests =
      fact_set<fact::DiskHarmed, fact::DiskWiped, fact::DiskRestored, fact::FaultInjected,
               fact::Logged, fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted>();

  // Returns the node that is gone because of this fact, if there is one.
  NodeId absorb(MonotonicTime at, const FactSource& source, const Fact& fact);

  // Whether the component of `file` was harmed at some time after `since`. Empty: any file.
  [[nodiscard]] bool was_harmed(NodeId node, std::string_view file, MonotonicTime since) const;
  // Whether something that the simulator did is a reason for the node to halt now, with that code.
  [[nodiscard]] bool explains(NodeId node, HaltCode code, MonotonicTime now) const;
  // Its data cannot return: it has left or was removed, or it has halted on a damaged disk.
  [[nodiscard]] bool is_gone(NodeId node) const { return of(node).is_gone; }
  // An operator has told it to leave, or has removed it.
  [[nodiscard]] bool is_ordered_out(NodeId node) const { return of(node).is_ordered_out; }
  // An operator has told it to hand over its data and leave.
  [[nodiscard]] bool drains(NodeId node) const { return of(node).drains; }
  [[nodiscard]] bool lost_data_since(NodeId node, MonotonicTime since) const {
    return of(node).lost_data >= since;
  }
  [[nodiscard]] bool had_twin_since(NodeId node, MonotonicTime since) const {
    return of(node).twins != 0 || of(node).twin_ended >= since;
  }
  [[nodiscard]] bool has_faults() const { return has_faults_; }

 private:
  struct Harm {
    MonotonicTime until = kForever;
    bool is_permanent = false;  // otherwise it ends with this process
  };
  struct Node {
    TreeMap<std::string, Harm> harm{};  // by file
    std::optional<MonotonicTime> lost_data{};
    std::optional<MonotonicTime> twin_ended{};
    std::uint32_t twins = 0;
    bool has_failed_io = false;  // in this process
    bool is_ordered_out = false;
    bool drains = false;
    bool is_removed = false;  // this disk, by an order that does not drain it
    bool is_gone = false;
  };

  [[nodiscard]] const Node& of(NodeId node) const;
  void absorb_fault(const fact::FaultInjected& fault);
  static void absorb_harm(MonotonicTime at, Node& node, const fact::DiskHarmed& harmed);
  NodeId absorb_halt(NodeId id, HaltCode code);

  TreeMap<NodeId, Node> nodes_;
  bool has_faults_ = false;
  bool is_reconfigured_ = false;
  bool has_forced_cluster_ = false;
  Node untouched_;
};

}  // namespace rejoin::sim
