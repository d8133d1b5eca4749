#include "sim/builtin/settings/cluster_problems.hpp"

#include <algorithm>

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/partitioning/placement.hpp"
#include "sim/builtin/layout.hpp"
#include "sim/system/cluster.hpp"

namespace rejoin::sim {

namespace {

// For node-1 to node-N as the members.
std::string layout_problem(const Schedule& schedule, const Layout& layout, std::uint32_t nodes) {
  const PartitioningOptions& options = schedule.node.partitioning;
  PlacementInput input{.partitions = options.partitions,
                       .replication = options.replication,
                       .members = {},
                       .layout = layout};
  for (std::uint32_t n = 1; n <= nodes; ++n) {
    if (layout.of(NodeId(n)).capacity != 0) input.members.emplace_back(n);
  }
  if (input.members.size() < std::min(options.replication, nodes)) {
    return count_text(options.replication, "replica") +
           " need as many nodes with a capacity above 0, but there " +
           (input.members.size() == 1 ? "is " : "are ") + std::to_string(input.members.size());
  }
  const PlacementSpec& placement = *Placements::find(options.placement);
  if (placement.refuses == nullptr) return {};
  return placement.refuses(input, with_defaults(options.placement_params, placement.params));
}

// Raft 5.3: two logs that have the same term at an index are equal up to that index.
std::string log_mismatch(const TreeMap<NodeId, InitialLog>& logs) {
  // By index and term of an entry: who has it, and the term of the entry before it there.
  TreeMap<std::pair<std::size_t, Term>, std::pair<NodeId, Term>> seen;
  for (const auto& [node, log] : logs) {
    for (std::size_t i = 1; i < log.entries.size(); ++i) {
      const auto& [other, before] =
          seen.try_emplace({i, log.entries[i]}, node, log.entries[i - 1]).first->second;
      if (before == log.entries[i - 1]) continue;
      return "raft.initial: " + to_name(other) + " and " + to_name(node) + " both have term " +
             std::to_string(log.entries[i].value) + " at position " + std::to_string(i + 1) +
             " but differ before it, which Raft's log matching rules out";
    }
  }
  return {};
}

}  // namespace

std::vector<std::string> cluster_problems(const Schedule& schedule) {
  std::vector<std::string> out;
  const ClusterOptions& cluster = schedule.cluster;
  const std::uint32_t founders = std::min(founder_count(schedule), cluster.nodes);
  if (!cluster.capacities.empty() && cluster.capacities.rbegin()->first.value > cluster.nodes) {
    out.push_back("cluster.capacity names " + to_name(cluster.capacities.rbegin()->first) +
                  ", which is not in the cluster");
  }
  if (!cluster.initial_logs.empty() && cluster.initial_logs.rbegin()->first.value > founders) {
    out.push_back("raft.initial names " + to_name(cluster.initial_logs.rbegin()->first) +
                  ", which is not an initial member");
  }
  if (std::string why = log_mismatch(cluster.initial_logs); !why.empty())
    out.push_back(std::move(why));

  const Layout layout = layout_of(schedule);
  const std::string placement =
      "placement `" + schedule.node.partitioning.placement + "` has no solution";
  if (const std::string why = layout_problem(schedule, layout, cluster.nodes); !why.empty()) {
    out.push_back(placement + ": " + why);
  } else if (const std::string first =
                 founders == cluster.nodes ? "" : layout_problem(schedule, layout, founders);
             !first.empty()) {
    out.push_back(placement + " for the initial members: " + first);
  }

  const MembershipOptions& membership = schedule.node.membership;
  if (membership.found_after != kNoLimit && schedule.node.partitioning.founded_with_map) {
    const auto alone = make_map(Epoch(1), schedule.node.partitioning, {NodeId(1)}, nullptr, layout);
    if (!alone) {
      out.push_back("with membership.found-after node-1 may found a cluster alone, but " +
                    placement + " for it: " + alone.error());
    }
  }
  const DetectorSpec& detector = *Detectors::find(membership.detector);
  if (detector.refuses == nullptr) return out;
  const std::string why =
      detector.refuses(membership, with_defaults(membership.detector_params, detector.params));
  if (!why.empty()) out.push_back("detector `" + membership.detector + "`: " + why);
  return out;
}

}  // namespace rejoin::sim
