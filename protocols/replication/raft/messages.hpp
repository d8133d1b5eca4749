// How a replica asks the leader of its group to be added, and learns where it stands.
// Both messages may be lost, duplicated or late. The replica asks until it is satisfied.
#pragma once

#include "model/message.hpp"
#include "protocols/raft/messages.hpp"

namespace rejoin::replication::groups {

struct ReplicaRequest {
  static constexpr MessageKind kind{Channel::sync, 96};
  PartitionId partition;
  raft::ServerId server;
  Epoch epoch;  // when the sender's map last changed the partition
  REJOIN_FIELDS(partition, server, epoch)
};

// Sent only by a leader whose configuration is committed, and whose map is at least as new.
struct ReplicaReply {
  static constexpr MessageKind kind{Channel::sync, 97};
  PartitionId partition;
  raft::ServerId server;  // as in the request
  Epoch epoch;
  Term term;
  LogIndex commit;
  raft::Configuration configuration;
  REJOIN_FIELDS(partition, server, epoch, term, commit, configuration)
};

}  // namespace rejoin::replication::groups
