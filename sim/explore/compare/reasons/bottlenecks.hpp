// Finds the settings that hold the losers of a comparison back, once the ranking is final:
//
// 1. The run that shows a defeat is repeated with each of a few levers (levers.hpp). A lever is a
//    bottleneck if it ends a failure, or closes a quarter of the gap to the limit or the winner. A
//    shorter time must show in the parts on which the lever acts.
// 2. If the best rerun still disqualifies the candidate, the search goes on from that run. A lever
//    that only reduces a failure counts if later ones end it.
// 3. The candidate competes again with the best changes, on as many seeds as a race would give it.
//
// The constants below bound the number of runs.
#pragma once

#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "sim/explore/compare/compare.hpp"

namespace rejoin::sim {

inline constexpr std::size_t kLeversMax = 4;  // in each step
inline constexpr std::size_t kLeverStepsMax = 3;
inline constexpr std::size_t kRerunCandidatesMax = 16;
inline constexpr std::size_t kSlowRerunCandidatesMax = 3;  // if runs are long, or external

struct BottleneckSearch {
  Reruns found;                    // It has only what the finished runs prove.
  std::vector<CompareTask> tasks;  // Call again when these have finished.
};
[[nodiscard]] BottleneckSearch find_bottlenecks(const ComparisonRecord& record,
                                                const std::vector<std::vector<Scenario>>& scenarios,
                                                const FinishedRuns& finished, bool are_runs_long);

}  // namespace rejoin::sim
