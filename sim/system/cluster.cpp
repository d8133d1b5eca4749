#include "sim/system/cluster.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "sim/faults/fault.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/system/running_system.hpp"

namespace rejoin::sim {

namespace {

HostSpec client_host(ClientId client, const ClientOptions& options,
                     const std::vector<NodeAddress>& nodes,
                     const std::function<Address(NodeId)>& resolve_name) {
  return {.address = client_address(client),
          .name = to_name(client),
          .node = {},
          .client = client,
          .make = [client, nodes, options, resolve_name](
                      Env& env, Observer& observer, const Installed&) -> std::unique_ptr<Process> {
            auto program = std::make_unique<Client>(env, observer, client, options, nodes);
            program->resolve_names_with(resolve_name);
            return program;
          },
          .diskless = true};
}

}  // namespace

std::uint32_t founder_count(const Schedule& schedule) {
  return schedule.cluster.founders == 0 ? schedule.cluster.nodes : schedule.cluster.founders;
}

std::vector<NodeAddress> nodes_of(const Schedule& schedule) {
  std::vector<NodeAddress> nodes;
  for (std::uint32_t n = 1; n <= schedule.cluster.nodes; ++n) {
    nodes.push_back({.node = NodeId(n), .address = node_address(NodeId(n))});
  }
  return nodes;
}

// None is remote unless the client's top-level site has nodes.
void mark_remote_nodes(const Schedule& schedule, ClientId client, std::vector<NodeAddress>& nodes) {
  if (schedule.topology.sites.empty()) return;
  const std::vector<std::string> own = sites_around(schedule, client_address(client));
  for (NodeAddress& each : nodes) {
    each.is_remote =
        own.empty() || algo::count(sites_around(schedule, each.address), own.back()) == 0;
  }
  if (!algo::all_of(nodes, &NodeAddress::is_remote)) return;
  for (NodeAddress& each : nodes) each.is_remote = false;
}

std::vector<NodeAddress> targets_of_clients(const Schedule& schedule) {
  std::vector<NodeAddress> out = nodes_of(schedule);
  for (NodeAddress& each : out) {
    const Role* const role = role_of(schedule.cluster, each.node);
    each.is_only_named = role != nullptr && !role->serves;
  }
  return out;
}

void start_cluster(const RunPorts& run, RunningSystem& system) {
  Kernel& kernel = run.kernel;
  const Schedule& schedule = run.view.schedule;
  system.add_nodes();
  for (NodeId node(1); node.value <= schedule.cluster.nodes; node = node.next()) {
    if (is_initial_member(schedule.cluster, node)) kernel.start(node_address(node));
  }
  const ClientOptions options = run.view.system->client_options();
  std::vector<NodeAddress> nodes = targets_of_clients(schedule);
  std::function<Address(NodeId)> resolve_name;
  if (any_fault(schedule, &FaultTraits::changes_address))
    resolve_name = [&kernel](NodeId node) { return kernel.address_of(node); };
  for (std::uint32_t c = 1; c <= schedule.cluster.clients; ++c) {
    mark_remote_nodes(schedule, ClientId(c), nodes);
    HostSpec host = client_host(ClientId(c), options, nodes, resolve_name);
    system.equip_client(host);
    kernel.add_host(std::move(host));
    kernel.start(client_address(ClientId(c)));
  }
}

NodeId starting_node(const Schedule& schedule, Kernel& kernel) {
  for (NodeId node(1); node.value <= schedule.cluster.nodes; node = node.next()) {
    const Address host = kernel.address_of(node);
    const Resident* const machine = kernel.is_up(host) ? kernel.resident(host) : nullptr;
    if (machine == nullptr ? kernel.has_pending_start() : machine->is_starting()) return node;
  }
  return {};
}

std::vector<std::string> sites_around(const Schedule& schedule, Address host) {
  using Site = TopologyOptions::Site;
  const std::vector<Site>& sites = schedule.topology.sites;
  auto site = algo::find_if(
      sites, [host](const Site& each) { return std::ranges::binary_search(each.hosts, host); });
  std::vector<std::string> out;
  while (site != sites.end() && out.size() < sites.size()) {
    out.push_back(site->name);
    site = algo::find(sites, site->within, &Site::name);
  }
  return out;
}

std::vector<double> relative_loads(const Schedule& schedule, const World& world) {
  std::vector<double> replicas(std::size_t{schedule.cluster.nodes} + 1);
  for (const std::vector<NodeId>& owners : world.map().owners) {
    for (const NodeId owner : owners) replicas[owner.value] += 1;
  }
  std::vector<double> loads;
  double all_replicas = 0;
  double all_capacity = 0;
  for (const fact::MemberInfo& member : world.members()) {
    const auto given = schedule.cluster.capacities.find(member.node);
    const double capacity = given == schedule.cluster.capacities.end() ? 1 : given->second;
    if (capacity == 0) continue;
    loads.push_back(replicas[member.node.value] / capacity);
    all_replicas += replicas[member.node.value];
    all_capacity += capacity;
  }
  if (all_replicas == 0) return {};
  for (double& load : loads) load *= all_capacity / all_replicas;
  return loads;
}

}  // namespace rejoin::sim
