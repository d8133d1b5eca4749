// Decommissions running members, like `nodetool decommission` or `cockroach node decommission`.
#include "model/algo.hpp"
#include "model/roles.hpp"
#include "sim/faults/leave/external.hpp"
#include "sim/faults/orders.hpp"

namespace rejoin::sim::faults::leave {
namespace {

// Whether as many replicas would stay as a key has copies.
bool can_spare(const FaultSite& site, const std::vector<Address>& hosts) {
  const ClusterOptions& cluster = site.schedule->cluster;
  std::uint32_t staying = 0;
  for (const NodeId node : nodes_that(cluster, &Role::holds_data)) {
    const Address host = site.kernel.address_of(node);
    if (!site.kernel.is_spare(host) && algo::count(hosts, host) == 0) ++staying;
  }
  return staying >= std::max(cluster.copies, 2U);
}

Injection inject(FaultSite& site) {
  std::vector<Address> hosts = site.hosts.at("target");
  algo::erase_if(hosts, [&site](Address host) { return !site.kernel.is_up(host); });
  const bool keeps_replicas = site.params.get<bool>("keep_replicas");
  if (site.schedule != nullptr && !capabilities_of(*site.schedule).reports_members)
    return keeps_replicas && !can_spare(site, hosts) ? Injection{} : leave_external(site, hosts);
  return give_orders(site, keeps_replicas ? Order::Kind::leave_if_spare : Order::Kind::leave,
                     hosts);
}

std::optional<ValueProblem> problem(const Params& params, const Schedule& schedule) {
  if (!capabilities_of(schedule).reports_members) return order_problem(params, schedule, 1);
  const PartitioningOptions& options = schedule.node.partitioning;
  const bool needs_all =
      params.get<bool>("keep_replicas") || options.shortage == MapShortage::refuse;
  return order_problem(params, schedule,
                       needs_all ? options.replication : options.replication / 2 + 1);
}

std::string says(const Params& params) {
  return says_hosts(params, "target") + verb(params, "target", " begins", " begin") + " to leave";
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "leave",
     .help = "drain a running member, then remove it for good and stop it",
     .kind = FaultClass::member,
     .params = {param_spec(
                    "target", ParamType::hosts, "",
                    "the members; each serves until its partitions have been copied to "
                    "others, and the next step does not wait for that. An external system gets the "
                    "request or command of `cluster.system.leave`, or else is stopped gracefully"),
                param_spec("keep_replicas", ParamType::flag, "false",
                           "refuse unless `cluster.replication` members stay; otherwise a majority "
                           "of that number is enough"),
                order_timeout_param()},
     .of_nodes = true,
     .of_builtin_node = true,
     .does = "departure",
     .problem = problem,
     .inject = inject,
     .says = says,
     .nemesis = {.every = "6s..20s",
                 .values = {{"target", "{ pick: [random, member, leader] }"},
                            {"keep_replicas", "true"},
                            {"timeout", "10s"}}},
     .traits = {.removes_member = true, .drains = true},
     .example = "timeline:\n  - { leave: node-3 }"},
    Rank::core);

}  // namespace
}  // namespace rejoin::sim::faults::leave
