// What `rejoin explain` tells of recorded runs: the chain of events, and the contrast with a twin.
#pragma once

#include <cstddef>
#include <vector>

#include "sim/rerun/recording.hpp"

namespace rejoin::sim::explaining {

// ---- chain.cpp ----
// The few operations that the failure is about, in order of invocation.
[[nodiscard]] std::vector<const Operation*> operations_in(const RunRecord& record,
                                                          const Explanation::Failure& failure,
                                                          std::size_t most = 4);
// From the faults `causes` to the failure.
[[nodiscard]] Explanation::Chain chain_of(const Recording& run, const Explanation::Failure& failure,
                                          const Labels& causes,
                                          const std::vector<Labels>& minimal_sets);

// ---- contrast.cpp ----
struct Twins {
  const Recording& original;
  const Recording& twin;
};
// `without`: the faults that the twin lacks.
[[nodiscard]] Explanation::Contrast contrast_of(const Twins& runs,
                                                const Explanation::Failure& failure,
                                                const Labels& without);

}  // namespace rejoin::sim::explaining
