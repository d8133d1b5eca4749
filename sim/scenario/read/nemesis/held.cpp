#include "sim/scenario/read/nemesis/held.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/read/nemesis/hosts.hpp"

namespace rejoin::sim {

namespace {

FaultTraits declared_traits(const Step& step, const Vocabulary& vocabulary) {
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  const auto* const plugin =
      inject == nullptr ? nullptr : find_plugin(vocabulary.faults, inject->fault);
  return plugin == nullptr ? FaultTraits{} : plugin->traits.with(inject->params);
}

bool completes_at_once(const Step& step, const Vocabulary& vocabulary) {
  if (const auto* operate = std::get_if<action::Operate>(&step.action)) return operate->background;
  if (const auto* load = std::get_if<action::Workload>(&step.action)) return load->background;
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  const auto* const plugin =
      inject == nullptr ? nullptr : find_plugin(vocabulary.faults, inject->fault);
  return plugin == nullptr || plugin->fault_class != "operator";
}

struct FiringTime {
  MonotonicTime earliest{};
  bool is_exact = true;
};

std::vector<FiringTime> firing_times(const Schedule& schedule, const Vocabulary& vocabulary) {
  std::vector<FiringTime> out;
  FiringTime time;
  for (const Step& step : schedule.timeline) {
    if (const auto* at = std::get_if<trigger::At>(&step.trigger)) {
      time = {.earliest = at->time};
    } else if (const auto* after = std::get_if<trigger::After>(&step.trigger)) {
      time.earliest += after->delay;
    } else if (!std::holds_alternative<trigger::Next>(step.trigger)) {
      time.is_exact = false;
    }
    out.push_back(time);
    time.is_exact = time.is_exact && completes_at_once(step, vocabulary);
  }
  return out;
}

// A step that may end the fault of another.
struct FaultEnder {
  std::size_t step = 0;
  const action::End* end = nullptr;
  bool heals = false;
  NodesHit started{};  // if it does neither
};

// Few steps are such, so a long timeline need not compare every pair of its steps.
std::vector<FaultEnder> fault_enders(const Schedule& schedule, const Vocabulary& vocabulary) {
  std::vector<FaultEnder> out;
  for (std::size_t s = 0; s < schedule.timeline.size(); ++s) {
    const Step& step = schedule.timeline[s];
    const FaultTraits traits = declared_traits(step, vocabulary);
    if (const auto* const end = std::get_if<action::End>(&step.action)) {
      out.push_back({.step = s, .end = end});
    } else if (traits.heals) {
      out.push_back({.step = s, .heals = true});
    } else if (traits.starts) {
      const Params& params = std::get<action::Inject>(step.action).params;
      if (params.has("target"))
        out.push_back({.step = s, .started = nodes_hit(params.all().at("target"), schedule)});
    }
  }
  return out;
}

// Whether `later` ends what the fault of `step`, which has those traits, does to these nodes.
bool is_end(const FaultEnder& later, const Step& step, const FaultTraits& traits,
            const NodesHit& hit, const Schedule& schedule) {
  if (later.end != nullptr) return later.end->label == step.label && !later.end->only_if_waiting;
  if (later.heals) return traits.ended_by_heal;
  if (!traits.ended_by_start) return false;
  return later.started.nodes.size() == schedule.cluster.nodes ||
         (std::ranges::includes(later.started.nodes, hit.nodes) && hit.roving == 0);
}

// Once an operator's steps may have left fewer members than a partition has replicas, nobody can be
// spared.
std::vector<Held> held_by_operator(const Schedule& schedule, const Vocabulary& vocabulary,
                                   const std::vector<FiringTime>& times) {
  const ClusterOptions& cluster = schedule.cluster;
  const std::size_t founders = cluster.founders == 0 ? cluster.nodes : cluster.founders;
  std::size_t gone = 0;
  MonotonicTime first = kForever;
  for (std::size_t s = 0; s < schedule.timeline.size(); ++s) {
    const auto* inject = std::get_if<action::Inject>(&schedule.timeline[s].action);
    if (inject == nullptr || !inject->params.has("target")) continue;
    const FaultTraits traits = declared_traits(schedule.timeline[s], vocabulary);
    if (!traits.founds_cluster && !traits.removes_member) continue;
    const NodesHit hit = nodes_hit(inject->params.all().find("target")->second, schedule);
    gone += traits.founds_cluster ? founders : hit.nodes.size() + hit.roving;
    first = std::min(first, times[s].earliest);
  }
  if (gone == 0 || founders >= gone + schedule.node.partitioning.replication) return {};
  return {Held{.from = first, .roving = 1}};
}

}  // namespace

std::vector<Held> held_by_timeline(const Schedule& schedule, const Vocabulary& vocabulary) {
  const std::vector<FiringTime> times = firing_times(schedule, vocabulary);
  std::vector<Held> out = held_by_operator(schedule, vocabulary, times);
  const std::vector<FaultEnder> enders = fault_enders(schedule, vocabulary);
  for (std::size_t s = 0; s < schedule.timeline.size(); ++s) {
    const auto* inject = std::get_if<action::Inject>(&schedule.timeline[s].action);
    if (inject == nullptr) continue;
    const Vocabulary::Plugin* const plugin = find_plugin(vocabulary.faults, inject->fault);
    if (plugin == nullptr || plugin->nemesis.out.empty()) continue;
    // A rollout has no known end, and holding all its nodes would leave the nemesis nothing to do.
    if (plugin->traits.is_rolling && !plugin->traits.command.empty()) continue;
    const std::string param(plugin->nemesis.out);
    if (!inject->params.has(param)) continue;
    const NodesHit hit = nodes_hit(inject->params.all().find(param)->second, schedule);
    Held held{.from = times[s].earliest, .nodes = hit.nodes, .roving = hit.roving};
    if (times[s].is_exact && (inject->lasts || !plugin->ends))
      held.until = held.from + inject->lasts.value_or(0s);
    bool ends = inject->lasts || !plugin->ends;
    const FaultTraits traits = declared_traits(schedule.timeline[s], vocabulary);
    for (const FaultEnder& other : enders) {
      const auto [at, is_exact] = times[other.step];
      const bool follows =
          other.step > s ? !is_exact || at >= held.from : times[s].is_exact && at > held.from;
      if (!plugin->ends || !follows || !is_end(other, schedule.timeline[s], traits, hit, schedule))
        continue;
      ends = true;
      if (is_exact) held.until = std::min(held.until, at);
    }
    if (ends && held.until == kForever) held.untimed = schedule.timeline[s].label;
    out.push_back(std::move(held));
  }
  return out;
}

}  // namespace rejoin::sim
