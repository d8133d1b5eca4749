// The facts that nodes publish only for checkers. See kAuditFacts in facts.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/fields.hpp"
#include "model/ids.hpp"
#include "model/record.hpp"
#include "model/time.hpp"

namespace rejoin::fact {

// A replica's state, as of the entry of that term (or epoch) and index.
struct StateReached {
  enum class Of : std::uint8_t { cluster, configuration, partition };
  Of of{};
  std::uint32_t id = 0;  // of the group, or the partition
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  std::uint64_t digest = 0;  // of a partition: without its records, which other facts show
  REJOIN_FIELDS(of, id, term, index, digest)
};
// The leader of that term would now answer a read without asking another server.
struct LeaseHeld {
  GroupId group;
  Term term;
  REJOIN_FIELDS(group, term)
};
struct HintsRecovered {
  std::vector<std::uint64_t> seqs;  // ascending
  REJOIN_FIELDS(seqs)
};

// A mechanism has set the timer of its next periodic pass.
struct PassScheduled {
  Duration after{};
  REJOIN_FIELDS(after)
};

// The node has stamped a write with this version, or has restored its hybrid clock to it.
struct HybridClockSet {
  Version version;
  bool is_restored = false;
  REJOIN_FIELDS(version, is_restored)
};

// The publishing leader proposes to remove a member that its failure detector considers down.
struct EvictionProposed {
  NodeId node;
  REJOIN_FIELDS(node)
};

// A client has begun a change by reading its context. OperationInvoked follows that read.
struct ContextRequested {
  RequestId change;
  REJOIN_FIELDS(change)
};

// A replica of a partition has learned this commit index from its leader, and will consider itself
// caught up when it has applied it. The message may have been delayed for any time.
struct CatchUpTargetSet {
  GroupId group;
  LogIndex index;
  REJOIN_FIELDS(group, index)
};

// The server's election timeout has expired, and it asks whether it could win.
struct PreVoteStarted {
  GroupId group;
  REJOIN_FIELDS(group)
};

// A coordinator has dropped a try of a write, because the client's deadline had passed.
struct RequestExpired {
  RequestId request;
  Duration overdue{};  // by the coordinator's wall clock
  REJOIN_FIELDS(request, overdue)
};

// The ledger publishes this for each message of a repair, in the name of its sender.
struct RepairSent {
  // One record, one entry of a log, or one chunk of a snapshot.
  struct Piece {
    Key key;  // It is empty unless the piece is a record.
    std::uint64_t digest = 0;
  };
  NodeId to;
  std::uint64_t bytes = 0;
  std::optional<PartitionId> partition{};  // It is set if the message moves data of a partition.
  std::vector<Piece> pieces{};
  bool begins_copy = false;
  bool is_snapshot = false;
  bool is_hint = false;
  // It has the current record for each change in a part of a log, so a transfer may repeat records.
  bool follows_changes = false;
  // The chunks of one transfer share this number. It is 0 if the message stands alone.
  std::uint64_t transfer = 0;
  bool is_last = false;  // The sender has nothing more for this transfer at the moment.
  REJOIN_FIELDS(to, bytes)
};

}  // namespace rejoin::fact
