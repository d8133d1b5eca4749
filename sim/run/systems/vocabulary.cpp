#include "sim/run/vocabulary.hpp"

#include <type_traits>

#include "model/records/metrics.hpp"
#include "model/system.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/preset.hpp"
#include "protocols/versions/conflict.hpp"
#include "sim/faults/fault.hpp"
#include "sim/history/workload.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/run.hpp"
#include "sim/run/systems/layout.hpp"

namespace rejoin::sim {

namespace {

template <class Spec>
std::vector<Vocabulary::Plugin> plugins_of() {
  std::vector<Vocabulary::Plugin> out;
  for (const Spec& spec : Registry<Spec>::all()) {
    Vocabulary::Plugin plugin{.name = std::string(spec.name), .help = std::string(spec.help)};
    if constexpr (requires { spec.params; }) plugin.params = spec.params;
    if constexpr (std::is_same_v<Spec, FaultSpec>) {
      plugin.fault_class = to_name(spec.kind);
      plugin.ends = spec.ends;
      plugin.needs_disk = spec.needs_disk;
      plugin.destroys = spec.destroys;
      plugin.of_builtin_node = spec.of_builtin_node;
      plugin.nemesis = spec.nemesis;
      plugin.traits = spec.traits;
      if (spec.problem != nullptr) plugin.problem = spec.problem;
    }
    if constexpr (std::is_same_v<Spec, SystemSpec>) {
      plugin.takes_settings = spec.takes_settings;
      if (spec.problem != nullptr) {
        plugin.problem = [&spec](const Params& /*of the schedule*/,
                                 const Schedule& schedule) -> std::optional<ValueProblem> {
          std::string says = spec.problem(schedule.cluster.system);
          if (says.empty()) return std::nullopt;
          return ValueProblem(std::move(says));
        };
      }
    }
    if constexpr (std::is_same_v<Spec, DetectorSpec>) {
      if (spec.interval != Duration::zero()) plugin.field_defaults.set("interval", spec.interval);
      if (spec.timeout != Duration::zero()) plugin.field_defaults.set("timeout", spec.timeout);
      plugin.unused_fields.assign(spec.unused.begin(), spec.unused.end());
    }
    if constexpr (std::is_same_v<Spec, MechanismSpec>) {
      plugin.takes_settings = spec.is_outside;
      if (spec.refuses != nullptr) {
        plugin.refuses = [&spec](const Params& params, const Schedule& schedule) {
          // A strategy that cannot use the mechanism at all gives the better reason.
          const ReplicationSpec* const strategy =
              Replications::find(schedule.node.replication.name);
          const bool is_unusable = strategy != nullptr && strategy->has_leader &&
                                   std::ranges::count(strategy->mechanisms, spec.name) == 0;
          return is_unusable ? std::string() : spec.refuses(schedule.node, params);
        };
      }
    }
    out.push_back(std::move(plugin));
  }
  return out;
}

std::vector<Vocabulary::Plugin> conflicts() {
  std::vector<Vocabulary::Plugin> out = plugins_of<ConflictSpec>();
  for (Vocabulary::Plugin& plugin : out) {
    plugin.operations = Conflicts::find(plugin.name)->operations;
    plugin.refuses = [spec = Conflicts::find(plugin.name)](const Params& /*none*/,
                                                           const Schedule& schedule) {
      return refusal_of(*spec, schedule.node.store.versions);
    };
  }
  out.push_back({.name = "natural", .help = "the default rule for the cluster's versions"});
  return out;
}

std::vector<Vocabulary::Plugin> workloads() {
  std::vector<Vocabulary::Plugin> out;
  for (const history::Workload& each : history::Workloads::all()) {
    out.push_back(
        {.name = std::string(each.name), .params = each.params(), .help = std::string(each.help)});
  }
  return out;
}

std::vector<Vocabulary::Preset> presets() {
  std::vector<Vocabulary::Preset> out;
  for (const PresetSpec& spec : Presets::all()) {
    if (Mechanisms::find(spec.name) != nullptr) continue;
    out.push_back({std::string(spec.name), std::string(spec.help), std::string(spec.settings),
                   std::string(spec.caveat)});
  }
  return out;
}

std::vector<std::string> metrics() {
  std::vector<std::string> out;
  for (const MetricSpec& spec : metric_specs()) out.emplace_back(spec.name);
  return out;
}

}  // namespace

Vocabulary linked_vocabulary() {
  return {.faults = plugins_of<FaultSpec>(),
          .mechanisms = plugins_of<MechanismSpec>(),
          .invariants = plugins_of<InvariantSpec>(),
          .workloads = workloads(),
          .placements = plugins_of<PlacementSpec>(),
          .systems = plugins_of<SystemSpec>(),
          .detectors = plugins_of<DetectorSpec>(),
          .conflicts = conflicts(),
          .presets = presets(),
          .metrics = metrics(),
          .replications = plugins_of<ReplicationSpec>(),
          .keeps_majorities = &keeps_majorities,
          .check = &check_schedule};
}

}  // namespace rejoin::sim
