// Faults that begin earlier or end later, so that they cover an operation whatever its exact time.
#include <algorithm>

#include "sim/explore/shrink/reductions.hpp"

namespace rejoin::sim {

std::vector<Schedule> with_margins(const Schedule& schedule, std::size_t step) {
  std::vector<Schedule> out;
  // A kept operation has a random time, which the workload has to reach. Its kind is random too,
  // unless the mix has only one.
  const auto* const load = std::get_if<action::Workload>(&schedule.timeline[step].action);
  if (load != nullptr && load->keep) {
    for (const auto& [kind, share] : load->mix) {
      auto& steady = std::get<action::Workload>(out.emplace_back(schedule).timeline[step].action);
      steady.mix = {{kind, Share{.ppm = 1'000'000}}};
      if (steady.lasts) *steady.lasts += 5s;
    }
  }
  const auto* const fault = std::get_if<action::Inject>(&schedule.timeline[step].action);
  if (fault == nullptr) return out;
  const auto* const start = std::get_if<trigger::At>(&schedule.timeline[step].trigger);
  const auto offer = [&](Duration before, Duration after) {
    Step& wider = out.emplace_back(schedule).timeline[step];
    if (start != nullptr) wider.trigger = trigger::At{start->time - before};
    if (fault->lasts) std::get<action::Inject>(wider.action).lasts = *fault->lasts + before + after;
  };
  for (const Duration margin : {Duration(100ms), Duration(1s), Duration(5s)}) {
    const Duration before =
        start == nullptr ? 0ns : std::min(margin, start->time.time_since_epoch());
    if (fault->lasts) offer(0ns, margin);
    if (before != 0ns) offer(before, 0ns);
    if (fault->lasts && before != 0ns) offer(before, margin);
  }
  return out;
}

}  // namespace rejoin::sim
