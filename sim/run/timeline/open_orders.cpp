#include "sim/run/timeline/open_orders.hpp"

#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/operator.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/kernel/network/network.hpp"

namespace rejoin::sim {

namespace open_orders {
namespace {

bool is_cut(NodeId a, NodeId b, const Scene& scene) {
  Kernel& kernel = scene.kernel;
  return a != b && (kernel.network().is_cut(kernel.address_of(a), kernel.address_of(b)) ||
                    kernel.network().is_cut(kernel.address_of(b), kernel.address_of(a)));
}

// `down`, `cut off from the leader` or `not a member`. Empty if the node takes part in the cluster.
std::string absence_of(NodeId id, const Scene& scene) {
  const ShadowNode& node = scene.world.node(id);
  const NodeId leader = scene.world.leader();
  if (!node.up) return "down";
  if (!leader.is_none() && is_cut(leader, id, scene)) return "cut off from the leader";
  return node.member ? "" : "not a member";
}

// `node-2, which is down` for each of the nodes that is absent.
template <class Predicate>
std::string absent_nodes(const Scene& scene, Predicate is_needed) {
  std::vector<std::string> out;
  for (const auto& [id, node] : scene.world.nodes()) {
    const std::string absence = is_needed(node) ? absence_of(id, scene) : "";
    if (!absence.empty()) out.push_back(to_name(id) + ", which is " + absence);
  }
  return join(out, ", and for ");
}

std::string obstacle_to_drain(NodeId leaving, const Scene& scene) {
  const World& world = scene.world;
  const PartitionMap& map = world.map();
  const auto stays = [&](const ShadowNode& node) {
    return node.member && !world.ledger().drains(node.node);
  };
  const auto staying = static_cast<std::size_t>(
      algo::count_if(world.nodes(), [&](const auto& each) { return stays(each.second); }));
  const std::uint32_t replication = scene.schedule.node.partitioning.replication;
  if (2 * staying <= replication) {
    return "only " + count_text(staying, "member") + " would be left for " +
           count_text(replication, "replica");
  }
  // Any member that stays may be the one to take over a partition, or to confirm its copy.
  const std::string absent = absent_nodes(scene, [&](const ShadowNode& node) {
    if (node.member) return true;
    for (PartitionId p(0); p.value < map.partition_count(); p = p.next()) {
      if (map.takes_writes(leaving, p) && map.owns(node.node, p)) return true;
    }
    return false;
  });
  if (!absent.empty())
    return (map.names(leaving) ? "a move waits for " : "the handover waits for ") + absent;
  for (const auto& [id, node] : world.nodes()) {
    if (node.up && node.member && !node.repairing.empty())
      return to_name(id) + " is still copying " + to_name(*node.repairing.begin());
  }
  if (map.moves.empty()) return {};
  return to_name(map.moves.front().partition) + " is still moving to " +
         to_name(map.moves.front().to);
}

bool leads_its_partitions(NodeId node, const World& world) {
  for (PartitionId p(0); p.value < world.map().partition_count(); p = p.next()) {
    if (world.map().owns(node, p) && (world.primary_of(p) != node || !world.is_led(p)))
      return false;
  }
  return true;
}

}  // namespace
}  // namespace open_orders

std::string why_no_leader(const Scene& scene) {
  const World& world = scene.world;
  const NodeId leader = world.leader();
  const auto is_up = [&world](NodeId node) { return world.node(node).up; };
  if (std::string lost = world.voters().lost_majority(); !lost.empty()) return lost;
  if (!world.voters().has_majority(is_up)) {
    std::vector<NodeId> down;
    for (const auto& [id, node] : world.nodes()) {
      if (node.member && !node.up) down.push_back(id);
    }
    if (down.empty()) return "the cluster has no majority";
    return "the cluster has no majority while " + list_text(down) +
           (down.size() == 1 ? " is down" : " are down");
  }
  if (leader.is_none()) return "the cluster has no leader";
  const auto is_reached = [&](NodeId node) {
    return is_up(node) && !open_orders::is_cut(leader, node, scene);
  };
  if (world.voters().has_majority(is_reached)) return {};
  return "the leader " + to_name(leader) + " is cut off from a majority";
}

std::optional<std::string> obstacle_to_order(const FaultTraits& order, NodeId node,
                                             const Scene& scene) {
  const World& world = scene.world;
  if (order.promotes && open_orders::leads_its_partitions(node, world)) return std::nullopt;
  if (std::string why = why_no_leader(scene); !why.empty()) return why;
  if (!order.promotes && !order.drains) return std::string();
  if (const std::string absence = open_orders::absence_of(node, scene); !absence.empty())
    return to_name(node) + " is " + absence;
  return order.drains ? open_orders::obstacle_to_drain(node, scene) : std::string();
}

std::string how_order_lapses(const FaultTraits& order, NodeId node, MonotonicTime given,
                             const World& world) {
  if (!order.promotes) return "the operator repeats the order only until the step's `timeout`";
  if (world.node(node).started > given) return to_name(node) + " has restarted and forgotten it";
  return to_name(node) + " asks the controller for only " + to_text(kPromotionTimeout);
}

std::string name_of_order(const FaultTraits& order, NodeId node) {
  return (order.promotes ? "the promotion of "
          : order.drains ? "the drain of "
                         : "the removal of ") +
         to_name(node);
}

}  // namespace rejoin::sim
