// Warnings about settings that a replication strategy with a leader does not use.
#pragma once

#include <string>
#include <vector>

#include "model/schedule.hpp"

namespace rejoin::sim {

void add_unused_settings(const Schedule& schedule, std::vector<std::string>& warnings);

}  // namespace rejoin::sim
