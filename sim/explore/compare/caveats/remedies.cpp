#include "sim/explore/compare/caveats/remedies.hpp"

#include <string_view>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/listing.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/explore/compare/caveats/hazards.hpp"
#include "sim/rerun/selection.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/merge/presets.hpp"

namespace rejoin::sim {

namespace remedies {
namespace {

using Settings = std::vector<Override>;

Settings hybrid_clocks(const Scenario& /*scenario*/, const Schedule& schedule) {
  const VersionScheme versions = schedule.node.store.versions;
  if (versions != VersionScheme::none && versions != VersionScheme::timestamp) return {};
  return {{"versions", "hlc"}};
}

Settings quorum_writes(const Scenario& /*scenario*/, const Schedule& schedule) {
  if (schedule.client.write != Consistency::one) return {};
  return {{"client.write", "quorum"}};
}

Settings lasting_tombstones(const Scenario& /*scenario*/, const Schedule& schedule) {
  if (schedule.node.store.tombstones == TombstoneRule::keep) return {};
  return {{"tombstones.rule", "keep"}};
}

// Turns on the passes of a mechanism that has them, or else adds one.
Settings periodic_passes(const Scenario& scenario, const Schedule& schedule) {
  const auto& mechanisms = schedule.node.sync.mechanisms;
  if (pass_cycle(schedule.node) != 0ns) return {};
  Settings out;
  // A pass cannot tell which of two values is newer without versions.
  if (schedule.node.store.versions == VersionScheme::none) out = hybrid_clocks(scenario, schedule);
  for (const SyncOptions::Mechanism& each : mechanisms) {
    if (!each.params.has("period")) continue;
    out.push_back({"sync." + each.name + ".period", "10m"});
    return out;
  }
  std::string names = sync_with_presets(scenario.tree());
  if (names.empty()) names = sync_of(schedule);
  names = names == "none" ? "merkle" : names + "+merkle";
  out.push_back({"sync", names});
  const Tree* const own = scenario.tree().find("sync");
  if (own == nullptr) return out;
  // A new value of `sync` resets the parameters of its mechanisms.
  for (const std::string& each : params_left(*own, make_scalar(names)))
    out.push_back({each.substr(0, each.find('=')), each.substr(each.find('=') + 1)});
  return out;
}

struct Fix {
  std::string_view name;
  HazardHarm least;  // It is tried for this harm, and for worse ones.
  Settings (*settings)(const Scenario&, const Schedule&);  // It is empty if they are in force.
};
constexpr Fix kFixes[] = {{"clocks", HazardHarm::stale, hybrid_clocks},
                          {"tombstones", HazardHarm::resurrection, lasting_tombstones},
                          {"passes", HazardHarm::stale, periodic_passes},
                          {"quorum", HazardHarm::resurrection, quorum_writes}};

void add_fix(const Fix& fix, const Scenario& scenario, const Schedule& schedule, Remedy& remedy) {
  for (Override& each : fix.settings(scenario, schedule)) {
    if (algo::count(remedy.settings, each.path, &Override::path) == 0)
      remedy.settings.push_back(std::move(each));
  }
  remedy.suffix.append(1, kRemedyMark).append(fix.name);
}

}  // namespace
}  // namespace remedies

std::vector<Remedy> trial_remedies(const Scenario& scenario, const HazardResult& result) {
  const auto schedule = scenario.materialise(scenario.seed());
  if (!schedule || !capabilities_of(*schedule).has_node_options) return {};
  std::vector<Remedy> out;
  Remedy all;
  for (const remedies::Fix& fix : remedies::kFixes) {
    if (result.harm < fix.least) continue;
    Remedy one;
    remedies::add_fix(fix, scenario, *schedule, one);
    if (one.settings.empty()) continue;
    out.push_back(std::move(one));
    remedies::add_fix(fix, scenario, *schedule, all);
  }
  if (out.size() > 1) out.push_back(std::move(all));
  return out;
}

tl::expected<Scenario, Diagnostics> with_remedy(const Scenario& scenario,
                                                const std::string& suffix) {
  if (suffix.empty()) return scenario;
  return scenario.materialise(scenario.seed()).and_then([&](const Schedule& schedule) {
    Remedy remedy;
    for (const remedies::Fix& fix : remedies::kFixes) {
      if (suffix.find(fix.name) != std::string::npos)
        remedies::add_fix(fix, scenario, schedule, remedy);
    }
    return read_again(scenario, scenario.tree(), remedy.settings);
  });
}

bool is_tested_as_hard(const ComparedRun& run, const ComparedRun& before) {
  const auto failed = [](const ComparedRun& each) {
    return reports::metric_of(each, "failed_operations").value_or(0);
  };
  return failed(run) <= failed(before) && run.promises >= before.promises &&
         run.promises_checked >= before.promises_checked;
}

std::string usual_remedy(const HazardResult& result) {
  switch (result.harm) {
    case HazardHarm::loss:
      return result.name == "fast-clock"
                 ? "to order writes by hybrid logical clocks or version vectors"
                 : "to acknowledge a write only when it is synced to disk on enough nodes, and "
                   "never to replace it with an older version";
    case HazardHarm::resurrection:
      return "to keep a durable tombstone for each delete, and to send it in repairs";
    case HazardHarm::stale:
      return "to compare all replicas periodically";
    case HazardHarm::none:
    case HazardHarm::undecided:
    case HazardHarm::failure:
      break;
  }
  return {};
}

}  // namespace rejoin::sim
