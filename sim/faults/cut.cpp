// Cuts one direction between hosts: requests arrive, answers do not, or the other way round.
#include "sim/faults/link_fault.hpp"

namespace rejoin::sim::faults::cut {
namespace {

Injection inject(FaultSite& site) {
  return cut_links(site, LinkSet::from_to(site.hosts.at("from"), site.hosts.at("to")));
}

std::string says(const Params& params) {
  const std::string to = says_hosts(params, "to");
  return says_hosts(params, "from") + " can no longer reach " +
         (to == "all nodes" ? "any node" : to);
}

[[maybe_unused]] const bool registered =
    Faults::add({.name = "cut",
                 .help = "drop messages between hosts in one direction only",
                 .kind = FaultClass::network,
                 .params = {param_spec("from", ParamType::hosts, "", "the senders"),
                            param_spec("to", ParamType::hosts, "", "the receivers")},
                 .ends = true,
                 .touches = "link",
                 .does = "message dropped",
                 .inject = inject,
                 .says = says,
                 .nemesis = {.every = "8s..25s",
                             .lasts = "1s..6s",
                             .values = {{"from", "{ pick: [random, leader] }"},
                                        {"to", "{ pick: [nodes, random, majority] }"}},
                             .out = "from"},
                 .traits = {.is_outage = true, .ended_by_heal = true},
                 .example = "timeline:\n"
                            "  - { cut: { from: node-1, to: node-2 }, for: 10s }"},
                Rank::core);

}  // namespace
}  // namespace rejoin::sim::faults::cut
