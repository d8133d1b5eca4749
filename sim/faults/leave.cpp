// Decommissions running members, like `nodetool decommission` or `cockroach node decommission`.
#include "sim/faults/orders.hpp"

namespace rejoin::sim::faults::leave {
namespace {

Injection inject(FaultSite& site) {
  std::vector<Address> hosts = site.hosts.at("target");
  std::erase_if(hosts, [&site](Address host) { return !site.kernel.is_up(host); });
  const bool keeps_replicas = site.params.get<bool>("keep_replicas");
  return give_orders(site, keeps_replicas ? Order::Kind::leave_if_spare : Order::Kind::leave,
                     hosts);
}

std::optional<ValueProblem> problem(const Params& params, const Schedule& schedule) {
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
     .params = {param_spec("target", ParamType::hosts, "",
                           "the members; each serves until its partitions have been copied to "
                           "others, and the next step does not wait for that"),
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
     .example = "timeline:\n  - { leave: node-3 }"});

}  // namespace
}  // namespace rejoin::sim::faults::leave
