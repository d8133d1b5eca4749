// Crashes a host at its n-th boundary of a kind from now on, even between two sends of one handler,
// and starts it again after `down`, or when the fault is taken back.
#include "model/algo.hpp"
#include "sim/faults/tripwire_fault.hpp"

namespace rejoin::sim::faults::crash_at {
namespace {

Boundary boundary_of(const Params& params) {
  const auto& name = params.get<std::string>("boundary");
  return static_cast<Boundary>(algo::find(kBoundaryNames, name) - kBoundaryNames.begin());
}

Injection inject(FaultSite& site) {
  return set_tripwires(site, {.boundary = boundary_of(site.params),
                              .lasts = site.params.get<Duration>("down"),
                              .process_only = site.params.get<std::string>("of") == "process"});
}

std::optional<ValueProblem> problem(const Params& params, const Schedule& schedule) {
  if (is_of_disk(boundary_of(params)) && params.get<std::string>("message") != kAnyMessage) {
    return ValueProblem(
        "`message` does not apply to a sync: remove it, or choose another `boundary`", "message");
  }
  return tripwire_problem(params, schedule);
}

std::string describe(const Params& params) {
  constexpr std::array<const char*, kBoundaryNames.size()> kWhen = {
      " before handling ", " after handling ", " before sending ", " after sending ",
      " before ",          " during ",         " after "};
  const Boundary boundary = boundary_of(params);
  return (params.get<std::string>("of") == "process" ? "the process on " : "") +
         says_hosts(params, "target") + " will crash for " +
         readable_value(params.get<Duration>("down")) + kWhen[static_cast<std::size_t>(boundary)] +
         says_nth(params, is_of_disk(boundary) ? "sync" : "message");
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "crash-at",
     .help = "crash a node at its n-th next message or sync, and restart it",
     .kind = FaultClass::host,
     .params = {param_spec("target", ParamType::hosts, "", "the node"),
                param_spec("boundary", ParamType::choice, "after-send",
                           "the point at which the node crashes",
                           {kBoundaryNames.begin(), kBoundaryNames.end()}),
                param_spec("message", ParamType::text, kAnyMessage,
                           "count only messages with this name"),
                param_spec("nth", ParamType::integer, "1", "which message or sync, counted from 1"),
                param_spec("down", ParamType::duration, "1s", "time from the crash to the restart"),
                crash_scope_param()},
     .ends = true,
     .of_nodes = true,
     .does = "crash",
     .problem = problem,
     .inject = inject,
     .nemesis = {.exempt = kPlacedByEnumerate},
     .traits = {.stops_later = true},
     .example = "timeline:\n"
                "  - { crash-at: { target: node-2, boundary: before-sync, nth: 3 } }",
     .describe = describe});

}  // namespace
}  // namespace rejoin::sim::faults::crash_at
