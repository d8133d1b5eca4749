// The names and addresses under which the services of a Compose project reach each other.
#pragma once

#include "sim/app/deployments/compose_project.hpp"

namespace rejoin::app::deployments {

// Fills in the instances of each service, and its `localhost`.
void read_names(const Json& model, std::vector<Service>& services, Notes& notes);

}  // namespace rejoin::app::deployments
