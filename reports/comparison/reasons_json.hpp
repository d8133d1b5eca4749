// The members of a comparison's JSON that give the evidence for its reasons.
#pragma once

#include <optional>

#include "model/comparison_record.hpp"
#include "reports/json.hpp"

namespace rejoin::reports {

// Each of these is null, or an empty array, if there is nothing to tell.
[[nodiscard]] Json time_json(const std::optional<TimeSplit>& split);
[[nodiscard]] Json bottlenecks_json(const ComparisonRecord& record,
                                    const RankedCandidate& candidate);
[[nodiscard]] Json rematch_json(const ComparisonRecord& record, const RankedCandidate& candidate);

}  // namespace rejoin::reports
