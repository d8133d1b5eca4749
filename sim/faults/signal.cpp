// Sends a signal to a named process of a real program. The node stays up.
#include "model/algo.hpp"
#include "sim/faults/crash_points.hpp"
#include "sim/faults/operating.hpp"

namespace rejoin::sim::faults::signal {
namespace {

Injection inject(FaultSite& site) {
  const std::string process = process_of(site.params);
  const auto& name = site.params.get<std::string>("signal");
  std::vector<Address> hosts = site.hosts.at("target");
  algo::erase_if(hosts, [&](Address host) {
    Operable* const machine = site.kernel.operable(host);
    return machine == nullptr || !machine->is_running(process);
  });
  const auto send = [&kernel = site.kernel, process, name, step = site.key.who](Address host) {
    (void)kernel.operable(host)->signal(process, name, step);
  };
  const PendingCrashes pending = name == "KILL"
                                     ? crash_at_calls(site, hosts, send)
                                     : PendingCrashes(site.kernel, hosts, site.key, 0ns, send);
  return {.touched = hosts.size(),
          .end = [&kernel = site.kernel, hosts, pending, step = site.key.who] {
            pending.finish();
            for (const Address host : hosts) {
              if (Operable* const machine = kernel.operable(host)) machine->revive(step);
            }
          }};
}

std::string says(const Params& params) {
  const std::string process = process_of(params);
  return (process.empty() ? "every process" : process) + " on " + says_hosts(params, "target") +
         " gets SIG" + params.get<std::string>("signal");
}

void refine(const Params& params, FaultTraits& traits) {
  if (!params.has("signal")) return;
  const auto& name = params.get<std::string>("signal");
  traits.only_notifies = name == "HUP" || name == "USR1" || name == "USR2" || name == "CONT";
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "signal",
     .help =
         "signal a process of a real program; when the fault ends, it is continued or restarted",
     .kind = FaultClass::operation,
     .params = {param_spec("target", ParamType::hosts, "", "the nodes"),
                process_param("a name from `processes`, or `main` for that of `program`"),
                signal_param("KILL",
                             "`crash` with `process` or `signal` is the same as this fault")},
     .ends = true,
     .stays = true,
     .of_nodes = true,
     .problem =
         [](const Params& params, const Schedule& schedule) {
           return operating_problem(params, schedule, "target");
         },
     .inject = inject,
     .says = says,
     .nemesis = {.every = "6s..20s",
                 .lasts = "500ms..8s",
                 .values = {{"target", "random"}, {"signal", "{ pick: [KILL, TERM, STOP] }"}},
                 .out = "target"},
     .traits = {.refine = refine},
     .example = "cluster:\n"
                "  system:\n"
                "    program: ./server --listen {address}:8080\n"
                "    read: GET :8080/{key}\n"
                "    write: PUT :8080/{key} {value}\n"
                "timeline:\n"
                "  - { signal: { target: node-2, signal: STOP }, for: 5s }"});

}  // namespace
}  // namespace rejoin::sim::faults::signal
