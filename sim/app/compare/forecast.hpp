// Tells the user how long a comparison will take on this machine, with this build.
#pragma once

#include <string>

#include "sim/explore/compare/sizing.hpp"

namespace rejoin::app::compare_command {

// A line for standard error, or nothing if the comparison is quick. It may time one short run.
[[nodiscard]] std::string forecast_of(const sim::ComparisonSize& size, bool is_spread);

}  // namespace rejoin::app::compare_command
