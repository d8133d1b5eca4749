#include "sim/explore/shrink/retries.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/shrink/reductions.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

namespace {

// None: it waits for nothing.
std::optional<Schedule> with_longer_waits(const Schedule& schedule) {
  constexpr Duration kMore = 2s;
  return with_changed_steps(schedule, [&](Step& step) {
    auto* const after = std::get_if<trigger::After>(&step.trigger);
    auto* const quiet = std::get_if<trigger::Quiet>(&step.trigger);
    if (after != nullptr) after->delay += kMore;
    if (quiet != nullptr) quiet->length += kMore;
    return after != nullptr || quiet != nullptr;
  });
}

// Reads that follow at once wait for a while. None: there are none.
std::optional<Schedule> with_later_reads(const Schedule& schedule) {
  return with_changed_steps(schedule, [](Step& step) {
    constexpr Duration kWait = 5s;
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    const bool reads = operate != nullptr && operate->kind == OperationKind::read;
    if (!reads || !std::holds_alternative<trigger::Next>(step.trigger)) return false;
    step.trigger = trigger::After{kWait};
    return true;
  });
}

// Faults last longer, and what came at a time after the first of them was over comes later by as
// much: what was left out may have kept somebody away. None: no fault has an end.
std::optional<Schedule> with_longer_faults(const Schedule& schedule) {
  constexpr Duration kMore = 2s;
  Schedule out = schedule;
  MonotonicTime over = kForever;
  MonotonicTime now{};
  for (Step& step : out.timeline) {
    if (const auto* const at = std::get_if<trigger::At>(&step.trigger)) now = at->time;
    auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr || !inject->lasts) continue;
    over = std::min(over, now + *inject->lasts);
    *inject->lasts += kMore;
  }
  if (over == kForever) return std::nullopt;
  for (Step& step : out.timeline) {
    auto* const at = std::get_if<trigger::At>(&step.trigger);
    if (at != nullptr && at->time >= over) at->time += kMore;
  }
  return out;
}

// Every operation that may choose its coordinator asks that node. None: there is no such operation.
std::optional<Schedule> with_coordinator(const Schedule& schedule, NodeId node) {
  return with_changed_steps(schedule, [node](Step& step) {
    if (auto* const workload = std::get_if<action::Workload>(&step.action)) {
      return std::exchange(workload->via, node) != node;
    }
    auto* const operate = std::get_if<action::Operate>(&step.action);
    const bool chooses =
        operate != nullptr && !operate->direct && operate->kind != OperationKind::configure;
    return chooses && std::exchange(operate->via, node) != node;
  });
}

// Empty if the label still fits.
std::string name_for(const Step& step, const Schedule& original) {
  const auto before = algo::find(original.timeline, step.label, &Step::label);
  const auto* const was = before == original.timeline.end() ? nullptr : &before->action;
  if (const auto* const inject = std::get_if<action::Inject>(&step.action)) {
    const auto* const old = std::get_if<action::Inject>(was);
    const bool fits = step.origin == Step::Origin::nemesis
                          ? step.label.starts_with("nemesis-" + inject->fault + "-")
                          : old == nullptr || old->fault == inject->fault;
    return fits ? "" : inject->fault;
  }
  const auto* const operate = std::get_if<action::Operate>(&step.action);
  const auto* const old = std::get_if<action::Operate>(was);
  if (operate == nullptr || old == nullptr) return {};
  const bool names_other_node =
      old->via != operate->via && step.label.ends_with("-" + std::to_string(old->via.value));
  return std::string(names_other_node || old->kind != operate->kind ? to_name(operate->kind) : "");
}

}  // namespace

std::optional<Schedule> in_time(const Schedule& schedule, TreeMap<std::string, MonotonicTime> began,
                                Duration unit) {
  for (auto& [label, time] : began) {
    time = MonotonicTime((time.time_since_epoch() + unit - 1ns) / unit * unit);
  }
  return timed(schedule, began);
}

std::vector<Schedule> made_up_for(const Schedule& candidate,
                                  const TreeMap<std::string, MonotonicTime>& began) {
  std::vector<Schedule> out;
  for (const Duration unit : {Duration(1s), Duration(10ms)}) {
    if (auto kept = in_time(candidate, began, unit)) out.push_back(*std::move(kept));
  }
  if (auto slower = with_longer_waits(candidate)) out.push_back(*std::move(slower));
  if (auto later = with_later_reads(candidate)) out.push_back(*std::move(later));
  if (auto longer = with_longer_faults(candidate)) out.push_back(*std::move(longer));
  constexpr std::uint32_t kMost = 5;
  for (std::uint32_t n = 1; n <= std::min(candidate.cluster.nodes, kMost); ++n) {
    if (auto pinned = with_coordinator(candidate, NodeId(n))) out.push_back(*std::move(pinned));
  }
  // The removed part also shifted the draws of messages and timeouts; another seed may undo that.
  for (const std::uint64_t seed : {1U, 2U}) {
    if (seed != candidate.seed) out.emplace_back(candidate).seed = seed;
  }
  return out;
}

Schedule with_few_faults(const Schedule& schedule, std::size_t faults, std::uint64_t attempt) {
  DrawKey key{.seed = attempt, .domain = Domain::nemesis, .what = faults};
  const auto roll = [&key](std::size_t bound) {
    ++key.attempt;
    return static_cast<std::size_t>(below(rejoin::draw(key), bound));
  };
  const auto fault_at = [&schedule](std::size_t i) {
    return std::get_if<action::Inject>(&schedule.timeline[i].action);
  };
  std::vector<std::size_t> pool;
  std::vector<bool> dropped(schedule.timeline.size());
  for (std::size_t i = 0; i < dropped.size(); ++i) {
    dropped[i] = fault_at(i) != nullptr;
    if (dropped[i]) pool.push_back(i);
  }
  if (roll(2) == 0) {
    const std::string& one = fault_at(pool[roll(pool.size())])->fault;
    const std::string& other = fault_at(pool[roll(pool.size())])->fault;
    algo::erase_if(pool, [&](std::size_t i) {
      return fault_at(i)->fault != one && fault_at(i)->fault != other;
    });
  }
  const bool is_window = roll(2) == 0;
  const std::size_t first = roll(pool.size() - std::min(faults, pool.size()) + 1);
  for (std::size_t n = 0; n < faults && !pool.empty(); ++n) {
    const std::size_t kept = pool[is_window ? first : roll(pool.size())];
    dropped[kept] = false;
    std::erase(pool, kept);
  }
  // A fault without `for` keeps the later steps that may end it.
  FaultTraits open;
  for (std::size_t i = 0; i < dropped.size(); ++i) {
    const FaultTraits traits = traits_of(schedule.timeline[i]);
    if ((open.ended_by_start && traits.starts) || (open.ended_by_heal && traits.heals))
      dropped[i] = false;
    if (dropped[i] || fault_at(i) == nullptr || fault_at(i)->lasts) continue;
    open.ended_by_start |= traits.ended_by_start;
    open.ended_by_heal |= traits.ended_by_heal;
  }
  Schedule out = without_steps(schedule, dropped);
  out.seed = attempt;
  const Duration shift = roll(2) == 0 ? 0ms : 10ms * static_cast<int>(roll(100));
  for (Step& step : out.timeline) {
    auto* const at = std::get_if<trigger::At>(&step.trigger);
    if (at != nullptr && (std::holds_alternative<action::Inject>(step.action) ||
                          std::holds_alternative<action::End>(step.action)))
      at->time += shift;
  }
  return out;
}

std::optional<Schedule> relabeled(const Schedule& shrunk, const Schedule& original) {
  std::optional<Schedule> out;
  for (const Step& step : shrunk.timeline) {
    const std::string name = name_for(step, original);
    if (name.empty()) continue;
    std::vector<Step>& steps = (out ? *out : out.emplace(shrunk)).timeline;
    std::string label = name;
    for (int n = 2; algo::count(steps, label, &Step::label) != 0; ++n)
      label = name + "-" + std::to_string(n);
    const auto rename = [&](std::string& text) {
      if (text == step.label) text = label;
    };
    for (Step& each : steps) {
      if (each.label == step.label) each.origin = Step::Origin::file;  // It is no longer as drawn.
      rename(each.label);
      if (auto* const end = std::get_if<action::End>(&each.action)) rename(end->label);
      if (auto* const when = std::get_if<trigger::When>(&each.trigger)) rename(when->text);
    }
  }
  return out;
}

}  // namespace rejoin::sim
