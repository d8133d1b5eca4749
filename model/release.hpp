// Which rejoin this is, for reports and saved failures.
#pragma once

#include <string_view>

namespace rejoin {

inline constexpr std::string_view kVersion = "0.1.0";

// Equal schedules have equal digests within one simulation version. Raise it when a change alters
// tests/oracles/digests/scenarios.txt. Files that record no version have version 1.
inline constexpr int kSimulationVersion = 24;

}  // namespace rejoin
