// What the parts of `replicate: primary` on one node share.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "protocols/node/replica_roles.hpp"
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
  TreeMap<NodeId, Holder> registered{};
  Holder me{};                    // without a node until this process has registered
  std::vector<NodeId> drained{};  // see Input

  // The new primaries in this controller's proposal, until it has been applied.
  TreeSet<NodeId> nominees{};

  // Sent at the end of the event, by receiver and purpose.
  TreeMap<std::pair<NodeId, Purpose>, std::vector<Position>> positions{};
  TreeMap<std::pair<NodeId, Purpose>, std::vector<Batch>> batches{};
  ControllerRequest for_controller{};
  std::uint64_t serial = 1;  // of the next LogFetch

  [[nodiscard]] const PartitionMap& map() const { return *cluster.state().map; }
  // It owns the partition, or a move involves it.
  [[nodiscard]] bool is_assigned(NodeId node, PartitionId partition) const {
    return partition.value < map().partition_count() && map().takes_writes(node, partition);
  }
  // A primary must not exit with entries that only it has, nor a former owner while it still counts
  // in a majority.
  [[nodiscard]] bool is_needed(NodeId node) const {
    for (PartitionId p(0); p.value < leaderships.size(); p = p.next()) {
      const Leadership& state = leaderships[p.value].state;
      const bool votes =
          settings.acks == Acks::majority && find_holder(state.in_sync, node) != nullptr;
      if (is_assigned(node, p) ? state.last == node : votes) return true;
    }
    return nominees.contains(node);
  }
  // Positions leave in the order of their purposes. An older one of the same event must not follow
  // the new one, because the primary would take it for the latest and send entries again.
  void drop_overtaken_position(NodeId to, Purpose purpose, PartitionId partition) {
    for (auto at = positions.upper_bound({to, purpose});
         at != positions.end() && at->first.first == to;) {
      algo::erase_if(at->second,
                     [partition](const Position& each) { return each.partition == partition; });
      at = at->second.empty() ? positions.erase(at) : std::next(at);
    }
  }
  // The result refers to this context.
  [[nodiscard]] ReplicaRoles roles() const {
    const auto lacks_primary = [this](PartitionId partition,
                                      const std::function<bool(NodeId)>& can_vote) {
      const Leadership& state = leaderships[partition.value].state;
      // Without a majority of its voters, a primary cannot admit a new owner.
      return state.primary.node.is_none() ||
             (settings.acks == Acks::majority &&
              2 * std::ranges::count_if(state.in_sync, can_vote, &Holder::node) <=
                  std::ssize(state.in_sync));
    };
    return {.is_needed = [this](NodeId node) { return is_needed(node); },
            .lacks_primary = lacks_primary,
            .vote = settings.acks == Acks::majority};
  }
};

}  // namespace rejoin::replication::primary
