// The directory of --keep-files.
#pragma once

#include <optional>
#include <string>

#include "sim/app/cli/load.hpp"
#include "sim/rerun/workers.hpp"

namespace rejoin::app {

// Creates the directory, and never replaces or deletes a file. Returns text for standard error.
[[nodiscard]] std::optional<std::string> prepare_kept_files(const std::string& directory,
                                                            const Job& job);

// The same work, which leaves the files of each seed in DIRECTORY/seed-N, and those of the checkup
// in DIRECTORY/incident-NAME. Replays of saved failures and the runs of the shrinker leave none.
[[nodiscard]] sim::Work keeping_files(sim::Work work, std::string directory);

}  // namespace rejoin::app
