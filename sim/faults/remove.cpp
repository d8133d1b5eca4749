// Removes members without moving their data first, like `etcdctl member remove` or `nodetool
// removenode`. No failure detector is involved.
#include "model/algo.hpp"
#include "sim/faults/orders.hpp"

namespace rejoin::sim::faults::remove {
namespace {

Injection inject(FaultSite& site) {
  std::vector<Address> hosts = site.hosts.at("target");
  algo::erase_if(hosts, [&site](Address host) { return site.kernel.is_spare(host); });
  return give_orders(site, Order::Kind::remove, hosts);
}

std::optional<ValueProblem> problem(const Params& params, const Schedule& schedule) {
  return order_problem(params, schedule, 1);
}

std::string says(const Params& params) {
  return "an operator removes " + says_hosts(params, "target");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "remove",
     .help = "remove a member for good, dead or alive, without draining it",
     .kind = FaultClass::member,
     .params = {param_spec("target", ParamType::hosts, "",
                           "the members; each exits whenever it reaches the cluster with its old "
                           "disk, and may join again with an empty one"),
                order_timeout_param()},
     .destroys = true,
     .of_nodes = true,
     .of_builtin_node = true,
     .does = "departure",
     .problem = problem,
     .inject = inject,
     .says = says,
     .nemesis = {.every = "15s..40s",
                 .values = {{"target", "random"}, {"timeout", "1s"}},
                 .out = "target",
                 .after = NemesisSpec::After::replace},
     .traits = {.removes_member = true},
     .example = "timeline:\n"
                "  - { crash: node-3 }\n"
                "  - { after: 5s, remove: node-3 }"});

}  // namespace
}  // namespace rejoin::sim::faults::remove
