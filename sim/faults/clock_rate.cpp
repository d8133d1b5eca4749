// Lets both clocks of hosts run fast or slow, and with them all their timers: a bad crystal, or a
// virtual machine that is not given its time. Taken back, they run on from where they are.
#include <cstdlib>

#include "sim/faults/clock_fault.hpp"

namespace rejoin::sim::faults::clock_rate {
namespace {

Injection inject(FaultSite& site) {
  return trouble_clocks(site, {.monotonic_rate = site.params.get<Rate>("rate")});
}

std::string says(const Params& params) {
  const Rate rate = params.get<Rate>("rate");
  return "the clocks of " + says_hosts(params, "target") + " run " + says_percent(rate) +
         (rate.ppm < 0 ? " slow" : " fast");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "clock-rate",
     .help = "make all clocks and timers of hosts run fast or slow",
     .kind = FaultClass::clock,
     .params = clock_params("rate", ParamType::rate, "rate error of the clocks; negative is slow"),
     .ends = true,
     .claims = {{.thing = "rate of all clocks", .hold = Hold::sets}},
     .does = "reading wrong",
     .problem = problem_of_rate,
     .inject = inject,
     .says = says,
     .nemesis = {.every = "8s..25s",
                 .lasts = "1s..8s",
                 .values = {{"target", "{ pick: [random, minority, leader] }"},
                            {"rate", "{ pick: [-50%, -10%, +10%, +50%] }"}},
                 .out = "target"},
     .example = "timeline:\n"
                "  - { at: 2s, clock-rate: { target: leader, rate: -10% }, for: 1m }"});

}  // namespace
}  // namespace rejoin::sim::faults::clock_rate
