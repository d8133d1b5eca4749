// Restarts a node with the equivalent of etcd's --force-new-cluster
// (protocols/assembly/bootstrap.hpp).
#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "sim/faults/operating.hpp"

namespace rejoin::sim::faults::force_new_cluster {
namespace {

constexpr Duration kFoundingTimeout = 1min;

Injection inject(FaultSite& site) {
  Injection out;
  const std::vector<Address>& hosts = site.hosts.at("target");
  for (const Address host : hosts) {
    (void)site.kernel.crash(host, CrashScope::process);
    out.touched += site.kernel.start(host, {.forces_new_cluster = true}) ? 1U : 0U;
  }
  const auto founded = std::make_shared<std::uint64_t>(0);
  site.agenda.watch_reports(
      [founded, hosts, &kernel = site.kernel](const FactSource& source, const Fact& fact) {
        const auto* const cluster = std::get_if<fact::ClusterFounded>(&fact);
        if (cluster == nullptr || !cluster->is_forced || *founded == hosts.size()) return;
        if (algo::count(hosts, kernel.address_of(source.node)) != 0) ++*founded;
      });
  // Until the new cluster is on its disk, another restart would bring back the old one.
  site.agenda.hold_step();
  await(
      site.kernel, site.agenda, kFoundingTimeout,
      [founded, hosts, &kernel = site.kernel] {
        const auto is_up = [&kernel](Address host) { return kernel.is_up(host); };
        return std::cmp_greater_equal(*founded, algo::count_if(hosts, is_up));
      },
      [&agenda = site.agenda](bool /*is_founded*/) { agenda.release_step({}); });
  out.did = [founded] { return *founded; };
  return out;
}

std::string says(const Params& params) {
  return says_hosts(params, "target") + verb(params, "target",
                                             " restarts as the only member of a new cluster",
                                             " restart, each as the only member of a new cluster");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "force-new-cluster",
     .help = "restart a node as the only member of a new cluster, with what its disk holds",
     .kind = FaultClass::member,
     .params = {param_spec("target", ParamType::hosts, "",
                           "the node; it then owns every partition, members of the old cluster "
                           "exit when they reach the new one, and empty disks may join")},
     .destroys = true,
     .of_nodes = true,
     .of_builtin_node = true,
     .claims = {{.thing = "process", .hold = Hold::renews}},
     .does = "cluster founded",
     .inject = inject,
     .says = says,
     .nemesis = {.exempt = "it gives up whatever only the other members hold, so it is safe only "
                           "when they are lost for good"},
     .traits = {.rolls_back = true, .founds_cluster = true},
     .example = "timeline:\n"
                "  - { crash: [node-2, node-3] }\n"
                "  - { after: 1m, force-new-cluster: node-1 }"});

}  // namespace
}  // namespace rejoin::sim::faults::force_new_cluster
