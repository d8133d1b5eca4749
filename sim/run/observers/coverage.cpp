#include "sim/run/observers/coverage.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <variant>

#include "model/message.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/systems/system.hpp"

namespace rejoin::sim {

namespace {

unsigned needs_met_by(const Schedule& schedule) {
  unsigned out = schedule.cluster.system.name.empty() ? unsigned{kNeedsBuiltin} : 0U;
  for (const Step& step : schedule.timeline) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr) continue;
    for (const Claim& claim : Faults::find(inject->fault)->claims) {
      if (claim.hold == Hold::kills || claim.hold == Hold::renews) out |= kNeedsCrashes;
    }
  }
  const auto system = system_of(schedule);
  if (system->repairs()) out |= kNeedsRepairs;
  if (system->keeps_hints()) out |= kNeedsHints;
  const TombstoneRule rule = schedule.node.store.tombstones;
  if (rule == TombstoneRule::grace || rule == TombstoneRule::after_repair ||
      rule == TombstoneRule::all_ack) {
    out |= kNeedsCollection;
  }
  if (tracks_causality(schedule.node.store.versions)) out |= kNeedsSiblings;
  return out;
}

}  // namespace

Reached coverage_of(const Schedule& schedule, const MilestoneCounts& counts,
                    const Traffic& traffic) {
  Reached out;
  const bool has_groups = system_of(schedule)->has_groups();
  const unsigned met = needs_met_by(schedule);
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const bool is_reachable = (kMilestones[i].needs & ~met) == 0;
    if (is_reachable || counts[i] != 0) out.phases.emplace(kMilestones[i].name, counts[i]);
  }
  for (const MessageSpec& spec : message_specs()) {
    const bool is_sent = traffic.kinds[spec.kind.value % traffic.kinds.size()];
    // The kinds of message that an external system could send are unknown.
    if (!is_sent && ((met & kNeedsBuiltin) == 0 || spec.kind == kOwnMessage)) continue;
    const bool is_of_groups = spec.name == "NodeHeartbeat" || spec.name == "ReplicaRequest" ||
                              spec.name == "ReplicaReply";
    if (is_of_groups && !has_groups) continue;
    out.messages.emplace(spec.name, is_sent ? 1U : 0U);
  }
  return out;
}

std::vector<Unreached> unreached(const Reached& reached) {
  std::vector<Unreached> out;
  std::set<std::string_view> said;
  for (const MilestoneSpec& spec : kMilestones) {
    const auto at = reached.phases.find(std::string(spec.name));
    if (at == reached.phases.end() || at->second != 0) continue;
    out.push_back({.what = std::string(spec.name), .how = std::string(spec.how)});
    said.insert(spec.message);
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
