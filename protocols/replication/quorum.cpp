// Replication between equal peers, as in Dynamo. The coordinator (protocols/coordinator) serves the
// clients, and the sync manager (protocols/sync) runs the mechanisms.
#include "protocols/partitioning/placement.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/sync_manager.hpp"

namespace rejoin::replication::quorum {

namespace {

std::unique_ptr<Component> make(const ReplicationParts& parts, const Params& /*params*/) {
  auto sync =
      std::make_unique<SyncManager>(parts.machine, parts.bus, parts.self, parts.options.sync,
                                    parts.options.partitioning.replication, parts.cluster,
                                    parts.store, parts.gate, parts.coordination);
  if (is_staged(parts.options.partitioning)) sync->take_part_in_moves();
  if (parts.options.membership.remove_after != Duration::zero()) sync->expect_replacements();
  return sync;
}

[[maybe_unused]] const bool registered = Replications::add(
    {.name = "quorum",
     .help = "any node coordinates a request, and waits for as many owners as its level asks for",
     .details = "There is no leader. `versions` and `conflict` order concurrent writes, and the "
                "mechanisms in `sync` repair the replicas. The guarantees are those of the "
                "mechanisms.",
     .make = &make,
     .founding_files = [](NodeId /*self*/, const ClusterState& /*first*/,
                          const NodeOptions& /*options*/) { return sync_founding_files(); }},
    Rank::core);

}  // namespace

}  // namespace rejoin::replication::quorum
