// The real time that shrinking or explaining a failure may take if the user sets no limit.
#pragma once

#include <optional>

#include "model/roles.hpp"
#include "model/schedule.hpp"
#include "model/system.hpp"
#include "sim/explore/time_limit.hpp"

namespace rejoin::sim {

// It counts the time of all jobs together. None: the number of runs is limit enough.
[[nodiscard]] inline std::optional<Duration> default_budget(const Schedule& schedule) {
  if (capabilities_of(schedule).is_predictable) return std::nullopt;
  if (has_rounds(schedule)) return 90s;
  return has_trait(schedule.cluster.system, &SystemSpec::is_program) ? Duration(45s) : 5min;
}

// The limit begins now.
[[nodiscard]] inline TimeLimit limit_of(std::optional<Duration> time_max) {
  if (!time_max) return {};
  return TimeLimit(std::chrono::floor<std::chrono::milliseconds>(*time_max));
}

// The default budget allows this many runs, however slow they are.
inline constexpr std::uint64_t kBudgetRunsMin = 15;

}  // namespace rejoin::sim
