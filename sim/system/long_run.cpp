#include "sim/system/long_run.hpp"

#include <algorithm>
#include <variant>

#include "model/algo.hpp"

namespace rejoin::sim {

std::uint64_t expected_operations(const action::Workload& workload) {
  if (!workload.lasts) return workload.operations.value_or(0);
  using Wide = unsigned __int128;
  const auto lasts = static_cast<Wide>(workload.lasts->count());
  const Wide count =
      workload.rate_per_hour != 0
          ? lasts * workload.rate_per_hour / static_cast<Wide>(Duration(1h).count())
          : lasts / static_cast<Wide>(std::max<Duration>(workload.think.min, 1ns).count()) *
                workload.clients;
  return static_cast<std::uint64_t>(std::min<Wide>(count, UINT64_MAX));
}

Duration planned_length(const action::Workload& workload) {
  if (workload.lasts) return *workload.lasts;
  return Duration(1h) / static_cast<std::int64_t>(workload.rate_per_hour) *
         static_cast<std::int64_t>(expected_operations(workload));
}

bool is_long_run(const Schedule& schedule) {
  constexpr std::uint64_t kHistoryMax = 1'000'000;
  if (!capabilities_of(schedule).has_node_options) return false;
  return !schedule.preload.empty() || algo::any_of(schedule.timeline, [](const Step& step) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    return workload != nullptr && expected_operations(*workload) > kHistoryMax;
  });
}

bool omits_history(const Schedule& schedule) {
  constexpr std::uint64_t kKeptMax = 20'000;
  std::uint64_t operations = 0;
  for (const Step& step : schedule.timeline) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    if (workload != nullptr) operations += expected_operations(*workload);
  }
  return operations > kKeptMax && is_long_run(schedule);
}

std::uint64_t prorated(std::uint64_t bytes, Duration measured, Duration wanted) {
  using Wide = unsigned __int128;
  if (measured <= 0ns) return 0;
  return static_cast<std::uint64_t>(Wide{bytes} * static_cast<Wide>(wanted.count()) /
                                    static_cast<Wide>(measured.count()));
}

}  // namespace rejoin::sim
