// The lines that `rejoin fuzz` prints while its checkup runs.
#pragma once

#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/fuzz.hpp"

namespace rejoin::app {

// Sets the options that concern the checkup. Each line goes to standard output, or to standard
// error if a report takes that. The other arguments must outlive the search.
void report_checkup(sim::FuzzOptions& options, const FuzzCommand& command, const Job& job,
                    Outputs& outputs, ProgressLine& progress);

}  // namespace rejoin::app
