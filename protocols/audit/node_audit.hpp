// Watches a node from outside its components: the messages that it receives and sends, its timers,
// and the facts that it publishes. It exists only in an audited run, and never affects the run.
//
// replies.cpp compares what a replica answers with its store. hints.cpp follows each write that an
// owner has missed until that owner has it.
#pragma once

#include <array>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/audit/timers.hpp"
#include "protocols/membership/cluster_state.hpp"
#include "protocols/node/component.hpp"
#include "protocols/store/store.hpp"
#include "protocols/sync/coordination.hpp"
#include "protocols/sync/gate.hpp"

namespace rejoin {

class NodeAudit {
 public:
  // The references outlive the audit.
  struct Parts {
    NodeId self;
    NodeBus& bus;
    const ClusterStateMachine& cluster;
    const Store& store;
    const Gate& gate;
    const Coordination& coordination;
  };
  explicit NodeAudit(const Parts& parts) : node_(parts) {}

  // These take ids with the prefix of their channel.
  void on_armed(TimerId timer, MonotonicTime deadline);
  void on_disarmed(TimerId timer);
  void on_sent(Address to, MessageKind kind, ByteView frame);
  void on_halted() { has_halted_ = true; }
  void on_fact(const Fact& fact);
  // Also for a write whose hint exists already, which no fact reports.
  void on_hinted(NodeId owner, const Key& key);
  void on_hint_ended(std::uint64_t seq, bool is_delivered);

  // Before and after a component handles the message.
  void on_receiving(Address from, const Frame& frame);
  void on_received(const Frame& frame);
  // When an event and all its local events have been handled.
  void check(const Component& component);

 private:
  class Replies;

  // A hint that this process has stored. A change of the members or the map ends its audit.
  struct Delivery {
    NodeId owner;
    std::uint64_t life = 0;  // of its file, once it has been sent
    bool is_acknowledged = false;
  };

  [[nodiscard]] bool owns(NodeId node, const Key& key) const;
  void note_sent_write(Address to, const Frame& frame);
  void note_confirmation(const Frame& frame);
  void check_missed_writes(const ArmedTimers& timers);
  [[nodiscard]] NodeId member_at(Address address) const;
  [[nodiscard]] const PartitionMap& map() const { return *node_.cluster.state().map; }

  Parts node_;
  std::array<ArmedTimers, 16> timers_;  // by Channel
  bool has_halted_ = false;

  Address asker_;               // of the message that is being handled
  std::vector<Bytes> answers_;  // the frames that it has been sent since

  // The keys of the writes for which an owner has neither answered nor been given a hint.
  TreeMap<std::pair<RequestId, NodeId>, Key> unconfirmed_;
  TreeSet<std::pair<NodeId, Key>> hinted_;  // in this step, which may send the write afterwards
  TreeMap<std::uint64_t, Delivery> deliveries_;  // by the sequence of the hint
};

}  // namespace rejoin
