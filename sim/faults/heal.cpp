// Ends every partition, cut, flap and clog. Loss stays as it was set: it is weather, not a broken
// link.
#include "sim/faults/fault.hpp"
#include "sim/kernel/network/network.hpp"

namespace rejoin::sim::faults::heal {
namespace {

Injection inject(FaultSite& site) {
  return {.touched = site.kernel.network().heal()};
}

std::string says(const Params&) {
  return "the network heals";
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "heal",
     .help = "end every partition, cut, flap and clog",
     .kind = FaultClass::network,
     .params = {},
     .touches = "link",
     .inject = inject,
     .says = says,
     .nemesis = {.exempt = "it only ends other faults, and drawn faults end by themselves"},
     .traits = {.is_outage = true, .heals = true, .is_cure = true},
     .example = "timeline:\n"
                "  - { isolate: node-3 }\n"
                "  - { after: 30s, heal: {} }"},
    Rank::core);

}  // namespace
}  // namespace rejoin::sim::faults::heal
