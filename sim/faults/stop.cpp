// Stops real programs as a service manager does: a signal, and SIGKILL after a while.
#include <memory>

#include "model/algo.hpp"
#include "sim/faults/operating.hpp"

namespace rejoin::sim::faults::stop {
namespace {

struct Shutdown {
  Kernel& kernel;
  std::vector<Address> hosts;
  std::size_t stopping = hosts.size();
  bool is_ended = false;

  void start_if_due() const {
    if (stopping != 0 || !is_ended) return;
    for (const Address host : hosts) (void)kernel.start(host);
  }
};

Injection inject(FaultSite& site) {
  std::vector<Address> hosts = site.hosts.at("target");
  algo::erase_if(hosts, [&site](Address host) { return !site.kernel.is_up(host); });
  if (hosts.empty()) return {};
  const auto shutdown = std::make_shared<Shutdown>(Shutdown{site.kernel, hosts});
  site.agenda.hold_step();
  for (const Address host : hosts) {
    stop_gracefully(site.kernel, site.agenda, host, site.params.get<std::string>("signal"),
                    site.params.get<Duration>("timeout"),
                    [shutdown, &agenda = site.agenda](bool /*was_alone*/) {
                      if (--shutdown->stopping == 0) agenda.release_step({});
                      shutdown->start_if_due();
                    });
  }
  return {.touched = hosts.size(), .end = [shutdown] {
            shutdown->is_ended = true;
            shutdown->start_if_due();
          }};
}

std::string describe(const Params& params) {
  const auto& signal = params.get<std::string>("signal");
  return says_hosts(params, "target") + verb(params, "target", " stops", " stop") + " gracefully" +
         (signal == "TERM" ? "" : ", on SIG" + signal);
}

std::string describe_end(const Params& params) {
  return says_hosts(params, "target") + verb(params, "target", " restarts", " restart");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "stop",
     .help = "stop the real programs of nodes gracefully, and wait until they have ended",
     .kind = FaultClass::operation,
     .params = {param_spec("target", ParamType::hosts, "", "the nodes"),
                signal_param("TERM", "what each named process gets"),
                param_spec("timeout", ParamType::duration, "30s",
                           "what still runs after this long is killed")},
     .ends = true,
     .stays = true,
     .of_nodes = true,
     .claims = {{.thing = "process", .hold = Hold::kills}},
     .problem =
         [](const Params& params, const Schedule& schedule) {
           return operating_problem(params, schedule, "target");
         },
     .inject = inject,
     .nemesis =
         {.every = "6s..20s", .lasts = "1s..8s", .values = {{"target", "random"}}, .out = "target"},
     .example = "cluster:\n"
                "  system:\n"
                "    program: ./server --listen {address}:8080\n"
                "    read: GET :8080/{key}\n"
                "    write: PUT :8080/{key} {value}\n"
                "timeline:\n"
                "  - { stop: node-2, for: 10s }",
     .describe = describe,
     .describe_end = describe_end});

}  // namespace
}  // namespace rejoin::sim::faults::stop
