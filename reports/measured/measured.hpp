// The measurements of a scenario over its trials: statistics, confidence intervals and verdicts.
//
// Invariants:
// 1. An expectation is judged by the measured value. The interval only shows how far to trust it.
// 2. A trial without a value misses every expectation, because the others would be a biased sample.
#pragma once

#include <vector>

#include "model/measurement.hpp"
#include "model/run_record.hpp"

namespace rejoin::reports {

// Sets RunRecord::measured of the first trial. A single trial also gets the verdict. With
// `expectations` false, nothing is missed.
void add_measured(const Measurements& measurements, const Schedule& schedule, bool expectations,
                  std::vector<RunRecord>& trials);

}  // namespace rejoin::reports
