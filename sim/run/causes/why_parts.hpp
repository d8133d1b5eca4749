// The parts from which why.cpp follows a write. The invariants of why.hpp apply. A function returns
// no links if its case does not apply.
#pragma once

#include <optional>
#include <vector>

#include "sim/run/causes/causal_log.hpp"
#include "sim/run/causes/links.hpp"

namespace rejoin::sim::why {

using Instant = CausalLog::Instant;
using Noted = CausalLog::Noted;

// Returns the span that includes that time.
[[nodiscard]] std::optional<Span> span_at(const std::vector<Span>& spans, MonotonicTime at);

// ---- Versions (why_versions.cpp) ----

// Explains why the write `won` was preferred to `lost`, by a replica or in the answer to a read.
[[nodiscard]] Links preference(const CausalLog& log, const Operation& lost, RequestId won,
                               bool in_read);
// The write `older` has survived `newer`, which had seen it, because its client tried it twice.
[[nodiscard]] Links retried_write(const CausalLog& log, const Operation& older,
                                  const Operation& newer, Instant now);

// A retry has made the write take effect again, after another one had replaced it.
[[nodiscard]] Links repeated_write(const CausalLog& log, const Operation& write, Instant now);

// ---- Hints (why_hints.cpp) ----

// `last` is the latest HintStored or HintEnded for an owner. A limit has ended that hint.
[[nodiscard]] Links dropped_hint(const CausalLog& log, const Noted& last);
// Says how far any other hint got.
[[nodiscard]] Links fate_of_hint(const CausalLog& log, const Noted& last, NodeId owner,
                                 Instant now);
// The cluster keeps hints, but stored none for a write that a node confirmed before its sync.
[[nodiscard]] Links of_late_sync(const CausalLog& log, const Noted& crash, RequestId write);
// Returns the node whose hint brought `write` to `owner` at that time, or nothing for another
// repair.
[[nodiscard]] std::vector<Address> hint_source(const CausalLog& log, RequestId write, NodeId owner,
                                               MonotonicTime at);

// ---- The end of a write (why_holders.cpp) ----

// No running member has the write. This says where its last copies were, and what became of them.
// If `known` already follows a node that lost the write, it leaves out the others.
[[nodiscard]] Links last_copies(const CausalLog& log, const Operation& write, Instant now,
                                const Links& known);

// ---- Repairs (limits.cpp) ----

// A time in which a node's repairs followed one another without a pause.
struct RepairSpell {
  Span time;
  PartitionId partition;  // of its last repair
  bool has_changed_data = false;
};
// Returns those that had begun by then, in order. Only the last one can still be running.
[[nodiscard]] std::vector<RepairSpell> repair_spells(const CausalLog& log, NodeId node,
                                                     MonotonicTime now);
// Less than one period of the most frequent pass lies in that time.
[[nodiscard]] Links rare_passes(const NodeOptions& options, Duration time);

// ---- Leaders and owners (why_leaders.cpp) ----

// A node took over the partition without an acknowledged write, and still lacks it.
[[nodiscard]] Links lossy_failover(const CausalLog& log, const Operation& write, Instant now);
// A node took over the key's partition after a wipe, before it had caught up.
[[nodiscard]] Links empty_leader(const CausalLog& log, const Key& key, Instant now);
// A former leader answered the read, and a successor had acknowledged the write.
[[nodiscard]] Links deposed_leader(const CausalLog& log, const Operation& read,
                                   const Operation& missed);
// A node that was no longer a member acknowledged the write as one of its owners.
[[nodiscard]] Links old_map(const CausalLog& log, const Operation& write);
// A change of the map left the write only on former owners.
[[nodiscard]] Links stranding_move(const CausalLog& log, const Operation& write, Instant now);
// A change of the map had made the node an owner.
[[nodiscard]] Links gained(const CausalLog& log, NodeId node, PartitionId partition,
                           MonotonicTime now);
// Whether the node was an owner in the newest map at that time.
[[nodiscard]] bool owned_at(const CausalLog& log, NodeId node, PartitionId partition,
                            MonotonicTime at);
// The node has the write in its Raft log, and has not applied it.
[[nodiscard]] Links only_in_log(const CausalLog& log, const Operation& write, NodeId node,
                                Instant now);
// The catch-up that began with `start`, a RepairStarted, still needed a snapshot.
[[nodiscard]] Links awaited_snapshot(const CausalLog& log, const Noted& start, Instant now);
// Counts the full copies that a follower needed in that time, and gives the reason for the last.
[[nodiscard]] Links full_copies_for(const CausalLog& log, NodeId follower, PartitionId partition,
                                    const Span& time);
// `node` lacks an unacknowledged write that is left on a follower which has stopped.
[[nodiscard]] Links stopped_follower(const CausalLog& log, const Operation& write, NodeId node,
                                     Instant now);

}  // namespace rejoin::sim::why
