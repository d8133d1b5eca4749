// Repeats a run with its periodic passes at the worst moment, because nobody chooses when a fault
// comes.
//
// A pass that begins just before a fault ends may still be waiting for its peer when it does, and
// then repairs at once. The worst pass is the last one that has given up by then. So the pass moves
// back from the end of the fault until the repair has to wait for the next.
//
// Invariant: every result is that of a real run, which `fetch.pass-at` and `fetch.pass-turn`
// reproduce.
#pragma once

#include <string>

#include "model/comparison_record.hpp"
#include "model/tree_map.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

// Returns the goal's times that are longer at another phase than in `first`, the schedule's run.
// There is no search if that run disqualifies its candidate whatever those times are.
[[nodiscard]] TreeMap<std::string, WorstPhase> worst_phases(const Schedule& schedule,
                                                            const RunOptions& options,
                                                            const Goal& goal,
                                                            const ComparedRun& first);

}  // namespace rejoin::sim
