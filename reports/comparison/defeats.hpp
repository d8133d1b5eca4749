// Says why a candidate of a comparison loses.
#pragma once

#include <string>

#include "model/comparison_record.hpp"

namespace rejoin::reports {

// The rule by which it loses: `does not converge`. Empty for a winner.
[[nodiscard]] std::string defeat_words(const Goal& goal, const RankedCandidate& candidate);
// The measurements behind that, and the settings that reruns have confirmed: `transfer takes 38s
// against 7s: fetch.throttle=1MB throttles the repair`. Empty if neither is known.
[[nodiscard]] std::string defeat_cause(const ComparisonRecord& record,
                                       const Recommendation& condition,
                                       const RankedCandidate& candidate);
// The `Why:` of the run that disqualifies it, without the final full stop. It may be empty.
[[nodiscard]] std::string defeat_evidence(const ComparisonRecord& record,
                                          const RankedCandidate& candidate);
// A cell of the matrix: `ok`, or the harm in a few words, such as `50 keys never repaired`.
[[nodiscard]] std::string harm_words(const ComparisonRecord& record, const RankedCandidate& result);

}  // namespace rejoin::reports
