// Writes roles as the `cluster` of a scenario. A key or variable that all nodes of a role share
// goes to the role, and the rest to `per-node`.
#pragma once

#include "sim/init/deployments/deployments.hpp"
#include "sim/init/deployments/service.hpp"

namespace rejoin::app::deployments {

// The first role is the store. Every service that another starts after must be in some role.
[[nodiscard]] ImportedCluster cluster_of(const std::vector<Role>& roles, Notes notes);

}  // namespace rejoin::app::deployments
