// The reasons that protocols give for work that cannot go on. Nodes publish them only in the replay
// that explains a failure. See kAuditFacts in facts.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/fields.hpp"
#include "model/ids.hpp"

namespace rejoin::fact {

struct Waiting {
  enum class For : std::uint8_t {
    // A request is held, rejected or redirected.
    replicas,     // too few have answered for its level or its majority
    in_sync,      // a write needs all of these
    min_in_sync,  // these owners are out of sync
    leader,       // of the partition, or of the cluster
    lease,        // the primary has not heard the cluster's leader
    handover,
    redirect,
    start,  // the node has no store or no map yet
    fence,
    map,  // the request follows another map
    expiry,
    queue,
    // An election waits, or becomes necessary.
    votes,
    quorum,      // the leader steps down without one
    later_term,  // the leader steps down for it
    candidates,  // the replicas that may become the primary
    last_primary,
    // Data waits.
    sources,  // of a repair
    move,
  };
  For what{};
  RequestId request{};
  std::optional<PartitionId> partition{};  // of an election, none means the cluster's
  std::vector<NodeId> on{};                // the nodes that it has yet to hear from
  std::uint64_t needed = 0;                // of all the nodes that count
  REJOIN_FIELDS(what, request, partition, on, needed)
};

}  // namespace rejoin::fact
