// Accounts for every key of a Compose project that the conversion does not read.
#pragma once

#include "sim/init/deployments/compose_project.hpp"

namespace rejoin::app::deployments {

// Adds one note for all keys that have no effect in a simulation, and one for each other key,
// known or not. Looks only at the given services, and never shows a value.
void note_other_keys(const Json& model, const Words& services, Notes& notes);

}  // namespace rejoin::app::deployments
