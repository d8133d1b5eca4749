#include "sim/run/systems/layout.hpp"

#include <set>
#include <string>

#include "model/check.hpp"
#include "protocols/partitioning/placement.hpp"
#include "sim/run/systems/cluster.hpp"

namespace rejoin::sim {

FailureDomains failure_domains(const Schedule& schedule, TopologyOptions::Kind level) {
  using Site = TopologyOptions::Site;
  std::map<std::string, const Site*> by_name;
  for (const Site& site : schedule.topology.sites) by_name[site.name] = &site;
  FailureDomains out;
  std::set<std::string> names;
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
      names.insert(domain->name);
    }
  }
  out.count = names.size() + schedule.cluster.nodes - out.of_node.size();
  return out;
}

Layout layout_of(const Schedule& schedule) {
  Layout layout{.seed = schedule.seed};
  const std::vector<TopologyOptions::Site>& sites = schedule.topology.sites;
  if (sites.empty() && schedule.cluster.capacities.empty()) return layout;
  std::vector<Layout::Machine>& machines = layout.machines.edit();
  machines.resize(schedule.cluster.nodes);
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
