// Kills what runs on hosts: the machine, with what its disk had not synced (all but a torn tail),
// or the process alone, whose appended bytes the machine still writes. Given a duration, it is
// started again after that.
#include "model/algo.hpp"
#include "sim/faults/crash_points.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim::faults::crash {
namespace {

Injection inject(FaultSite& site) {
  Injection out;
  const auto crash = [&kernel = site.kernel, scope = crash_scope_of(site.params)](Address host) {
    return kernel.crash(host, scope);
  };
  std::vector<Address> crashed = site.hosts.at("target");
  // A host that is down counts if the crash cancels its start.
  algo::erase_if(crashed, [&](Address host) { return !site.kernel.is_up(host) && !crash(host); });
  out.touched = crashed.size();
  out.end = [&kernel = site.kernel, crashed, pending = crash_at_calls(site, crashed, crash)] {
    pending.finish();
    for (const Address host : crashed) (void)kernel.start(host);
  };
  return out;
}

std::string says(const Params& params) {
  const bool alone = params.get<std::string>("of") == "process";
  return (alone ? "the process on " : "") + says_hosts(params, "target") +
         (alone ? " crashes" : verb(params, "target", " crashes", " crash"));
}

std::string describe_end(const Params& params) {
  const bool alone = crash_scope_of(params) == CrashScope::process;
  return (alone ? "the process on " : "") + says_hosts(params, "target") +
         (alone ? " restarts" : verb(params, "target", " restarts", " restart"));
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "crash",
     .help = "kill a machine, which loses unsynced data, or only its process",
     .kind = FaultClass::host,
     .params = {param_spec("target", ParamType::hosts, "", "the hosts"), crash_scope_param()},
     .ends = true,
     .stays = true,
     .of_nodes = true,
     .claims = {{.thing = "process", .hold = Hold::kills}},
     .inject = inject,
     .says = says,
     .nemesis = {.every = "6s..20s",
                 .lasts = "500ms..8s",
                 .values = {{"target", "{ pick: [random, minority, leader] }"},
                            {"of", "{ pick: [machine, process] }"}},
                 .out = "target",
                 .can_be_aimed = true},
     .traits = {.is_outage = true, .ended_by_start = true},
     .example = "timeline:\n"
                "  - { crash: node-3, for: 30s }",
     .describe_end = describe_end},
    Rank::core);

}  // namespace
}  // namespace rejoin::sim::faults::crash
