// Draws and names one cycle of a history that has no valid order.
//
// Every order of the writes has some cycle, but not always the same one. This picks the cycle that
// assumes the least: if possible, only that the writes took effect in the order of the history.
// Each edge says what it assumes.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/history/transactions/analysis.hpp"

namespace rejoin::sim::history::transactions {

// `originals` turns the transactions of the refutations into those of the history. The violation
// stays as it is if no refutation can be explained edge by edge.
void add_likely_cycle(Violation& violation, const Analysis& analysis,
                      const std::vector<std::uint32_t>& originals,
                      const std::vector<Refutation>& refutations, Order order);

}  // namespace rejoin::sim::history::transactions
