// A schedule that is saved goes into a folder of its own, and names what lies beside the scenario:
// a program, a library, a judge.
#pragma once

#include <string>

#include "model/schedule.hpp"

namespace rejoin::sim {

// Its folders as a file in `folder` names them. Empty: in full.
void name_folders_from(const std::string& folder, Schedule& schedule);

}  // namespace rejoin::sim
