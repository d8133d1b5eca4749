// The limits of a recommendation, as the member `caveats` of the JSON report.
#pragma once

#include "model/comparison_record.hpp"
#include "reports/json.hpp"

namespace rejoin::reports {

[[nodiscard]] Json caveats_json(const ComparisonRecord& record);

}  // namespace rejoin::reports
