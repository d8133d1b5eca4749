// A fault: machines lose power, all at once, and start again when it is back.
#include "sim/faults/fault.hpp"

namespace {

using namespace rejoin;

sim::Injection inject(sim::FaultSite& site) {
  std::vector<Address> dark;
  for (const Address host : site.hosts.at("target")) {
    if (site.kernel.crash(host, sim::CrashScope::machine)) dark.push_back(host);
  }
  return {.touched = dark.size(), .end = [&kernel = site.kernel, dark] {
            for (const Address host : dark) (void)kernel.start(host);
          }};
}

std::string says(const Params& params) {
  return sim::says_hosts(params, "target") +
         sim::verb(params, "target", " loses power", " lose power");
}

[[maybe_unused]] const bool registered =
    sim::Faults::add({.name = "power-cut",
                      .help = "machines lose power together",
                      .kind = sim::FaultClass::host,
                      .params = {{.name = "target",
                                  .type = ParamType::hosts,
                                  .unit = "",
                                  .fallback = "",
                                  .help = "who",
                                  .choices = {}}},
                      .ends = true,
                      .of_nodes = true,
                      .claims = {{.thing = "process", .hold = sim::Hold::kills}},
                      .inject = inject,
                      .says = says,
                      .nemesis = {.every = "6s..20s",
                                  .lasts = "1s..8s",
                                  .values = {{"target", "random"}},
                                  .out = "target"}});

}  // namespace
