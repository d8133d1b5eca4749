// Freezes the wall clocks of hosts. Taken back, they go on from where they stood.
#include "sim/faults/clock_fault.hpp"

namespace rejoin::sim::faults::clock_freeze {
namespace {

Injection inject(FaultSite& site) {
  return trouble_clocks(site, {.wall_frozen = true});
}

std::string says(const Params& params) {
  return "the wall clock of " + says_hosts(params, "target") + " freezes";
}

[[maybe_unused]] const bool registered =
    Faults::add({.name = "clock-freeze",
                 .help = "stop wall clocks",
                 .kind = FaultClass::clock,
                 .params = {param_spec("target", ParamType::hosts, "", "the hosts")},
                 .ends = true,
                 .claims = {{.thing = "wall clock", .hold = Hold::sets}},
                 .does = "reading wrong",
                 .inject = inject,
                 .says = says,
                 .nemesis = {.every = "8s..25s",
                             .lasts = "1s..8s",
                             .values = {{"target", "random"}},
                             .out = "target"},
                 .example = "timeline:\n"
                            "  - { clock-freeze: node-2, for: 30s }"});

}  // namespace
}  // namespace rejoin::sim::faults::clock_freeze
