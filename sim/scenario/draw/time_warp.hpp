// Stretches and shortens the times of a timeline, without changing the order of its events.
//
// Every step gets a nominal time, at which it would start if requests and events took no time. The
// starts and ends of the steps cut that time into gaps, and each gap is scaled on its own. Loads
// keep their pace, so a longer outage misses more writes.
//
// Invariants:
// 1. A read has at least as much time after the last change of the faults as the file gives it.
// 2. The time from a fault to a later `when` stays as it is, and no fault that is in force at a
//    `when` gets shorter. The awaited event therefore still comes.
#pragma once

#include <vector>

#include "model/schedule.hpp"
#include "sim/scenario/draw/dice.hpp"

namespace rejoin::sim {

// In the order of the steps.
[[nodiscard]] std::vector<Duration> nominal_starts(const std::vector<Step>& timeline);

void warp_times(Schedule& schedule, const NemesisDice& dice);

}  // namespace rejoin::sim
