// Gives hosts a configuration of their own that says another number of partitions, and restarts
// them with it; who is down is started. The cluster's number takes it back.
#include "model/limits.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim::faults::reconfigure {
namespace {

Injection inject(FaultSite& site) {
  const auto partitions = static_cast<std::uint32_t>(site.params.get<std::int64_t>("partitions"));
  Injection out;
  for (const Address host : site.hosts.at("target")) {
    (void)site.kernel.crash(host, CrashScope::process);
    out.touched += site.kernel.start(host, {.partitions = partitions}) ? 1U : 0U;
  }
  return out;
}

std::optional<ValueProblem> problem(const Params& params, const Schedule&) {
  const auto partitions = params.get<std::int64_t>("partitions");
  if (partitions >= 1 && partitions <= kPartitionsMax) return std::nullopt;
  return ValueProblem("a cluster cannot have " + std::to_string(partitions) +
                          " partitions; the range is 1 to " + std::to_string(kPartitionsMax),
                      "partitions");
}

std::string says(const Params& params) {
  const auto partitions = params.get<std::int64_t>("partitions");
  return says_hosts(params, "target") +
         verb(params, "target", " restarts, configured", " restart, configured") + " for " +
         std::to_string(partitions) + (partitions == 1 ? " partition" : " partitions");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "reconfigure",
     .help = "restart hosts with a different partition count in their configuration",
     .kind = FaultClass::host,
     .params = {param_spec("target", ParamType::hosts, "", "the hosts"),
                param_spec("partitions", ParamType::integer, "",
                           "the new partition count; the cluster's own count reverts the fault")},
     .of_nodes = true,
     .of_builtin_node = true,
     .claims = {{.thing = "process", .hold = Hold::renews}},
     .problem = problem,
     .inject = inject,
     .says = says,
     .nemesis = {.exempt = "a misconfigured node stays down until an operator fixes it, which is "
                           "the same as a crash"},
     .traits = {.reconfigures = true},
     .example = "timeline:\n"
                "  - { reconfigure: { target: node-3, partitions: 32 } }"});

}  // namespace
}  // namespace rejoin::sim::faults::reconfigure
