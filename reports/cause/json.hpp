// A cause for scripts and for the page. sim/manual/reference/causes.md documents its keys.
#pragma once

#include "model/records/cause.hpp"
#include "reports/json.hpp"

namespace rejoin::reports {

[[nodiscard]] Json cause_json(const FailureCause& cause);

}  // namespace rejoin::reports
