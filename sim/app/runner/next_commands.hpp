// The flags of the commands that the report of a run suggests.
#pragma once

#include <vector>

#include "model/schedule.hpp"
#include "reports/run/report.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

[[nodiscard]] reports::TextOptions run_text_options(const Selection& selection,
                                                    const std::vector<RunRecord>& trials,
                                                    const Schedule& schedule);

}  // namespace rejoin::app
