// Says why a candidate of a comparison loses.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "model/records/comparison_record.hpp"

namespace rejoin::reports {

// Over the seeds that all candidates of its condition have run, so that it can be compared with
// theirs. None if no run measured it.
[[nodiscard]] std::optional<std::int64_t> candidate_median(const ComparisonRecord& record,
                                                           const RankedCandidate& candidate,
                                                           const std::string& metric);
// The rule by which it loses: `does not converge`. Empty for a winner.
[[nodiscard]] std::string defeat_words(const Goal& goal, const RankedCandidate& candidate);
// The behaviour behind that: `hints are kept for 3h; the outage is 6h`. Empty if none is known.
[[nodiscard]] std::string defeat_cause(const ComparisonRecord& record,
                                       const Recommendation& condition,
                                       const RankedCandidate& candidate);

}  // namespace rejoin::reports
