#include "sim/scenario/read/nemesis/lengths.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "sim/scenario/read/nemesis/omissions.hpp"

namespace rejoin::sim {

namespace fault_lengths {
namespace {

// Every default fault window, and the storm of a round, lasts at least this long.
constexpr Duration kShortMax = 6s;

bool has_own_range(const NemesisFault& fault) {
  return fault.has_own_length && fault.lasts;
}

Duration longest_of(const NemesisFault& fault) {
  return fault.lasts.value_or(DurationRange{}).max + follow_up_time(fault);
}

bool is_confined(const NemesisFault& fault, const Nemesis& nemesis) {
  return nemesis.mode == Nemesis::Mode::bounded && needs_window(fault);
}

// Rounds, and the faults of an unbounded nemesis, may outlast `until`.
bool has_end(const Nemesis& nemesis) {
  return nemesis.rounds == 0 && nemesis.mode != Nemesis::Mode::unbounded;
}

bool is_long(const NemesisFault& fault, const Nemesis& nemesis) {
  const DurationRange range = fault.lasts.value_or(DurationRange{});
  if (range.max > kShortMax) return true;
  const Duration least = range.min + follow_up_time(fault);
  if (!has_end(nemesis)) return 2 * least > kShortMax;
  const Duration span = nemesis.until - nemesis.from;
  return fault.every.min + longest_of(fault) > span ||
         2 * least > (is_confined(fault, nemesis) ? std::min(nemesis.epoch.min, span) : span);
}

void reject(const NemesisFault& fault, const std::string& limit, const std::string& remedy,
            Problems& problems) {
  const Duration restarts = follow_up_time(fault);
  problems.add(fault.mark,
               "`" + fault.name + "` may last " + rejoin::to_text(longest_of(fault) - restarts) +
                   (restarts == 0s ? "" : ", and " + rejoin::to_text(restarts) + " to restart") +
                   ", but " + limit,
               remedy + ", or shorten its `for`");
}

void fit_until(const NemesisFault& fault, Nemesis& nemesis, Problems& problems) {
  const Duration span = nemesis.until - nemesis.from;
  const Duration longest = longest_of(fault);
  const MonotonicTime ample = nemesis.from + fault.every.max + longest;
  if (!nemesis.has_fixed_end) {
    if (fault.every.min + longest > span) nemesis.until = ample;
  } else if (longest > span) {
    reject(fault, "the nemesis has only " + rejoin::to_text(span) + " between `from` and `until`",
           "raise `nemesis.until` to " + rejoin::to_text(ample.time_since_epoch()), problems);
  }
}

void fit_windows(const NemesisFault& fault, bool is_given, Nemesis& nemesis, Problems& problems) {
  DurationRange& window = nemesis.epoch;
  const Duration longest = longest_of(fault);
  if (is_given && longest > window.max) {
    reject(fault, "`fault-window` is at most " + rejoin::to_text(window.max),
           "remove or raise `nemesis.fault-window`, set `nemesis.mode: outages`", problems);
  } else if (fault.is_long && longest > window.min) {
    // An injection is seldom due at the very start of a window.
    const Duration least = is_given ? longest : longest + std::min(fault.every.max, longest);
    window = {least, is_given ? window.max : least + (window.max - window.min)};
  }
}

}  // namespace
}  // namespace fault_lengths

bool needs_window(const NemesisFault& fault) {
  const NemesisSpec& spec = fault.plugin->nemesis;
  return !spec.out.empty() || spec.alone || spec.after != NemesisSpec::After::nothing;
}

Duration follow_up_time(const NemesisFault& fault) {
  return fault.plugin->nemesis.after == NemesisSpec::After::nothing || fault.is_guarded ? 0s : 3s;
}

Duration shortest_length(const NemesisFault& fault) {
  // Draws are rounded down to milliseconds.
  return fault.has_own_length && fault.lasts
             ? std::max(rounded_draw(fault.lasts->min), kShortestStrike)
             : kShortestStrike;
}

bool affects_processes(const NemesisFault& fault) {
  const Vocabulary::Plugin& plugin = *fault.plugin;
  return plugin.fault_class != "network" && plugin.fault_class != "clock" &&
         (takes_out(plugin) || needs_window(fault));
}

bool is_long_host_outage(const NemesisFault& fault) {
  return fault.is_long && fault.plugin->fault_class == "host" && affects_processes(fault);
}

void make_room_for_lengths(Nemesis& nemesis, const Tree& section, Problems& problems) {
  using namespace fault_lengths;
  for (const NemesisFault& fault : nemesis.faults) {
    if (has_own_range(fault) && has_end(nemesis)) fit_until(fault, nemesis, problems);
  }
  for (NemesisFault& fault : nemesis.faults)
    fault.is_long = has_own_range(fault) && is_long(fault, nemesis);
  for (const NemesisFault& fault : nemesis.faults) {
    if (has_own_range(fault) && is_confined(fault, nemesis))
      fit_windows(fault, section.find("fault-window") != nullptr, nemesis, problems);
  }
}

MonotonicTime start_with_room(MonotonicTime due, Duration length,
                              const std::vector<TimeSlot>& slots, bool may_advance) {
  MonotonicTime earlier = due;
  for (const TimeSlot& slot : slots) {
    const MonotonicTime latest = slot.until - length;
    if (latest < slot.from) continue;
    if (latest >= due) return std::max(due, slot.from);
    earlier = latest;
  }
  return may_advance ? earlier : due;
}

TimeSlot fault_window(MonotonicTime from, Duration length, const std::vector<Held>& held,
                      const Nemesis& nemesis) {
  const TimeSlot window{from, std::min(from + length, nemesis.until)};
  Duration least{};
  for (const NemesisFault& fault : nemesis.faults) {
    if (fault.is_long && needs_window(fault))
      least = std::max(least, shortest_length(fault) + follow_up_time(fault));
  }
  if (least == 0s) return window;
  std::vector<Held> outages = held;
  algo::stable_sort(outages, {}, &Held::from);
  TimeSlot out = window;
  for (const Held& each : outages) {
    const MonotonicTime back = each.until == kForever ? kForever : each.until + nemesis.rest.min;
    if (each.from >= out.until || back <= out.from) continue;
    if (each.from - out.from >= least) return {out.from, each.from};
    if (back > nemesis.until - least) return window;
    out = {back, std::min(back + length, nemesis.until)};
  }
  return out;
}

bool LongOutages::admit(const NemesisFault& fault, const NodesHit& victims, TimeSlot time) {
  const auto collides = [&](const Outage& other) {
    if (time.until < other.time.from || time.from > other.time.until) return false;
    return victims.roving != 0 || other.victims.roving != 0 ||
           std::ranges::find_first_of(victims.nodes, other.victims.nodes) != victims.nodes.end();
  };
  if (algo::any_of(outages_, collides) && affects_processes(fault)) return false;
  if (is_long_host_outage(fault) && !fault.when) outages_.push_back({victims, time});
  return true;
}

Duration rounded_draw(Duration value) {
  return value < 10ms ? value : std::chrono::duration_cast<std::chrono::milliseconds>(value);
}

}  // namespace rejoin::sim
