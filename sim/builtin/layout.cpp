#include "sim/builtin/layout.hpp"

#include <algorithm>
#include <string>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "protocols/partitioning/placement.hpp"
#include "sim/system/cluster.hpp"

namespace rejoin::sim {

FailureDomains failure_domains(const Schedule& schedule, TopologyOptions::Kind level) {
  using Site = TopologyOptions::Site;
  TreeMap<std::string, const Site*> by_name;
  for (const Site& site : schedule.topology.sites) by_name[site.name] = &site;
  FailureDomains out;
  for (const Site& site : schedule.topology.sites) {
    const Site* domain = &site;
    for (auto above = by_name.find(domain->within);
         above != by_name.end() && above->second->kind >= level &&
         above->second->kind < domain->kind;
         above = by_name.find(domain->within)) {
      domain = above->second;
    }
    for (const Address host : site.hosts) {
      if (host.value < 1 || host.value > schedule.cluster.nodes) continue;
      out.of_node[host.value] = domain;
    }
  }
  return out;
}

std::vector<NodeId> preferred_nodes(const Schedule& schedule) {
  const std::string& name = schedule.node.partitioning.prefer_primary;
  std::vector<NodeId> out;
  if (name == PartitioningOptions().prefer_primary) return out;
  const auto is_named = [&name](const std::string& each) { return same_name(each, name); };
  for (NodeId node(1); node.value <= schedule.cluster.nodes; node = node.next()) {
    if (is_named(to_name(node)) ||
        algo::any_of(sites_around(schedule, Address(node.value)), is_named))
      out.push_back(node);
  }
  return out;
}

bool keeps_majorities(const Schedule& schedule, const TreeSet<NodeId>& lost) {
  const PartitioningOptions& options = schedule.node.partitioning;
  const PlacementSpec* const placement = Placements::find(options.placement);
  if (!capabilities_of(schedule).reports_partitions || placement == nullptr) return false;
  // After an eviction, other placements may put several replicas into one zone.
  if (!placement->uses_zones && schedule.node.membership.remove_after != kNoLimit) return false;
  const auto keeps_majority = [&lost](const std::vector<NodeId>& nodes) {
    const auto down = algo::count_if(nodes, [&lost](NodeId node) { return lost.contains(node); });
    return 2 * down < std::ssize(nodes);
  };
  std::vector<NodeId> members;
  for (std::uint32_t n = 1; n <= founder_count(schedule); ++n) members.emplace_back(n);
  const auto map = make_map(Epoch(1), options, members, nullptr, layout_of(schedule));
  members.resize(std::min<std::size_t>(members.size(), schedule.node.raft.voters_max));
  return map && keeps_majority(members) && algo::all_of(map->owners, keeps_majority);
}

Layout layout_of(const Schedule& schedule) {
  Layout layout{.seed = schedule.seed};
  const std::vector<TopologyOptions::Site>& sites = schedule.topology.sites;
  const std::vector<NodeId> preferred = preferred_nodes(schedule);
  if (sites.empty() && schedule.cluster.capacities.empty() && preferred.empty()) return layout;
  std::vector<Layout::Machine>& machines = layout.machines.edit();
  machines.resize(schedule.cluster.nodes);
  for (const NodeId node : preferred) machines[node.value - 1].is_preferred = true;
  for (const auto& [node, capacity] : schedule.cluster.capacities) {
    if (node.value <= machines.size()) machines[node.value - 1].capacity = capacity;
  }
  for (std::size_t level = 0; !sites.empty() && level < Layout::Machine{}.domains.size(); ++level) {
    const FailureDomains domains =
        failure_domains(schedule, static_cast<TopologyOptions::Kind>(level));
    for (std::uint32_t n = 1; n <= machines.size(); ++n) {
      const auto site = domains.of_node.find(n);
      machines[n - 1].domains[level] =
          site == domains.of_node.end() ? static_cast<std::uint32_t>(sites.size()) + n
                                        : static_cast<std::uint32_t>(site->second - sites.data());
    }
  }
  return layout;
}

PartitionMap first_map(const Schedule& schedule) {
  std::vector<NodeId> founders;
  for (std::uint32_t n = 1; n <= founder_count(schedule); ++n) founders.emplace_back(n);
  auto map = make_map(Epoch(1), schedule.node.partitioning, founders, nullptr, layout_of(schedule));
  CHECK_THAT(map.has_value());
  return *std::move(map);
}

}  // namespace rejoin::sim
