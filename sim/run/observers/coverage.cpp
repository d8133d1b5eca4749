#include "sim/run/observers/coverage.hpp"

#include <algorithm>
#include <string_view>
#include <variant>

#include "model/message.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

unsigned needs_met_by(const Schedule& schedule, const System& system) {
  unsigned out = capabilities_of(schedule).reports_internals ? unsigned{kNeedsInternals} : 0U;
  for (const Step& step : schedule.timeline) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr) continue;
    for (const Claim& claim : Faults::find(inject->fault)->claims) {
      if (claim.hold == Hold::kills || claim.hold == Hold::renews) out |= kNeedsCrashes;
    }
  }
  if (system.repairs()) out |= kNeedsRepairs;
  if (system.keeps_hints()) out |= kNeedsHints;
  const TombstoneRule rule = schedule.node.store.tombstones;
  if (rule == TombstoneRule::grace || rule == TombstoneRule::after_repair ||
      rule == TombstoneRule::all_ack) {
    out |= kNeedsCollection;
  }
  if (tracks_causality(schedule.node.store.versions)) out |= kNeedsSiblings;
  return out;
}

bool is_reachable(const ProbeSpec& mark, const System& system, unsigned met) {
  if (mark.needs == "crashes") return (met & kNeedsCrashes) != 0;
  return system.can_reach(mark) && (mark.needs != "collection" || (met & kNeedsCollection) != 0);
}

}  // namespace

Reached coverage_of(const Schedule& schedule, const MilestoneCounts& counts, const Traffic& traffic,
                    const Instruments* probes) {
  Reached out;
  const std::unique_ptr<System> system = system_of(schedule);
  const unsigned met = needs_met_by(schedule, *system);
  for (std::size_t i = 0; i < counts.size(); ++i) {
    if ((kMilestones[i].needs & ~met) == 0 || counts[i] != 0)
      out.phases.emplace(kMilestones[i].name, counts[i]);
  }
  for (std::size_t i = 0; probes != nullptr && i < probes->hits.size(); ++i) {
    if (probes->hits[i] != 0 || is_reachable(kProbes[i], *system, met))
      out.phases.emplace(kProbes[i].name, probes->hits[i]);
  }
  for (const MessageSpec& spec : message_specs()) {
    const bool is_sent = traffic.kinds[spec.kind.value % traffic.kinds.size()];
    if (is_sent || system->can_send(spec)) out.messages.emplace(spec.name, is_sent ? 1U : 0U);
  }
  return out;
}

std::vector<Unreached> unreached(const Reached& reached) {
  std::vector<Unreached> out;
  TreeSet<std::string_view> said;
  for (const MilestoneSpec& spec : kMilestones) {
    const auto at = reached.phases.find(std::string(spec.name));
    if (at == reached.phases.end() || at->second != 0) continue;
    out.push_back({.what = std::string(spec.name), .how = std::string(spec.how)});
    said.insert(spec.message);
  }
  for (const ProbeSpec& spec : kProbes) {
    const auto at = reached.phases.find(std::string(spec.name));
    if (at != reached.phases.end() && at->second == 0)
      out.push_back({.what = at->first, .how = std::string(spec.how)});
  }
  for (const MessageSpec& spec : message_specs()) {
    const bool is_core = spec.purpose == Purpose::consensus || spec.purpose == Purpose::membership;
    const bool is_answer = spec.name.ends_with("Response") || spec.name.ends_with("Reply");
    const auto sent = reached.messages.find(std::string(spec.name));
    if (!is_core || is_answer || said.contains(spec.name)) continue;
    if (sent == reached.messages.end() || sent->second != 0) continue;
    out.push_back({.what = "message " + std::string(spec.name), .how = {}});
  }
  return out;
}

}  // namespace rejoin::sim
