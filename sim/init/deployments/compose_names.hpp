// The names and addresses under which the services of a Compose project reach each other.
#pragma once

#include "sim/init/deployments/compose_project.hpp"

namespace rejoin::app::deployments {

// Fills in the instances of each service, and its `localhost`.
void read_names(const Json& model, std::vector<Service>& services, Notes& notes);

// Every node also has an address of rejoin's. Drops a static address that is one of those, or
// rejects it if it is another node's and the file relies on it.
[[nodiscard]] Outcome settle_addresses(const Json& model, const std::vector<Role>& roles,
                                       Notes& notes);

}  // namespace rejoin::app::deployments
