// The lines of `fuzz --out jsonl`.
#pragma once

#include <string>

#include "sim/explore/trial.hpp"

namespace rejoin::app {

// A line does not depend on the number of workers, so shards can be joined. The line of an
// incident of the checkup has its name in place of a seed.
[[nodiscard]] std::string json_line(const std::string& scenario, const sim::Trial& trial,
                                    const std::string& incident = {});
[[nodiscard]] std::string interruption_line(const std::string& scenario);

}  // namespace rejoin::app
