#include "sim/explore/shrink/lighter.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/shrink/reductions.hpp"

namespace rejoin::sim {

namespace lighter {
namespace {

// Null if the step does not end by itself after some time.
Duration* length_of(Step& step) {
  std::optional<Duration>* lasts = nullptr;
  if (auto* const inject = std::get_if<action::Inject>(&step.action)) lasts = &inject->lasts;
  if (auto* const load = std::get_if<action::Workload>(&step.action)) lasts = &load->lasts;
  return lasts != nullptr && *lasts ? &**lasts : nullptr;
}

bool replace(Duration& old, Duration now) {
  return std::exchange(old, now) != now;
}

}  // namespace
}  // namespace lighter

std::optional<Schedule> with_only_check(const Schedule& schedule, const std::string& check) {
  Schedule out = schedule;
  algo::erase_if(out.check_params, [&check](const auto& each) { return each.first != check; });
  const bool has_changed =
      algo::erase_if(out.check, [&check](const std::string& each) { return each != check; }) != 0;
  return has_changed ? std::optional(std::move(out)) : std::nullopt;
}

std::optional<Schedule> with_small_values(const Schedule& schedule) {
  return with_changed_steps(schedule, [](Step& step) {
    if (auto* const operate = std::get_if<action::Operate>(&step.action))
      return std::exchange(operate->value_bytes, 0) != 0;
    auto* const load = std::get_if<action::Workload>(&step.action);
    return load != nullptr && std::exchange(load->value_size, {}).max != 0;
  });
}

std::optional<Schedule> with_short_waits(const Schedule& schedule, Duration longest) {
  TreeMap<MonotonicTime, MonotonicTime> moved;
  for (Step step : schedule.timeline) {
    const auto* const at = std::get_if<trigger::At>(&step.trigger);
    if (at == nullptr) continue;
    moved[at->time] = {};
    if (const Duration* const length = lighter::length_of(step)) moved[at->time + *length] = {};
  }
  MonotonicTime before{};
  MonotonicTime now{};
  for (auto& [time, earlier] : moved)
    earlier = now += std::min(time - std::exchange(before, time), longest);
  return with_changed_steps(schedule, [&](Step& step) {
    const auto shorten = [longest](Duration& wait) {
      return lighter::replace(wait, std::min(wait, longest));
    };
    Duration* const length = lighter::length_of(step);
    if (auto* const at = std::get_if<trigger::At>(&step.trigger)) {
      const MonotonicTime start = moved.at(at->time);
      const bool is_shorter =
          length != nullptr && lighter::replace(*length, moved.at(at->time + *length) - start);
      return std::exchange(at->time, start) != start || is_shorter;
    }
    auto* const after = std::get_if<trigger::After>(&step.trigger);
    const bool is_sooner = after != nullptr && shorten(after->delay);
    return (length != nullptr && shorten(*length)) || is_sooner;
  });
}

std::optional<Schedule> with_round_times(const Schedule& schedule, Duration unit) {
  const auto round = [unit](Duration& time) {
    return lighter::replace(time, (time + unit - 1ns) / unit * unit);
  };
  return with_changed_steps(schedule, [&round](Step& step) {
    Duration* const length = lighter::length_of(step);
    bool has_changed = length != nullptr && round(*length);
    if (auto* const after = std::get_if<trigger::After>(&step.trigger))
      has_changed = round(after->delay) || has_changed;
    if (auto* const at = std::get_if<trigger::At>(&step.trigger)) {
      Duration time = at->time.time_since_epoch();
      has_changed = round(time) || has_changed;
      at->time = MonotonicTime(time);
    }
    return has_changed;
  });
}

}  // namespace rejoin::sim
