// A manual failover, like `patronictl failover` or an unclean election by kafka-leader-election.sh.
#include <memory>

#include "model/tree_map.hpp"
#include "sim/faults/orders.hpp"

namespace rejoin::sim::faults::promote {

namespace {

struct Tally {
  TreeMap<NodeId, int> orders;  // that each target has received since this step began
  TreeSet<NodeId> open;
  std::uint64_t promotions = 0;

  void on_logged(NodeId node, const fact::Logged& line) {
    const auto received = orders.find(node);
    if (received == orders.end()) return;
    // After a second order, a promotion belongs to a later step.
    if (line.is<logged::PromotionOrdered>() && ++received->second > 1) open.erase(node);
    if (!line.is<logged::Promoted>() || received->second != 1) return;
    ++promotions;
    open.erase(node);
  }
};

Injection inject(FaultSite& site) {
  const auto tally = std::make_shared<Tally>();
  for (const NodeId node : nodes_among(site.kernel, site.hosts.at("target"))) {
    tally->orders[node] = 0;
    if (site.kernel.is_up(site.kernel.address_of(node))) tally->open.insert(node);
  }
  site.agenda.watch_reports([tally](const FactSource& source, const Fact& fact) {
    const auto* const logged = std::get_if<fact::Logged>(&fact);
    if (logged != nullptr) tally->on_logged(source.node, *logged);
  });
  Injection out = signal_targets(site, kPromoteSignal);
  out.did = [tally] { return tally->promotions; };
  out.open_orders = [tally] { return std::vector(tally->open.begin(), tally->open.end()); };
  return out;
}

std::string says(const Params& params) {
  return "an operator promotes " + says_hosts(params, "target");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "promote",
     .help = "make a running node the primary of its partitions, even if it lacks writes",
     .kind = FaultClass::member,
     .params = {param_spec(
         "target", ParamType::hosts, "",
         "the node; it asks the controller for up to 30s, so it must reach a "
         "majority of the cluster's voters. The next step does not wait for "
         "that. It has no effect on a node that is primary already. If several "
         "owners of a partition ask, the last one leads it. A second order "
         "to a node replaces one that is pending, which then counts as having no effect")},
     .of_nodes = true,
     .of_builtin_node = true,
     .does = "promotion",
     .inject = inject,
     .says = says,
     .nemesis = {.exempt = "it gives up the writes that the promoted node lacks"},
     .traits = {.promotes = true},
     .example = "cluster: { nodes: 3, partitions: 1, prefer-primary: node-1 }\n"
                "replicate: { primary: { acks: primary, failover: none } }\n"
                "timeline:\n"
                "  - { at: 5s, crash: node-1 }\n"
                "  - { after: 1m, promote: node-2 }"});

}  // namespace

}  // namespace rejoin::sim::faults::promote
