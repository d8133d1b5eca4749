// Who leads a partition and who is in sync, and the controller's rules for changing that. Pure.
//
// The rules follow Kafka's controller (PartitionChangeBuilder, and KIP-966 for eligible replicas).
//
// Invariants, unless acks is `primary`, an election is unclean or an operator promotes a replica:
// 1. With acks `in-sync`, each replica that is in sync or eligible has every committed entry.
// 2. With acks `majority`, `in_sync` is the set of voters, and a majority of it has them.
// 3. A process leads in an epoch only if the state names its boot, so a restart needs a new epoch.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/replication/primary/log.hpp"

namespace rejoin::replication::primary {

// One process of a node, as it has registered.
struct Holder {
  NodeId node{};
  std::uint64_t boot = 0;  // counts the node's registrations, as Kafka's broker epoch does
  std::uint64_t disk = 0;  // Store::life
  friend bool operator==(const Holder&, const Holder&) = default;
  REJOIN_FIELDS(node, boot, disk)
};
using Holders = std::vector<Holder>;

// Null if the node is not among them.
[[nodiscard]] const Holder* find_holder(const Holders& holders, NodeId node);

struct Leadership {
  Epoch epoch{};     // none: the partition has never had a primary
  Holder primary{};  // without a node during an election
  NodeId last{};     // the latest primary
  Holders in_sync{};
  Holders eligible{};  // left the in-sync set when it was too small for the watermark to move
  friend bool operator==(const Leadership&, const Leadership&) = default;
  REJOIN_FIELDS(epoch, primary, last, in_sync, eligible)
};

struct Versioned {
  std::uint64_t version = 0;
  Leadership state{};
};

// A request of the primary, or of a replica that an operator promotes.
struct Change {
  PartitionId partition{};
  std::uint64_t version = 0;  // of the register that it has seen
  Holders in_sync{};
  NodeId successor{};  // it has stopped, and this replica has its whole log
  REJOIN_FIELDS(partition, version, in_sync, successor)

  // A promotion names only the successor, which may lack entries. The primary has not stopped.
  [[nodiscard]] bool is_promotion() const { return in_sync.empty() && !successor.is_none(); }
};

// The end of a replica's log, from which it no longer moves in the epoch of an election.
struct Ballot {
  Holder holder{};
  Epoch epoch{};
  EpochOffset end{};
};

// What the controller knows about one partition.
struct Situation {
  const Settings& settings;
  const std::vector<NodeId>& owners;          // in order of preference
  const TreeMap<NodeId, Holder>& registered;  // the latest process of each node
  const TreeSet<NodeId>& live;                // registered members that are not down
  const TreeMap<NodeId, Ballot>& ballots;
  const Change* change = nullptr;  // of the current version
  bool is_patient = false;         // it still waits for the founders to register
  std::vector<NodeId> leaving{};   // members that are removed once their partitions have moved
};

[[nodiscard]] Leadership decide(const Leadership& before, const Situation& situation);

}  // namespace rejoin::replication::primary
