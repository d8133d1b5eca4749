// Sorts each byte of repair traffic into a Ledger when it is sent. Whether a record is needed
// follows from the simulator's own view of the receiver's store, and not from what a mechanism
// reports.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "model/records/ledger.hpp"
#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class RepairLedger {
 public:
  explicit RepairLedger(const RunView& run) : run_(run) {}

  // `bytes` is the size of the message at full scale.
  void on_sent(Address from, Address to, ByteView message, const Tag& tag, std::uint64_t bytes);
  // Returns what checkers are told of the message, and its sender. It changes no sum.
  [[nodiscard]] std::pair<NodeId, std::vector<fact::RepairSent>> facts_of(
      Address from, Address to, ByteView message, std::uint64_t bytes) const;
  // After a restart, the node may need a record again that it has been sent before.
  void on_started(NodeId node) { senders_.erase(node); }
  [[nodiscard]] const Ledger& sums() const { return sums_; }
  [[nodiscard]] NodeId node_at(Address address) const;

 private:
  [[nodiscard]] bool lacks(NodeId node, const Key& key, RequestId write) const;
  // The message's records, at the size of the sample.
  [[nodiscard]] Ledger data_in(const Frame& frame, Address from, NodeId to);
  // Counts keys, not bytes.
  [[nodiscard]] Ledger keys_of(PartitionId partition, NodeId node) const;

  const RunView& run_;
  Ledger sums_;
  TreeMap<NodeId, TreeMap<RequestId, Address>> senders_;  // of the writes that each node needed
  TreeMap<std::pair<NodeId, PartitionId>, Ledger> snapshots_;  // keys_of, when each began
};

}  // namespace rejoin::sim
