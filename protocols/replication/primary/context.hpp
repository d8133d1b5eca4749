// What the parts of `replicate: primary` on one node share.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/replication/catch_up.hpp"
#include "protocols/replication/primary/messages.hpp"

namespace rejoin::replication::primary {

// Keys of ClusterState::registers. That of a partition is its number.
inline constexpr std::uint64_t kNodeRegisters = std::uint64_t{1} << 32U;

struct Context {
  SubEnv env;
  NodeBus& bus;
  NodeId self;
  Settings settings;

  const ClusterStateMachine& cluster;
  raft::Consensus& consensus;
  Store& store;
  CatchUp catch_up;

  // The registers as this node has applied them.
  std::vector<Versioned> leaderships;
  std::map<NodeId, Holder> registered{};
  Holder me{};  // without a node until this process has registered

  // Sent at the end of the event, by receiver and purpose.
  std::map<std::pair<NodeId, Purpose>, std::vector<Position>> positions{};
  std::map<std::pair<NodeId, Purpose>, std::vector<Batch>> batches{};
  ControllerRequest for_controller{};
  std::uint64_t serial = 1;  // of the next LogFetch

  [[nodiscard]] const PartitionMap& map() const { return *cluster.state().map; }
  // It owns the partition, or a move involves it.
  [[nodiscard]] bool is_assigned(NodeId node, PartitionId partition) const {
    return partition.value < map().partition_count() && map().takes_writes(node, partition);
  }
};

}  // namespace rejoin::replication::primary
