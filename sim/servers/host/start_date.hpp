// The parameter `date`: when the wall clocks of real programs start.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "model/system.hpp"
#include "model/time.hpp"

namespace rejoin::sim::real {

// The start of the simulator's own wall clocks.
inline constexpr std::string_view kDefaultDate = "2024-01-01";
inline constexpr std::chrono::sys_days kDefaultDay = std::chrono::year(2024) / 1 / 1;
// Files are a year older than the start, and ZIP archives have no time before 1980. Nanoseconds
// overflow in 2262.
inline constexpr std::chrono::sys_days kFirstDay = std::chrono::year(1981) / 1 / 1;
inline constexpr std::chrono::sys_days kLastDay = std::chrono::year(2199) / 12 / 31;

// A sentence; empty: the date is valid.
[[nodiscard]] std::string problem_of_date(const SystemOptions& options);
// How far the clocks of programs are ahead of the simulator's own. 0 if the date is not valid.
[[nodiscard]] Duration date_shift(const SystemOptions& options);

}  // namespace rejoin::sim::real
