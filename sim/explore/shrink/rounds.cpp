#include "sim/explore/shrink/rounds.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

namespace shrinking_rounds {
namespace {

struct Round {
  std::size_t begin = 0;  // positions in the timeline
  std::size_t end = 0;
  Duration length{};
};

std::vector<Round> rounds_before_last(const Schedule& schedule) {
  std::vector<Round> out;
  std::size_t begin = 0;
  MonotonicTime start{};
  bool has_fault = false;
  for (std::size_t n = 0; n < schedule.timeline.size(); ++n) {
    const Step& step = schedule.timeline[n];
    has_fault = has_fault || std::holds_alternative<action::Inject>(step.action);
    if (!awaits_replicas(step)) continue;
    const auto* const at = std::get_if<trigger::At>(&step.trigger);
    const MonotonicTime end = at == nullptr ? start : std::max(start, at->time);
    if (has_fault) out.push_back({begin, n + 1, end - start});
    begin = n + 1;
    start = end;
    has_fault = false;
  }
  if (!has_fault && !out.empty()) out.pop_back();
  return out;
}

// With `keeps_members`, a round that adds or removes a node keeps that step and its wait, because
// the members decide who owns a key.
Schedule without_rounds(Schedule schedule, std::size_t from, std::size_t count,
                        bool keeps_members) {
  const std::vector<Round> rounds = rounds_before_last(schedule);
  std::vector<bool> is_dropped(schedule.timeline.size());
  for (std::size_t r = from; r < from + count; ++r) {
    const Round& round = rounds[r];
    const auto* const last = std::get_if<trigger::At>(&schedule.timeline[round.end - 1].trigger);
    const std::optional<MonotonicTime> start =
        last == nullptr ? std::nullopt : std::optional(last->time - round.length);
    bool has_kept = false;
    for (std::size_t n = round.begin; n < schedule.timeline.size(); ++n) {
      Step& step = schedule.timeline[n];
      auto* const at = std::get_if<trigger::At>(&step.trigger);
      if (at != nullptr && start && at->time > *start)
        at->time = std::max<MonotonicTime>(*start, at->time - round.length);
      if (n >= round.end) continue;
      const FaultTraits traits = traits_of(step);
      const bool is_kept = keeps_members && (traits.adds_member || traits.removes_member);
      has_kept = has_kept || is_kept;
      is_dropped[n] = !is_kept && !(has_kept && awaits_replicas(step));
    }
  }
  return without_steps(schedule, is_dropped);
}

Schedule with_only_key(Schedule schedule, const Key& key) {
  std::vector<bool> is_dropped;
  for (Step& step : schedule.timeline) {
    auto* const operate = std::get_if<action::Operate>(&step.action);
    const auto* const load = std::get_if<action::Workload>(&step.action);
    if (operate != nullptr) {
      // The operation keeps its time.
      const auto before = algo::find(operate->keys, key) - operate->keys.begin();
      operate->every *= before + 1;
      algo::erase_if(operate->keys, [&key](const Key& each) { return each != key; });
    }
    is_dropped.push_back(operate != nullptr ? operate->keys.empty()
                                            : load != nullptr && algo::count(load->keys, key) == 0);
  }
  return without_steps(schedule, is_dropped);
}

std::size_t unguarded_losses(const Schedule& schedule) {
  return static_cast<std::size_t>(algo::count_if(schedule.timeline, [](const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    const FaultSpec* const fault = inject == nullptr ? nullptr : Faults::find(inject->fault);
    if (fault == nullptr || inject->if_tolerated) return false;
    return fault->traits.removes_member ||
           (fault->nemesis.destroys != nullptr && fault->nemesis.destroys(inject->params));
  }));
}

}  // namespace
}  // namespace shrinking_rounds

const Removal& removal_of_rounds() {
  static const Removal rounds{
      "rounds",
      [](const Schedule& schedule) {
        return shrinking_rounds::rounds_before_last(schedule).size();
      },
      [](const Schedule& schedule, std::size_t from, std::size_t count) {
        return std::optional(shrinking_rounds::without_rounds(schedule, from, count, false));
      }};
  return rounds;
}

Schedule without_unfired(const Schedule& schedule,
                         const TreeMap<std::string, MonotonicTime>& began) {
  std::vector<bool> is_dropped;
  is_dropped.reserve(schedule.timeline.size());
  for (const Step& step : schedule.timeline) is_dropped.push_back(!began.contains(step.label));
  return without_steps(schedule, is_dropped);
}

std::vector<Schedule> guesses_of_rounds(const Schedule& schedule, const Key& key) {
  const std::size_t rounds = removal_of_rounds().size(schedule);
  const Schedule last = shrinking_rounds::without_rounds(schedule, 0, rounds, true);
  std::vector<Schedule> out;
  const auto add = [&](const Schedule& guess) {
    if (weight_of(guess) < weight_of(schedule)) out.push_back(guess);
  };
  if (!key.empty()) add(shrinking_rounds::with_only_key(last, key));
  add(last);
  if (!key.empty() && weight_of(last) < weight_of(schedule))
    add(shrinking_rounds::with_only_key(schedule, key));
  return out;
}

std::optional<Schedule> without_idle_steps(const Schedule& schedule) {
  const std::vector<Step>& steps = schedule.timeline;
  std::vector<bool> is_idle(steps.size());
  for (std::size_t n = 0; n + 1 < steps.size(); ++n) {
    is_idle[n] = std::holds_alternative<action::Wait>(steps[n].action) &&
                 !awaits_replicas(steps[n]) &&
                 std::holds_alternative<trigger::At>(steps[n + 1].trigger);
  }
  if (algo::count(is_idle, true) == 0) return std::nullopt;
  return without_steps(schedule, is_idle);
}

bool keeps_protections(const Schedule& candidate, const Schedule& original) {
  if (capabilities_of(original).has_node_options) return true;
  const bool has_same_nodes = candidate.cluster.nodes == original.cluster.nodes &&
                              candidate.cluster.founders == original.cluster.founders;
  return (has_same_nodes || !hides_spares(original.cluster)) &&
         shrinking_rounds::unguarded_losses(candidate) <=
             shrinking_rounds::unguarded_losses(original);
}

}  // namespace rejoin::sim
