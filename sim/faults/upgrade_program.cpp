// A rolling upgrade of real programs: each node stops gracefully, starts with another binary, and
// is ready again before the next one stops.
#include <memory>
#include <vector>

#include <utility>
#include "model/algo.hpp"
#include "sim/faults/operating.hpp"

namespace rejoin::sim::faults::upgrade_program {
namespace {

struct Rollout {
  Kernel& kernel;
  Agenda& agenda;
  Params params;
  std::vector<Address> left;  // last first
  std::uint64_t upgraded = 0;
  bool has_waited = false;
};

void next(const std::shared_ptr<Rollout>& rollout);

void restart(const std::shared_ptr<Rollout>& rollout, Address host) {
  Kernel& kernel = rollout->kernel;
  (void)kernel.start(host, {.version = kernel.version_of(host) + 1});
  const Duration timeout = rollout->params.get<Duration>("timeout");
  const auto is_ready = [&kernel, host] {
    const Operable* const machine = kernel.operable(host);
    return machine != nullptr && machine->stage() == Operable::Stage::ready;
  };
  await(kernel, rollout->agenda, timeout, is_ready, [rollout, host, timeout](bool in_time) {
    if (!in_time) {
      return rollout->agenda.release_step(to_name(host) + " to be ready within " +
                                          to_text(timeout) + " of its upgrade, but it was not");
    }
    ++rollout->upgraded;
    const Duration pause = rollout->left.empty() ? 0ns : rollout->params.get<Duration>("every");
    rollout->agenda.after(pause, [rollout] { next(rollout); });
  });
}

void next(const std::shared_ptr<Rollout>& rollout) {
  if (rollout->left.empty()) return rollout->agenda.release_step({});
  const Address host = rollout->left.back();
  Operable* const machine = rollout->kernel.operable(host);
  if (machine == nullptr && !std::exchange(rollout->has_waited, true)) {
    // The previous step may have restarted it in this very instant.
    return rollout->agenda.after(1ms, [rollout] { next(rollout); });
  }
  rollout->left.pop_back();
  if (machine == nullptr || machine->stops() != 0) {
    return rollout->agenda.release_step(to_name(host) +
                                        " to be up for its upgrade, but it was not");
  }
  const Params& params = rollout->params;
  machine->install(process_of(params), params.get<std::string>("program"));
  stop_gracefully(
      rollout->kernel, rollout->agenda, host, params.get<std::string>("signal"),
      params.get<Duration>("timeout"), [rollout, host](bool was_alone) {
        if (was_alone) return restart(rollout, host);
        rollout->agenda.release_step(to_name(host) +
                                     " to restart for its upgrade, but another step took it down");
      });
}

Injection inject(FaultSite& site) {
  std::vector<Address> hosts = site.hosts.at("target");
  algo::erase_if(hosts, [&site](Address host) { return site.kernel.is_spare(host); });
  if (hosts.empty()) return {};
  const auto rollout = std::make_shared<Rollout>(Rollout{.kernel = site.kernel,
                                                         .agenda = site.agenda,
                                                         .params = site.params,
                                                         .left = {hosts.rbegin(), hosts.rend()}});
  site.agenda.hold_step();
  next(rollout);
  return {.touched = hosts.size(), .did = [rollout] { return rollout->upgraded; }};
}

std::string says(const Params& params) {
  return says_hosts(params, "target") + verb(params, "target", " restarts", " restart") +
         " with `" + params.get<std::string>("program") + '`' +
         verb(params, "target", "", ", one after the other");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "upgrade-program",
     .help = "restart real programs node by node with another binary, and wait until all are ready",
     .kind = FaultClass::operation,
     .params = {param_spec("program", ParamType::text, "",
                           "one word replaces the executable, and several the whole command"),
                param_spec("target", ParamType::hosts, "members",
                           "the nodes, in order. A bounded nemesis draws one, and does not count "
                           "the node that an upgrade in the timeline has down"),
                process_param("the named process whose program changes"),
                signal_param("TERM", "what stops the old processes"),
                param_spec("every", ParamType::duration, "1s",
                           "pause between a node being ready and the next one stopping"),
                param_spec("timeout", ParamType::duration, "1m",
                           "limit for stopping, and for becoming ready; the rollout ends at a node "
                           "that is down or not ready in time")},
     .of_nodes = true,
     .does = "host upgraded",
     .problem =
         [](const Params& params, const Schedule& schedule) {
           return operating_problem(params, schedule, "target", "program");
         },
     .inject = inject,
     .says = says,
     .nemesis = {.out = "target", .exempt = "only the scenario knows the other binary"},
     .traits = {.is_rolling = true, .command = "program"},
     .example = "cluster:\n"
                "  system:\n"
                "    program: ./server --listen {address}:8080\n"
                "    read: GET :8080/{key}\n"
                "    write: PUT :8080/{key} {value}\n"
                "timeline:\n"
                "  - { upgrade-program: { program: ./server-v2, every: 5s } }"});

}  // namespace
}  // namespace rejoin::sim::faults::upgrade_program
