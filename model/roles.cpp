#include "model/roles.hpp"

#include "model/algo.hpp"
#include "model/system.hpp"

namespace rejoin {

const Role* role_of(const ClusterOptions& cluster, NodeId node) {
  std::uint32_t last = 0;
  for (const Role& role : cluster.roles) {
    last += role.nodes;
    if (node.value <= last) return &role;
  }
  return nullptr;
}

const SystemOptions& system_on(const ClusterOptions& cluster, NodeId node) {
  const Role* const role = role_of(cluster, node);
  return role == nullptr ? cluster.system : role->system;
}

std::vector<const SystemOptions*> systems_in(const ClusterOptions& cluster) {
  if (cluster.roles.empty()) return {&cluster.system};
  std::vector<const SystemOptions*> out;
  out.reserve(cluster.roles.size());
  for (const Role& role : cluster.roles) out.push_back(&role.system);
  return out;
}

const SystemOptions* system_with_driver(const ClusterOptions& cluster) {
  return cluster.system.deployment.driver.empty() ? nullptr : &cluster.system;
}

const RequestSpec& request_for(const SystemOptions& system, OperationKind kind) {
  static const RequestSpec kNone{.before = {}};
  return kind == OperationKind::read     ? system.requests.read
         : kind == OperationKind::write  ? system.requests.write
         : kind == OperationKind::remove ? system.requests.remove
                                         : kNone;
}

bool driver_gets(const SystemOptions& system, OperationKind kind, bool is_direct) {
  if (system.deployment.driver.empty()) return false;
  if (kind == OperationKind::transaction) return system.requests.functions.empty();
  return request_for(system, kind).empty() && (!is_direct || system.requests.direct_read.empty());
}

std::vector<RequestSpec*> requests_of(SystemOptions& system) {
  Requests& own = system.requests;
  std::vector<RequestSpec*> out = {&own.ready,
                                   &own.read,
                                   &own.direct_read,
                                   &own.write,
                                   &own.remove,
                                   &system.deployment.leader.request,
                                   &system.sharding.owners,
                                   &system.sharding.repaired.request,
                                   &system.sharding.leave};
  for (auto& [name, each] : own.functions) out.push_back(&each);
  for (std::size_t i = 0; i < out.size(); ++i) {
    for (RequestSpec& each : out[i]->before) out.push_back(&each);
  }
  return out;
}

std::vector<const RequestSpec*> requests_of(const SystemOptions& system) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): the result is const again.
  const std::vector<RequestSpec*> all = requests_of(const_cast<SystemOptions&>(system));
  return {all.begin(), all.end()};
}

std::vector<NodeId> nodes_in_role(const ClusterOptions& cluster, std::string_view role) {
  std::vector<NodeId> out;
  for (NodeId node(1); node.value <= cluster.nodes; node = node.next()) {
    const Role* const its = role_of(cluster, node);
    if (its != nullptr && its->name == role) out.push_back(node);
  }
  return out;
}

std::vector<NodeId> nodes_that(const ClusterOptions& cluster, bool Role::*flag) {
  std::vector<NodeId> out;
  for (NodeId node(1); node.value <= cluster.nodes; node = node.next()) {
    const Role* const role = role_of(cluster, node);
    if (role == nullptr || role->*flag) out.push_back(node);
  }
  return out;
}

std::vector<NodeId> lasting_nodes(const ClusterOptions& cluster) {
  std::vector<NodeId> out;
  for (NodeId node(1); node.value <= cluster.nodes; node = node.next()) {
    if (!system_on(cluster, node).deployment.is_one_shot) out.push_back(node);
  }
  return out;
}

bool is_initial_member(const ClusterOptions& cluster, NodeId node) {
  const Role* const role = role_of(cluster, node);
  if (role == nullptr) return cluster.founders == 0 || node.value <= cluster.founders;
  return algo::count(role->system.roles.at(role->name), node) != 0;
}

std::string main_program(const SystemOptions& system) {
  std::string out = system.params.get<std::string>("command");
  if (out == "none") out = system.deployment.container.image;
  for (const auto& [node, variant] : system.deployment.per_node) {
    if (out.empty()) out = variant.command.empty() ? variant.container.image : variant.command;
  }
  return out;
}

bool has_leader_probe(const ClusterOptions& cluster) {
  return algo::any_of(systems_in(cluster), [](const SystemOptions* system) {
    return !system->deployment.leader.empty();
  });
}

bool has_followers(const ClusterOptions& cluster, const Role& role) {
  const auto elects = [](const Role& each) {
    return each.holds_data && !each.system.deployment.leader.empty();
  };
  return algo::any_of(cluster.roles, elects) ? elects(role) : role.holds_data;
}

bool has_setup_phase(const ClusterOptions& cluster) {
  return cluster.system.name == kProgramSystem &&
         (!cluster.roles.empty() || !cluster.setup.empty() ||
          cluster.system.deployment != Deployment{});
}

bool hides_spares(const ClusterOptions& cluster) {
  return cluster.hides_spares || cluster.copies != 0;
}

bool claims_repairs(const ClusterOptions& cluster) {
  return algo::any_of(systems_in(cluster), [](const SystemOptions* system) {
    return !system->sharding.repaired.empty();
  });
}

bool lists_owners(const ClusterOptions& cluster) {
  return algo::any_of(systems_in(cluster),
                      [](const SystemOptions* system) { return !system->sharding.owners.empty(); });
}

bool awaits_replicas(const Step& step) {
  const auto* const wait = std::get_if<action::Wait>(&step.action);
  return wait != nullptr && wait->for_replicas;
}

bool has_rounds(const Schedule& schedule) {
  return algo::any_of(schedule.timeline, awaits_replicas);
}

bool runs_commands(const Schedule& schedule, ClientId client) {
  if (schedule.cluster.system.name != kProgramSystem) return false;
  const auto selects = [client](const Selector& host) {
    using Kind = Selector::Kind;
    return host.kind == Kind::clients || host.kind == Kind::all ||
           (host.kind == Kind::client && host.client == client);
  };
  const auto runs_there = [&selects](const action::Inject& step) {
    return step.params.has("command") && step.params.has("on") &&
           algo::any_of(step.params.get<Selectors>("on"), selects);
  };
  for (const Step& step : schedule.timeline) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject != nullptr && runs_there(*inject)) return true;
  }
  return algo::any_of(schedule.cluster.setup, runs_there);
}

bool has_client_machines(const Schedule& schedule) {
  for (ClientId client(1); client.value <= schedule.cluster.clients; client = client.next()) {
    if (runs_commands(schedule, client)) return true;
  }
  return system_with_driver(schedule.cluster) != nullptr;
}

}  // namespace rejoin
