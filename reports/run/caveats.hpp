// The warnings and other caveats below a verdict. The terminal, the page and the playground all
// take them from here.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "model/run_record.hpp"
#include "reports/scope.hpp"

namespace rejoin::reports {

// Returns a line for everything that limits the meaning of a verdict. `sums` and `worst` are those
// of all the trials.
[[nodiscard]] std::vector<std::string> run_caveats(std::span<const RunRecord> trials,
                                                   const ScopeReport& sums, Verdict worst);
// Whether any of those lines is a warning.
[[nodiscard]] bool has_warnings(std::span<const RunRecord> trials);

[[nodiscard]] bool had_effect(const FaultRecord& fault);

}  // namespace rejoin::reports
