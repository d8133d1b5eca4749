// The line that says how far a search is.
#pragma once

#include <string>

#include "sim/app/cli/terminal.hpp"
#include "sim/explore/fuzz/fuzz.hpp"

namespace rejoin::app {

// `seeds: 1,200 of 10,000, 240 seeds/s, 0:36 left, no-stale-read x3`.
[[nodiscard]] std::string progress_text(const sim::FuzzProgress& progress);

// Whether the search has run long enough to tell that it will take at least half a minute.
[[nodiscard]] bool is_long_search(const sim::FuzzProgress& progress);

// A quick build also recommends `./dev install`, once in a process, if the search is long.
void show_search(ProgressLine& line, const sim::FuzzProgress& progress);

}  // namespace rejoin::app
