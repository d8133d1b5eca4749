// The order of candidates for real programs, whose runs take seconds. It makes the runs cheap
// first, and does not try again to remove or to change a part that has proved necessary.
#pragma once

#include "sim/explore/shrink/shrinker.hpp"

namespace rejoin::sim {

[[nodiscard]] Shrinker::Outcome shrink_frugally(Shrinker& shrinker);

// Its first phase for a timeline with rounds: it cuts the run after the violation, drops whole
// rounds, and then reduces faults and keys.
void shrink_rounds(Shrinker& shrinker);

}  // namespace rejoin::sim
