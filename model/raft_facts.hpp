// The facts that Raft servers publish. model/facts.hpp has the rules for all facts.
#pragma once

#include <cstdint>
#include <vector>

#include "model/fields.hpp"
#include "model/ids.hpp"

namespace rejoin::fact {

// A node in one of its lives.
struct RaftServer {
  NodeId node;
  Incarnation incarnation;
  friend bool operator==(const RaftServer&, const RaftServer&) = default;
};
struct BecameLeader {
  GroupId group;
  Term term;
  // Whose votes it counted, its own included; empty: that is not told. In no digest, for it follows
  // from messages, which are.
  std::vector<RaftServer> voters{};
  REJOIN_FIELDS(group, term)
};
struct LostLeadership {
  GroupId group;
  Term term;
  REJOIN_FIELDS(group, term)
};
struct VoteGranted {
  GroupId group;
  Term term;
  NodeId candidate;
  Incarnation incarnation;
  REJOIN_FIELDS(group, term, candidate, incarnation)
};
// In this server's log (not necessarily durable yet). `digest` is of type and payload.
struct EntryAppended {
  GroupId group;
  LogIndex index;
  Term term;
  std::uint64_t digest = 0;
  // Of a configuration that a leader appends; else empty. In no digest: it follows from the entry.
  std::vector<RaftServer> voters{};
  // The two halves of `voters`, if that configuration is joint.
  std::vector<NodeId> outgoing{};
  std::vector<NodeId> incoming{};
  REJOIN_FIELDS(group, index, term, digest)
};
// `from` and all after it are gone.
struct LogTruncated {
  GroupId group;
  LogIndex from;
  REJOIN_FIELDS(group, from)
};
// Term: the server's own, now.
struct Committed {
  GroupId group;
  Term term;
  LogIndex index;
  // By a leader: whose durable copies of all entries up to `index` it counted, its own included;
  // else empty. In no digest, for it follows from messages, which are.
  std::vector<RaftServer> holders{};
  REJOIN_FIELDS(group, term, index)
};
struct EntryApplied {
  GroupId group;
  LogIndex index;
  Term term;
  std::uint64_t digest = 0;
  REJOIN_FIELDS(group, index, term, digest)
};
struct SnapshotInstalled {
  GroupId group;
  LogIndex index;
  Term term;
  REJOIN_FIELDS(group, index, term)
};
struct LogCompacted {
  GroupId group;
  LogIndex index;
  REJOIN_FIELDS(group, index)
};
// The log as read back from disk at a start: entries first..last survive.
struct LogRecovered {
  GroupId group;
  LogIndex snapshot;
  LogIndex last;
  Term term;
  std::vector<RaftServer> voters{};  // in force; in no digest, for it follows from the disk
  NodeId vote{};                     // in that term; likewise
  REJOIN_FIELDS(group, snapshot, last, term)
};

}  // namespace rejoin::fact
