// Who a fault's selectors mean (model/selector.hpp), at the moment when it strikes.
//
// Invariants:
// 1. An answer is a function of (seed, label of the step, selector) and of the cluster as it is:
//    its shadow (World), and the hosts of the kernel. It names nobody twice, in order of address.
// 2. A draw ranks each candidate by a key of its own: that one comes or goes leaves the order of
//    the others as it was.
// 3. Members and owners count whether they are alive or not. Who leads is alive.
// 4. A twin is where its node is. To faults of the network whoever means a node means its twins
//    with it, unless the parameter names them apart (`twin(node-3)`). To all others a node is
//    itself, and `zone`, `nodes`, `all` and `others` hold the twins that are up.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

struct Moment {
  const Schedule& schedule;
  const Kernel& kernel;
  const World& world;
  std::string_view label;   // of the step
  bool of_network = false;  // the fault is
  bool of_joined = false;   // a role is without the nodes that have yet to `join`
  const TreeMap<Key, std::vector<NodeId>>* owners = nullptr;  // as an external system lists them
};

// What FaultSite is given, and how to say it.
struct Targets {
  TreeMap<std::string, std::vector<Address>> hosts;
  TreeMap<std::string, std::vector<std::vector<Address>>> sets;
  // The parameters with who was found behind each selector that is no name, for FaultSpec::says:
  // `the leader (node-2)`.
  Params said;
};
[[nodiscard]] Targets find_targets(const FaultSpec& fault, const Params& params,
                                   const Moment& moment);

// Empties the targets if the voters cannot spare the log of one of them, and returns whether it
// did.
bool withhold_unless_tolerated(Targets& targets, const Moment& moment);
// A nemesis starts no node that has not joined or has left, and spares the clients that run
// commands.
void spare_from_nemesis(const FaultSpec& fault, const Moment& moment, Targets& targets);
// Those of all parameters of type hosts, and if `with_sets` of type host_sets.
[[nodiscard]] Selectors selectors_in(const Params& params, bool with_sets);
// The arguments of `owner` and `owners`.
[[nodiscard]] std::vector<Key> keys_of_owners(const Selectors& selectors);
// Sets `nodes` and `peers`. A fault with other parameters than a target, or the two ends of links,
// may impair every node.
void name_impaired(const Targets& targets, const Moment& moment, fact::FaultInjected& out);
// The first step whose fault targets `leader`. Null if there is none.
[[nodiscard]] const Step* first_step_at_leader(const Schedule& schedule);

// Of one parameter of type hosts.
[[nodiscard]] std::vector<Address> resolve(const Selectors& selectors, const Moment& moment);
// The nodes among them, without twins.
[[nodiscard]] std::vector<NodeId> resolve_nodes(const Selectors& selectors, const Moment& moment);

// The nodes in the site and in the sites nested in it. A node stays in its site when it moves to
// another address.
[[nodiscard]] std::vector<NodeId> nodes_in_site(const Schedule& schedule, const std::string& site);

// The node that a `via` of is_via_role() means for this key now. None if there is no such node.
[[nodiscard]] NodeId node_in_role(NodeId role, const Key& key, const World& world,
                                  const ClusterOptions& cluster);

}  // namespace rejoin::sim
