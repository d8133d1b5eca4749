// Decides which runs a comparison makes next, so that it spends them where they matter.
//
// 1. Every candidate runs one seed. A disqualified candidate gets no further runs.
// 2. The others run three. One whose cheapest run costs a quarter more than the dearest run of the
//    best has clearly lost, and gets no further runs while that holds.
// 3. The rest run the same seeds, so that their medians are comparable: first six, which an
//    interval needs. The seeds double while one is tied with the best, unless their costs are
//    within 1%. The seeds of scaled runs also double until the interval of the best is within 10%
//    of its estimate.
// 4. Scaled runs are expensive, and their traffic often hardly varies. If the first two seeds of
//    the best agree within 1%, a clear loser stops after one seed, and a steady rival after two.
// 5. With incidents, all candidates run the same seeds, because each cell is a result.
// 6. After scaled runs, the best and those tied with it run once at full size. So does a cheaper
//    candidate whose estimate just misses a limit. If that changes the ranking, the race goes on.
//    A winner of several conditions runs the shortest first. If that estimate was accurate, it
//    skips the others in which it is far from all limits.
// 7. Last, a run that disqualifies a candidate is repeated to find the cause.
#pragma once

#include <vector>

#include "sim/explore/compare/compare.hpp"

namespace rejoin::sim {

// Steps 2 to 5. Empty if no candidate needs another seed.
[[nodiscard]] std::vector<CompareTask> next_seeds(const ComparisonRecord& record);
// Step 6, with the last condition first, because that is usually the longest.
[[nodiscard]] std::vector<CompareTask> next_confirmations(const ComparisonRecord& record);
// Step 7.
[[nodiscard]] std::vector<CompareTask> next_explanations(const ComparisonRecord& record);

}  // namespace rejoin::sim
