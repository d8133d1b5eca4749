// Adds members. Unlike `restart` with `wipe`, it never destroys a disk that the cluster counts on.
#include "sim/faults/fault.hpp"

namespace rejoin::sim::faults::join {
namespace {

Injection inject(FaultSite& site) {
  Injection out;
  for (const Address host : site.hosts.at("target")) {
    if (site.kernel.is_spare(host) && site.kernel.start(host, {.wipe = Wipe::all})) ++out.touched;
  }
  return out;
}

std::string says(const Params& params) {
  return says_hosts(params, "target") + verb(params, "target", " joins", " join") +
         " with an empty disk";
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "join",
     .help = "start a node that has never run, or that has left, on an empty disk",
     .kind = FaultClass::member,
     .params = {param_spec(
         "target", ParamType::hosts, "",
         "the hosts; only those beyond `initial-members` of the cluster or a role that have never "
         "run, and those that have exited after `leave` or `remove`, are started")},
     .of_nodes = true,
     .of_builtin_node = true,
     .claims = {{.thing = "process", .hold = Hold::renews}},
     .inject = inject,
     .says = says,
     .nemesis = {.every = "3s..12s", .values = {{"target", "{ pick: [random, majority] }"}}},
     .traits = {.adds_member = true},
     .example = "cluster: { nodes: 4, initial-members: 3 }\n"
                "timeline:\n"
                "  - { join: node-4 }"},
    Rank::core);

}  // namespace
}  // namespace rejoin::sim::faults::join
