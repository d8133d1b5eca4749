// Starts a comparison of replicas on demand, like `nodetool repair`.
#include "sim/faults/orders.hpp"

namespace rejoin::sim::faults::repair {

namespace {

Injection inject(FaultSite& site) {
  return signal_targets(site, kRepairSignal);
}

std::string says(const Params& params) {
  return says_hosts(params, "target") + verb(params, "target", " begins", " begin") + " a repair";
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "repair",
     .help = "make running nodes compare each of their partitions with all its other replicas",
     .kind = FaultClass::member,
     .params = {param_spec("target", ParamType::hosts, "",
                           "the nodes; each uses the mechanisms of `sync` that compare replicas, "
                           "once it owns a partition and has finished any repairs after a restart, "
                           "and skips a replica that does not answer. The next step does not wait "
                           "for the repair")},
     .of_nodes = true,
     .of_builtin_node = true,
     .inject = inject,
     .says = says,
     .nemesis = {.exempt = "it is maintenance, which the `period` of a mechanism can schedule"},
     .traits = {.is_harmless = true, .orders_repair = true, .is_cure = true},
     .example = "versions: timestamp\n"
                "sync: { merkle: { period: 7d, on-return: false } }\n"
                "timeline:\n"
                "  - { at: 1m, repair: node-1 }"});

}  // namespace

}  // namespace rejoin::sim::faults::repair
