// The volumes, bind mounts, configs and secrets of a Compose project. Simulated nodes share no
// disk, so a project whose services exchange files is rejected.
#pragma once

#include "sim/init/deployments/compose_project.hpp"

namespace rejoin::app::deployments {

// Fills in `volumes`, `mounts` and `files`. Commands and variables must have been read.
[[nodiscard]] Outcome read_storage(const ComposeProject& project, std::vector<Service>& services,
                                   Notes& notes);

// Rejects a store that mounts the socket of a container engine, and notes other roles that do.
[[nodiscard]] Outcome check_engine_sockets(const Json& model, const std::vector<Role>& roles,
                                           Notes& notes);

}  // namespace rejoin::app::deployments
