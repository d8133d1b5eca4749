// Looks for the limits of a recommendation, once the ranking is final:
//
// 1. Each winner runs the standard hazards, and an external one also a short search. If some harm
//    it, the other qualifying candidates run those too, from the cheapest on, until one does
//    better.
// 2. If a hazard harms them all, the winners run it again with settings that may be a remedy.
// 3. If the question has little data, runs with more keys show how the costs grow.
// 4. Incidents with deletes run again without tombstones.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/explore/compare/compare.hpp"

namespace rejoin::sim {

struct CaveatSearch {
  Caveats found;                   // It has only what the finished runs prove.
  std::vector<CompareTask> tasks;  // Call again when these have finished.
};
[[nodiscard]] CaveatSearch find_caveats(const ComparisonRecord& record,
                                        const std::vector<std::vector<Scenario>>& scenarios,
                                        const FinishedRuns& finished);

// Runs one of those tasks.
[[nodiscard]] ComparedRun variant_run(const Scenario& scenario, const CompareTask& task,
                                      const CompareOptions& options);

}  // namespace rejoin::sim
