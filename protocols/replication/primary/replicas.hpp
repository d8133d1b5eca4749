// The component of `replicate: primary`. It registers this process, gives each partition the role
// that the cluster's state assigns, and routes requests and messages.
//
// A process takes no role before it has applied its own registration, so it never acts on a state
// that is older than its start.
#pragma once

#include <memory>

#include "protocols/replication/primary/settings.hpp"
#include "protocols/replication/replication.hpp"

namespace rejoin::replication::primary {

[[nodiscard]] std::unique_ptr<Component> make_replicas(const ReplicationParts& parts,
                                                       const Settings& settings);

// See ReplicationSpec::force.
void force_sole_primary(ForcedCluster& cluster);

}  // namespace rejoin::replication::primary
