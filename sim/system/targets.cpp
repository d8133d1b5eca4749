#include "sim/system/targets.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/listing.hpp"
#include "model/random.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {
namespace {

std::vector<NodeId> all_nodes(const Moment& moment) {
  return lasting_nodes(moment.schedule.cluster);
}

// Without those that have yet to `join`.
std::vector<NodeId> started(std::vector<NodeId> nodes, const Moment& moment) {
  algo::erase_if(
      nodes, [&](NodeId node) { return moment.kernel.is_spare(moment.kernel.address_of(node)); });
  return nodes;
}

std::vector<NodeId> members(const Moment& moment, bool and_leader) {
  std::vector<NodeId> out;
  const NodeId leader = moment.world.leader();
  if (!moment.world.system().reports_members) {
    out = started(nodes_that(moment.schedule.cluster, &Role::holds_data), moment);
  }
  for (const fact::MemberInfo& member : moment.world.members()) out.push_back(member.node);
  if (and_leader) return out;
  algo::erase_if(out, [&](NodeId node) {
    const Role* const role = role_of(moment.schedule.cluster, node);
    return node == leader || (role != nullptr && !has_followers(moment.schedule.cluster, *role));
  });
  return out;
}

std::vector<NodeId> owners(const World& world, const Key& key) {
  const PartitionId partition = world.partition_of_key(key);
  const PartitionMap& map = world.map();
  if (partition.value >= map.partition_count()) return {};
  return map.owners_of(partition);
}

// `count` of the candidates, those with the lowest draws. Two selectors of one `name` draw alike.
std::vector<NodeId> draw_from(const std::vector<NodeId>& candidates, std::size_t count,
                              std::string_view name, const Moment& moment) {
  std::vector<std::pair<std::uint64_t, NodeId>> ranked;
  for (const NodeId node : candidates) {
    ranked.emplace_back(draw({.seed = moment.schedule.seed,
                              .domain = Domain::fault,
                              .who = hash64(moment.label),
                              .what = hash64(name),
                              .attempt = node.value}),
                        node);
  }
  algo::stable_sort(ranked);
  ranked.resize(std::min(count, ranked.size()));
  std::vector<NodeId> out;
  for (const auto& [rank, node] : ranked) out.push_back(node);
  return out;
}

// Whose twins that are up a fault of machines strikes, too: those of whole groups.
bool holds_twins(Selector::Kind kind) {
  return kind == Selector::Kind::zone || kind == Selector::Kind::nodes ||
         kind == Selector::Kind::all || kind == Selector::Kind::others;
}

// The second machines of these nodes that a selector means without naming them.
std::vector<Address> twins_of(const std::vector<NodeId>& nodes, Selector::Kind kind,
                              const Moment& moment, const std::vector<Address>& named_apart) {
  std::vector<Address> out;
  if (!moment.of_network && !holds_twins(kind)) return out;
  for (const NodeId node : nodes) {
    for (const Address twin : moment.kernel.twins_of(node)) {
      // One that is down may be started while a fault of the network lasts.
      if (!moment.of_network && !moment.kernel.is_up(twin)) continue;
      if (algo::count(named_apart, twin) == 0) out.push_back(twin);
    }
  }
  return out;
}

std::vector<NodeId> without(std::vector<NodeId> nodes, const std::vector<NodeId>& out) {
  algo::erase_if(nodes, [&](NodeId node) { return algo::find(out, node) != out.end(); });
  return nodes;
}

std::vector<NodeId> find_nodes(const Selector& selector, const Moment& moment) {
  const std::string name = to_text(selector);
  std::vector<NodeId> nodes = all_nodes(moment);
  const std::size_t majority = nodes.size() / 2 + 1;
  switch (selector.kind) {
    case Selector::Kind::node:
      return {selector.node};
    case Selector::Kind::leader:
      return without({moment.world.leader()}, {NodeId()});
    case Selector::Kind::follower:
    case Selector::Kind::member:
      return draw_from(members(moment, selector.kind == Selector::Kind::member), 1, name, moment);
    case Selector::Kind::followers:
    case Selector::Kind::members:
      return members(moment, selector.kind == Selector::Kind::members);
    case Selector::Kind::majority:
      return draw_from(nodes, majority, "majority", moment);
    case Selector::Kind::minority:
      // By the draws of the majority: in one step they are each other's complement.
      return without(nodes, draw_from(nodes, majority, "majority", moment));
    case Selector::Kind::random:
      return draw_from(nodes, selector.count, "random", moment);
    case Selector::Kind::owner:
    case Selector::Kind::owners:
      nodes = moment.owners != nullptr && moment.owners->contains(selector.argument)
                  ? moment.owners->at(selector.argument)
                  : owners(moment.world, selector.argument);
      if (selector.kind == Selector::Kind::owner && !nodes.empty()) nodes.resize(1);
      return nodes;
    case Selector::Kind::follower_of:
      if (moment.world.primary_of(selector.argument).is_none()) return {};
      nodes = without(owners(moment.world, selector.argument),
                      {moment.world.primary_of(selector.argument)});
      return draw_from(nodes, 1, name, moment);
    case Selector::Kind::primary:
      return without({moment.world.primary_of(selector.argument)}, {NodeId()});
    case Selector::Kind::zone:
      return nodes_in_site(moment.schedule, selector.argument);
    case Selector::Kind::role:
      nodes = nodes_in_role(moment.schedule.cluster, selector.argument);
      return moment.of_joined ? started(nodes, moment) : nodes;
    case Selector::Kind::random_in_role:
      return draw_from(started(nodes_in_role(moment.schedule.cluster, selector.argument), moment),
                       1, name, moment);
    case Selector::Kind::nodes:
    case Selector::Kind::all:
      return nodes;
    case Selector::Kind::client:
    case Selector::Kind::clients:
    case Selector::Kind::twin:
    case Selector::Kind::others:  // needs the other sets
      break;
  }
  return {};
}

// The selector with who was found, where that says more than it says itself.
Selector told(Selector selector, std::vector<NodeId> nodes) {
  switch (selector.kind) {
    case Selector::Kind::node:
    case Selector::Kind::client:
    case Selector::Kind::nodes:
    case Selector::Kind::clients:
    case Selector::Kind::all:
    case Selector::Kind::twin:
      return selector;
    default:
      break;
  }
  algo::stable_sort(nodes);
  const std::string names =
      nodes.empty() ? "nobody" : join(nodes, ", ", [](NodeId node) { return to_name(node); });
  if (!selector.argument.empty()) selector.argument += ' ';
  selector.argument += '(' + names + ')';
  return selector;
}

// What the sets of one parameter name that decides whom `others` and names of nodes mean.
struct Among {
  std::vector<NodeId> others;        // the nodes that no set names
  std::vector<Address> named_apart;  // twins, by twin(NODE)
};

// Returns the hosts that are meant, sorted, and appends their description to `said`.
std::vector<Address> resolve_set(const Selectors& selectors, const Among& among,
                                 const Moment& moment, Selectors& said) {
  const Kernel& kernel = moment.kernel;
  TreeSet<Address> out;
  for (const Selector& selector : selectors) {
    const Selector::Kind kind = selector.kind;
    const auto nodes = kind == Selector::Kind::others ? among.others : find_nodes(selector, moment);
    said.push_back(told(selector, nodes));
    for (const NodeId node : nodes) out.insert(kernel.address_of(node));
    const auto twins = kind == Selector::Kind::twin
                           ? kernel.twins_of(selector.node)
                           : twins_of(nodes, kind, moment, among.named_apart);
    out.insert(twins.begin(), twins.end());
    if (kind == Selector::Kind::client) out.insert(kernel.address_of(selector.client));
    if (kind != Selector::Kind::clients && kind != Selector::Kind::all) continue;
    for (std::uint32_t c = 1; c <= moment.schedule.cluster.clients; ++c) {
      out.insert(kernel.address_of(ClientId(c)));
    }
  }
  out.erase(Address());
  return {out.begin(), out.end()};
}

Among among(const std::vector<Selectors>& sets, const Moment& moment) {
  Among out{.others = all_nodes(moment), .named_apart = {}};
  for (const Selectors& set : sets) {
    for (const Selector& selector : set) {
      out.others = without(std::move(out.others), find_nodes(selector, moment));
      if (selector.kind != Selector::Kind::twin) continue;
      for (const Address twin : moment.kernel.twins_of(selector.node))
        out.named_apart.push_back(twin);
    }
  }
  return out;
}

}  // namespace

std::vector<NodeId> nodes_in_site(const Schedule& schedule, const std::string& site) {
  const std::vector<TopologyOptions::Site>& sites = schedule.topology.sites;
  TreeSet<std::string> inside = {site};
  for (bool grown = true; grown;) {
    grown = false;
    for (const TopologyOptions::Site& each : sites) {
      if (inside.contains(each.within)) grown = inside.insert(each.name).second || grown;
    }
  }
  std::vector<NodeId> out;
  for (const TopologyOptions::Site& each : sites) {
    if (!inside.contains(each.name)) continue;
    for (const Address host : each.hosts) {
      // A node of a schedule lives at the address of its number until it moves.
      if (host.value >= 1 && host.value <= schedule.cluster.nodes) out.emplace_back(host.value);
    }
  }
  return out;
}

std::vector<Address> resolve(const Selectors& selectors, const Moment& moment) {
  Selectors said;
  return resolve_set(selectors, among({selectors}, moment), moment, said);
}

std::vector<NodeId> resolve_nodes(const Selectors& selectors, const Moment& moment) {
  std::vector<NodeId> out;
  for (const Selector& selector : selectors) {
    for (const NodeId node : find_nodes(selector, moment)) out.push_back(node);
  }
  return out;
}

Targets find_targets(const FaultSpec& fault, const Params& params, const Moment& moment) {
  Targets out;
  out.said = params;
  Moment now = moment;
  now.of_network = fault.kind == FaultClass::network;
  now.of_joined =
      algo::count(fault.claims, "process", &Claim::thing) != 0 && !fault.traits.adds_member;
  for (const ParamSpec& spec : fault.params) {
    const std::string name(spec.name);
    if (spec.type == ParamType::hosts) {
      const auto& selectors = params.get<Selectors>(name);
      Selectors said;
      out.hosts[name] = resolve_set(selectors, among({selectors}, now), now, said);
      out.said.set(name, std::move(said));
    } else if (spec.type == ParamType::host_sets) {
      const auto& sets = params.get<std::vector<Selectors>>(name);
      const Among named = among(sets, now);
      std::vector<Selectors> said(sets.size());
      auto& hosts = out.sets[name];
      hosts.resize(sets.size());
      for (std::size_t s = 0; s < sets.size(); ++s) {
        hosts[s] = resolve_set(sets[s], named, now, said[s]);
      }
      out.said.set(name, std::move(said));
    }
  }
  return out;
}

bool withhold_unless_tolerated(Targets& targets, const Moment& moment) {
  const auto is_needed = [&](NodeId node) {
    const Address host = moment.kernel.address_of(node);
    const auto has_it = [host](const auto& each) { return algo::count(each.second, host) != 0; };
    return algo::any_of(targets.hosts, has_it) && !moment.world.voters().can_spare(node);
  };
  if (algo::none_of(all_nodes(moment), is_needed)) return false;
  for (auto& [name, hosts] : targets.hosts) hosts.clear();
  return true;
}

void spare_from_nemesis(const FaultSpec& fault, const Moment& moment, Targets& targets) {
  const auto is_spared = [&](Address host) {
    if (is_client(host))
      return fault.traits.command.empty() &&
             runs_commands(moment.schedule, ClientId(host.value - kFirstClientAddress));
    return fault.traits.starts && hides_spares(moment.schedule.cluster) &&
           moment.kernel.is_spare(host);
  };
  for (auto& [name, hosts] : targets.hosts) algo::erase_if(hosts, is_spared);
  for (auto& [name, sets] : targets.sets) {
    for (std::vector<Address>& set : sets) algo::erase_if(set, is_spared);
  }
}

Selectors selectors_in(const Params& params, bool with_sets) {
  Selectors out;
  const auto add = [&out](const Selectors& set) { out.insert(out.end(), set.begin(), set.end()); };
  for (const auto& [name, value] : params.all()) {
    if (const auto* const set = std::get_if<Selectors>(&value)) add(*set);
    const auto* const sets = std::get_if<std::vector<Selectors>>(&value);
    if (sets != nullptr && with_sets) std::ranges::for_each(*sets, add);
  }
  return out;
}

std::vector<Key> keys_of_owners(const Selectors& selectors) {
  std::vector<Key> out;
  for (const Selector& each : selectors) {
    if (each.kind == Selector::Kind::owner || each.kind == Selector::Kind::owners)
      out.push_back(each.argument);
  }
  return out;
}

void name_impaired(const Targets& targets, const Moment& moment, fact::FaultInjected& out) {
  const auto has = [&targets](std::string_view param) { return targets.hosts.contains(param); };
  const auto nodes_among = [&](const std::vector<Address>& hosts) {
    std::vector<NodeId> nodes = all_nodes(moment);
    algo::erase_if(nodes, [&](NodeId node) {
      return !std::ranges::binary_search(hosts, moment.kernel.address_of(node));
    });
    return nodes;
  };
  const auto nodes_at = [&](std::string_view param) {
    return nodes_among(targets.hosts.find(param)->second);
  };
  const auto single_out = [&](const std::vector<Address>& hosts) {
    const std::vector<NodeId> nodes = nodes_among(hosts);
    if (nodes.size() == all_nodes(moment).size()) return;
    out.singled_out.insert(out.singled_out.end(), nodes.begin(), nodes.end());
  };
  for (const auto& [param, hosts] : targets.hosts) single_out(hosts);
  for (const auto& [param, sets] : targets.sets) std::ranges::for_each(sets, single_out);
  const bool is_link = has("from") && has("to");
  if (is_link || (has("one") && has("other"))) {
    out.nodes = nodes_at(is_link ? "from" : "one");
    out.peers = nodes_at(is_link ? "to" : "other");
  } else {
    out.nodes = has("target") ? nodes_at("target") : all_nodes(moment);
  }
  // A fault that finds nothing to act on is never ended, so it must name nobody.
  const auto needs_process = [](const Claim& claim) {
    return claim.hold == Hold::kills || claim.hold == Hold::stills;
  };
  if (algo::any_of(Faults::find(out.fault)->claims, needs_process)) {
    algo::erase_if(out.nodes, [&](NodeId node) { return !moment.world.node(node).up; });
  }
  for (const auto& [param, sets] : targets.sets) {
    if (algo::count_if(sets, [](const auto& set) { return !set.empty(); }) < 2) {
      out.nodes.clear();
    }
  }
}

const Step* first_step_at_leader(const Schedule& schedule) {
  const auto has_leader = [](const Selectors& set) {
    return algo::count(set, Selector::Kind::leader, &Selector::kind) != 0;
  };
  for (const Step& step : schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    if (operate != nullptr && is_via_role(operate->via)) return &step;
    if (workload != nullptr && is_via_role(workload->via)) return &step;
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject != nullptr && has_leader(selectors_in(inject->params, true))) return &step;
  }
  return nullptr;
}

NodeId node_in_role(NodeId role, const Key& key, const World& world,
                    const ClusterOptions& cluster) {
  if (role == kViaLeader) return world.leader();
  std::vector<NodeId> replicas = owners(world, key);
  NodeId primary = world.primary_of(key);
  if (primary.is_none())
    primary =
        !world.system().reports_partitions || replicas.empty() ? world.leader() : replicas.front();
  if (role == kViaPrimary) return primary;
  if (replicas.empty()) replicas = nodes_that(cluster, &Role::holds_data);
  std::erase(replicas, primary);
  const auto up = algo::find_if(replicas, [&](NodeId node) { return world.node(node).up; });
  if (up != replicas.end()) return *up;
  return replicas.empty() ? NodeId() : replicas.front();
}

}  // namespace rejoin::sim
