#include "sim/scenario/draw/time_warp.hpp"

#include <algorithm>
#include <array>

#include "model/capabilities.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

namespace time_warp {
namespace {

constexpr std::uint64_t kOperationsMax = 20'000;

std::int64_t turns_of(const action::Operate& operate) {
  const std::size_t clients = operate.client.is_none() ? std::max(operate.clients, 1U) : 1;
  return static_cast<std::int64_t>((operate.keys.size() + clients - 1) / clients);
}

// The time for which a fault is in force, or a load is paced.
Duration length_of(const Step& step) {
  if (const auto* const inject = std::get_if<action::Inject>(&step.action))
    return inject->lasts.value_or(0ns);
  if (const auto* const operate = std::get_if<action::Operate>(&step.action))
    return operate->every * turns_of(*operate);
  const auto* const load = std::get_if<action::Workload>(&step.action);
  if (load == nullptr) return {};
  if (load->lasts) return *load->lasts;
  const auto count = static_cast<std::int64_t>(load->operations.value_or(0));
  if (load->rate_per_hour != 0)
    return Duration(1h) / static_cast<std::int64_t>(load->rate_per_hour) * count;
  return (load->think.min + load->think.max) / 2 * (count / std::max(load->clients, 1U));
}

// The time for which the next step waits.
Duration blocking_time(const Step& step) {
  const auto* const operate = std::get_if<action::Operate>(&step.action);
  const auto* const load = std::get_if<action::Workload>(&step.action);
  const bool blocks =
      (operate != nullptr && !operate->background) || (load != nullptr && !load->background);
  return blocks ? length_of(step) : 0ns;
}

bool changes_faults(const Step& step) {
  return std::holds_alternative<action::Inject>(step.action) ||
         std::holds_alternative<action::End>(step.action);
}

class Warp {
 public:
  Warp(Schedule& schedule, const NemesisDice& dice)
      : steps_(schedule.timeline),
        starts_(nominal_starts(steps_)),
        dice_(dice),
        is_costly_(!capabilities_of(schedule).has_node_options) {
    for (std::size_t n = 0; n < steps_.size(); ++n) {
      const Duration end = starts_[n] + length_of(steps_[n]);
      instants_[starts_[n]];
      instants_[end];
      if (changes_faults(steps_[n])) changes_.insert({starts_[n], end});
    }
    for (std::size_t n = 0; n < steps_.size(); ++n) protect(n);
    // The cluster forms, and takes its first writes, before the first fault.
    limit(0ns, changes_.empty() ? 0ns : *changes_.begin(), Freedom::longer);
    const Duration left = schedule.limits.virtual_time - instants_.rbegin()->first;
    growth_max_ = std::max<Duration>(left / 2 / std::ssize(instants_), 0ns);
    // A real program pays for each second, even if nothing happens.
    if (is_costly_) growth_max_ = std::min<Duration>(growth_max_, 30s);
    draw_gaps();
  }

  void apply() {
    Duration done{};  // when the previous step completes
    for (std::size_t n = 0; n < steps_.size(); ++n) {
      Step& step = steps_[n];
      const Duration start = warped(starts_[n]);
      const Duration blocking = blocking_time(step);
      if (auto* const at = std::get_if<trigger::At>(&step.trigger)) at->time = MonotonicTime(start);
      if (auto* const after = std::get_if<trigger::After>(&step.trigger))
        after->delay = start - done;
      const Duration length = length_of(step);
      stretch(n, length, warped(starts_[n] + length) - start);
      done = warped(starts_[n] + blocking);
    }
  }

 private:
  enum class Freedom : std::uint8_t { any, longer, none };
  // The gap is the one that ends at the instant.
  struct Instant {
    Freedom gap = Freedom::any;
    Duration growth_max = kNoLimit;
    Duration warped{};
  };

  std::uint64_t below(std::uint64_t bound) {
    return rejoin::below(draw(dice_.key("around.times", ++draws_)), bound);
  }
  [[nodiscard]] Duration warped(Duration nominal) const { return instants_.at(nominal).warped; }

  void limit(Duration from, Duration until, Freedom freedom) {
    for (auto each = instants_.upper_bound(from); each != instants_.end() && each->first <= until;
         ++each)
      each->second.gap = std::max(each->second.gap, freedom);
  }

  // A workload keeps its pace, so a gap gives it at most kOperationsMax more operations.
  void limit_load(const action::Workload& load, Duration start, Duration length) {
    const Duration pause =
        load.rate_per_hour != 0
            ? Duration(1h) / static_cast<std::int64_t>(load.rate_per_hour)
            : ((load.think.min + load.think.max) / 2 + 1ms) / std::max(load.clients, 1U);
    const Duration most = std::min<Duration>(pause, 1s) * static_cast<std::int64_t>(kOperationsMax);
    for (auto each = instants_.upper_bound(start); each != instants_.upper_bound(start + length);
         ++each)
      each->second.growth_max = std::min(each->second.growth_max, most);
  }

  void protect(std::size_t n) {
    const Duration start = starts_[n];
    const auto later = changes_.upper_bound(start);
    const Duration changed = later == changes_.begin() ? 0ns : *std::prev(later);
    const auto* const operate = std::get_if<action::Operate>(&steps_[n].action);
    if (operate != nullptr && !changes_key(operate->kind)) limit(changed, start, Freedom::longer);
    if (const auto* const load = std::get_if<action::Workload>(&steps_[n].action))
      limit_load(*load, start, length_of(steps_[n]));
    if (std::holds_alternative<trigger::Quiet>(steps_[n].trigger))
      limit(start - std::get<trigger::Quiet>(steps_[n].trigger).length, start, Freedom::none);
    if (!std::holds_alternative<trigger::When>(steps_[n].trigger)) return;
    limit(changed, start, Freedom::none);
    for (std::size_t other = 0; other < steps_.size(); ++other) {
      const Duration end = starts_[other] + length_of(steps_[other]);
      if (starts_[other] <= start && start < end) limit(start, end, Freedom::longer);
    }
    // A step with `at` may end the fault that the event depends on.
    const auto is_timed = [](const Step& step) {
      return std::holds_alternative<trigger::At>(step.trigger);
    };
    if (std::any_of(steps_.begin() + static_cast<std::ptrdiff_t>(n), steps_.end(), is_timed))
      limit(start, instants_.rbegin()->first, Freedom::longer);
  }

  void draw_gaps() {
    // In sixteenths. The last two are for a cure that only raises a limit.
    constexpr std::array<std::int64_t, 10> kFactors = {1, 4, 8, 12, 24, 32, 64, 128, 256, 1024};
    Duration nominal{};
    Duration now{};
    for (auto& [time, instant] : instants_) {
      const Duration gap = time - std::exchange(nominal, time);
      const std::size_t choices = kFactors.size() - (is_costly_ ? 2 : 0);
      const std::int64_t factor = kFactors[static_cast<std::size_t>(below(choices))];
      const Duration drawn = gap / 1600 * factor * static_cast<std::int64_t>(75 + below(51));
      Duration length = std::chrono::ceil<std::chrono::milliseconds>(
          std::min(drawn, gap + std::min(growth_max_, instant.growth_max)));
      // Half of the gaps stay, so that the story can still be recognized. In the first one, the
      // cluster forms.
      const bool stays =
          below(2) == 0 || instant.gap == Freedom::none || time == instants_.begin()->first;
      if (stays || (instant.gap == Freedom::longer && length < gap)) length = gap;
      instant.warped = now += length;
    }
  }

  void stretch(std::size_t n, Duration was, Duration is) {
    const auto scaled = [&](std::uint64_t count) {
      const auto wanted = static_cast<std::uint64_t>(static_cast<unsigned __int128>(count) *
                                                     static_cast<std::uint64_t>(is.count()) /
                                                     static_cast<std::uint64_t>(was.count()));
      return std::clamp<std::uint64_t>(wanted, 1, std::max(count, kOperationsMax));
    };
    Action& action = steps_[n].action;
    if (auto* const inject = std::get_if<action::Inject>(&action);
        inject != nullptr && inject->lasts)
      inject->lasts = is;
    if (auto* const load = std::get_if<action::Workload>(&action);
        load != nullptr && !load->keep && was != is) {
      if (load->lasts) load->lasts = is;
      if (load->operations) load->operations = scaled(*load->operations);
    }
    auto* const operate = std::get_if<action::Operate>(&action);
    if (operate == nullptr || operate->keys.empty()) return;
    if (operate->kind == OperationKind::write && was < is) {
      add_keys(n, scaled(operate->keys.size()));
    } else if (was != is) {
      operate->every = std::chrono::ceil<std::chrono::microseconds>(is / turns_of(*operate));
    } else if (operate->kind == OperationKind::write && was == 0ns && may_grow(n) &&
               below(4) == 0) {
      add_keys(n, std::min<std::uint64_t>(operate->keys.size() << (1 + below(is_costly_ ? 2 : 3)),
                                          kOperationsMax));
    }
  }

  // More writes take more time, which neither a `when` nor the processor may have.
  [[nodiscard]] bool may_grow(std::size_t n) const {
    constexpr std::uint64_t kLargeBytes = 64U << 10U;
    if (std::get<action::Operate>(steps_[n].action).value_bytes > kLargeBytes) return false;
    const auto next = std::find_if(
        steps_.begin() + static_cast<std::ptrdiff_t>(n) + 1, steps_.end(), [](const Step& step) {
          return changes_faults(step) || std::holds_alternative<trigger::When>(step.trigger);
        });
    return next == steps_.end() || !std::holds_alternative<trigger::When>(next->trigger);
  }

  // A read of all the keys of that step also gets the new ones.
  void add_keys(std::size_t n, std::uint64_t count) {
    std::vector<Key>& keys = std::get<action::Operate>(steps_[n].action).keys;
    const TreeSet<Key> old(keys.begin(), keys.end());
    std::vector<Key> more;
    while (keys.size() + more.size() < count)
      more.push_back("more" + std::to_string(n + 1) + '-' + std::to_string(more.size() + 1));
    keys.insert(keys.end(), more.begin(), more.end());
    for (std::size_t later = n + 1; later < steps_.size(); ++later) {
      auto* const read = std::get_if<action::Operate>(&steps_[later].action);
      if (read != nullptr && read->kind == OperationKind::read && read->every == 0ns &&
          std::ranges::includes(TreeSet<Key>(read->keys.begin(), read->keys.end()), old))
        read->keys.insert(read->keys.end(), more.begin(), more.end());
    }
  }

  std::vector<Step>& steps_;
  const std::vector<Duration> starts_;
  const NemesisDice& dice_;
  const bool is_costly_;
  TreeMap<Duration, Instant> instants_;  // by nominal time
  TreeSet<Duration> changes_;            // at which a fault begins or ends
  Duration growth_max_{};                // of each gap
  std::uint64_t draws_ = 0;
};

}  // namespace
}  // namespace time_warp

std::vector<Duration> nominal_starts(const std::vector<Step>& timeline) {
  std::vector<Duration> out;
  TreeMap<std::string, Duration> ends;
  Duration now{};
  for (const Step& step : timeline) {
    if (const auto* const at = std::get_if<trigger::At>(&step.trigger))
      now = at->time.time_since_epoch();
    if (const auto* const after = std::get_if<trigger::After>(&step.trigger)) now += after->delay;
    if (const auto* const quiet = std::get_if<trigger::Quiet>(&step.trigger)) now += quiet->length;
    if (const auto* const when = std::get_if<trigger::When>(&step.trigger);
        when != nullptr && when->what == trigger::When::What::ended)
      now = std::max(now, ends[when->text]);
    out.push_back(now);
    ends[step.label] = now + time_warp::length_of(step);
    now += time_warp::blocking_time(step);
  }
  return out;
}

void warp_times(Schedule& schedule, const NemesisDice& dice) {
  if (!schedule.timeline.empty()) time_warp::Warp(schedule, dice).apply();
}

}  // namespace rejoin::sim
