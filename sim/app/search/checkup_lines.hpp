// The checkup as `rejoin fuzz` presents it: its errors of input, and the lines that it prints.
#pragma once

#include <string>

#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/fuzz.hpp"

namespace rejoin::app {

// Returns text for standard error if an incident cannot be run as it is written.
[[nodiscard]] std::string problems_of_checkup(const Job& job);

// Sets the options that concern the checkup. Each line goes to standard output, or to standard
// error if a report takes that. The other arguments must outlive the search.
void report_checkup(sim::FuzzOptions& options, const FuzzCommand& command, const Job& job,
                    Outputs& outputs, ProgressLine& progress);

}  // namespace rejoin::app
