#include "sim/builtin/vocabulary.hpp"

#include "model/algo.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/preset.hpp"
#include "protocols/versions/conflict.hpp"
#include "sim/builtin/layout.hpp"
#include "sim/system/plugins.hpp"

namespace rejoin::sim {

namespace {

void describe_detector(const DetectorSpec& spec, Vocabulary::Plugin& plugin) {
  if (spec.interval != Duration::zero()) plugin.field_defaults.set("interval", spec.interval);
  if (spec.timeout != Duration::zero()) plugin.field_defaults.set("timeout", spec.timeout);
  plugin.unused_fields.assign(spec.unused.begin(), spec.unused.end());
}

void describe_mechanism(const MechanismSpec& spec, Vocabulary::Plugin& plugin) {
  plugin.takes_settings = spec.is_outside;
  if (spec.refuses == nullptr) return;
  plugin.refuses = [&spec](const Params& params, const Schedule& schedule) {
    // A strategy that cannot use the mechanism at all gives the better reason.
    const ReplicationSpec* const strategy = Replications::find(schedule.node.replication.name);
    const bool is_unusable = strategy != nullptr && strategy->has_leader &&
                             algo::count(strategy->mechanisms, spec.name) == 0;
    return is_unusable ? std::string() : spec.refuses(schedule.node, params);
  };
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

std::vector<Vocabulary::Preset> presets() {
  std::vector<Vocabulary::Preset> out;
  for (const PresetSpec& spec : Presets::all()) {
    if (Mechanisms::find(spec.name) != nullptr) continue;
    out.push_back({std::string(spec.name), std::string(spec.help), std::string(spec.settings),
                   std::string(spec.caveat)});
  }
  return out;
}

}  // namespace

void add_store_plugins(Vocabulary& vocabulary) {
  vocabulary.mechanisms = plugins_of<MechanismSpec>(describe_mechanism);
  vocabulary.placements = plugins_of<PlacementSpec>();
  vocabulary.detectors = plugins_of<DetectorSpec>(describe_detector);
  vocabulary.conflicts = conflicts();
  vocabulary.presets = presets();
  vocabulary.replications = plugins_of<ReplicationSpec>();
  vocabulary.keeps_majorities = &keeps_majorities;
}

}  // namespace rejoin::sim
