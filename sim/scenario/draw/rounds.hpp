// Draws a seed of `nemesis.rounds`. A round has one main fault, load around it, up to two other
// faults at its critical moments, and then waits until the replicas agree.
//
// Invariants:
// 1. The main faults are dealt like cards, so that a few consecutive seeds have all of them.
// 2. Outages are shorter than `notices-after`, a little longer, or long enough for other timeouts.
// 3. Every step has an `at`, or waits for an event right after one that has.
#pragma once

#include "sim/scenario/draw/draw.hpp"

namespace rejoin::sim {

// As draw_steps.
[[nodiscard]] std::optional<NemesisDraw> draw_rounds(const Nemesis& nemesis,
                                                     const Vocabulary& vocabulary,
                                                     const Schedule& schedule,
                                                     const Variation& variation);

}  // namespace rejoin::sim
