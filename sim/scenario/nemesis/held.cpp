#include "sim/scenario/nemesis/held.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/nemesis/hosts.hpp"

namespace rejoin::sim {

namespace {

// When the step fires, at the earliest; exact when `exact`.
MonotonicTime earliest(const Schedule& schedule, std::size_t step, bool& exact) {
  Duration since{};
  exact = true;
  for (std::size_t s = step + 1; s-- > 0;) {
    const Trigger& trigger = schedule.timeline[s].trigger;
    if (const auto* at = std::get_if<trigger::At>(&trigger)) return at->time + since;
    exact = false;
    if (const auto* after = std::get_if<trigger::After>(&trigger)) since += after->delay;
  }
  return MonotonicTime(since);
}

// Whether a later step ends what `inject` (of that label) does to these nodes.
bool is_end(const Step& later, const std::string& label, const action::Inject& inject,
            const NodesHit& hit, const Schedule& schedule) {
  if (const auto* end = std::get_if<action::End>(&later.action)) return end->label == label;
  const auto* other = std::get_if<action::Inject>(&later.action);
  if (other == nullptr) return false;
  if (other->fault == "heal") return inject.fault == "partition" || inject.fault == "cut";
  if (other->fault != "restart" || inject.fault != "crash" || !other->params.has("target")) {
    return false;
  }
  const NodesHit started = nodes_hit(ParamValue(other->params.get<Selectors>("target")), schedule);
  return std::ranges::includes(started.nodes, hit.nodes) && hit.roving == 0;
}

// Once an operator's steps may have left fewer members than a partition has replicas, nobody can be
// spared.
std::vector<Held> held_by_operator(const Schedule& schedule) {
  const ClusterOptions& cluster = schedule.cluster;
  const std::size_t founders = cluster.founders == 0 ? cluster.nodes : cluster.founders;
  std::size_t gone = 0;
  MonotonicTime first = kForever;
  for (std::size_t s = 0; s < schedule.timeline.size(); ++s) {
    const auto* inject = std::get_if<action::Inject>(&schedule.timeline[s].action);
    if (inject == nullptr || !inject->params.has("target")) continue;
    const bool is_forced = inject->fault == "force-new-cluster";
    if (!is_forced && inject->fault != "leave" && inject->fault != "remove") continue;
    const NodesHit hit = nodes_hit(inject->params.all().find("target")->second, schedule);
    gone += is_forced ? founders : hit.nodes.size() + hit.roving;
    bool exact = false;
    first = std::min(first, earliest(schedule, s, exact));
  }
  if (gone == 0 || founders >= gone + schedule.node.partitioning.replication) return {};
  return {Held{.from = first, .roving = 1}};
}

}  // namespace

std::vector<Held> held_by_timeline(const Schedule& schedule, const Vocabulary& vocabulary) {
  std::vector<Held> out = held_by_operator(schedule);
  for (std::size_t s = 0; s < schedule.timeline.size(); ++s) {
    const auto* inject = std::get_if<action::Inject>(&schedule.timeline[s].action);
    if (inject == nullptr) continue;
    const Vocabulary::Plugin* const plugin = find_plugin(vocabulary.faults, inject->fault);
    if (plugin == nullptr || plugin->nemesis.out.empty()) continue;
    // A rollout has no known end, and holding all its nodes would leave the nemesis nothing to do.
    if (inject->fault == "upgrade-program") continue;
    const std::string param(plugin->nemesis.out);
    if (!inject->params.has(param)) continue;
    const NodesHit hit = nodes_hit(inject->params.all().find(param)->second, schedule);
    bool exact = false;
    Held held{.from = earliest(schedule, s, exact), .nodes = hit.nodes, .roving = hit.roving};
    if (exact && inject->lasts) {
      held.until = held.from + *inject->lasts;
    } else if (!inject->lasts && plugin->ends) {
      for (std::size_t later = s + 1; later < schedule.timeline.size(); ++later) {
        if (!is_end(schedule.timeline[later], schedule.timeline[s].label, *inject, hit, schedule)) {
          continue;
        }
        const MonotonicTime at = earliest(schedule, later, exact);
        if (exact) held.until = at;
        break;
      }
    } else if (exact && !plugin->ends) {
      held.until = held.from;
    }
    out.push_back(std::move(held));
  }
  return out;
}

}  // namespace rejoin::sim
