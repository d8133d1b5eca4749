// The parts from which why.cpp puts its causes together. The invariants of why.hpp apply.
#pragma once

#include <functional>

#include "sim/run/causes/causal_log.hpp"

namespace rejoin::sim::why {

using Cause = ReadDiagnosis::Cause;
using Instant = CausalLog::Instant;
using Noted = CausalLog::Noted;

// ---- Phrases (why_words.cpp) ----

// Introduces the reason for which a replica rejected a write.
inline constexpr const char* kWhichKept = ", which kept ";

[[nodiscard]] inline bool is_unserved(const Operation& operation) {
  return operation.result == ResultKind::none || operation.result == ResultKind::unavailable;
}
// `write` or `delete`.
[[nodiscard]] std::string noun_of(const Operation& write);
// `client-1 wrote key-7 in step T3, acknowledged at 46.028s`.
[[nodiscard]] std::string opening(const Operation& write);
[[nodiscard]] std::string was_down(NodeId node, const Span& down);
[[nodiscard]] std::string never_reached(NodeId node, const Span& down, const Operation& write);
// No message ever carried a preloaded write, so there is no chain of events to follow.
[[nodiscard]] std::string of_preloaded(const CausalLog& log, const Operation& write, NodeId node,
                                       Instant now);
// Why the repair that began with `start` did not fetch the key from a source that had it.
[[nodiscard]] std::string why_not_fetched(const CausalLog& log, const Noted& start, const Key& key);

// The text as a further sentence, after a full stop.
[[nodiscard]] std::string sentence(std::string text);
// Several replicas often reject a write for the same reason, which is then given once.
void add_sentence(std::string& summary, const std::string& text);

// ---- Hints (why_hints.cpp) ----

// `last` is the latest HintStored or HintEnded. The text continues a sentence about the owner.
[[nodiscard]] std::string fate_of_hint(const CausalLog& log, const Noted& last, Instant now);

// Why a node that syncs periodically had confirmed a write that it lost in `crash`, in parentheses.
// Empty unless the cluster keeps hints, and none was stored for that write.
[[nodiscard]] std::string of_late_sync(const CausalLog& log, const Noted& crash, RequestId write);

// Names what brought `write` to `owner` at that time: `a repair`, or `a hint from node-1`.
[[nodiscard]] std::string repair_or_hint(const CausalLog& log, RequestId write, NodeId owner,
                                         MonotonicTime at);

// ---- Leaders (why_leaders.cpp) ----

// Whether a node had the write, or a newer one, at that instant.
using Holds = std::function<bool(NodeId, Instant)>;

// The first node that took over the partition without an acknowledged write, and still lacks it.
[[nodiscard]] std::optional<Cause> lossy_failover(const CausalLog& log, const Operation& write,
                                                  Instant now, const Holds& holds);

// Empty unless a node took over the key's partition after a wipe, before it had caught up.
[[nodiscard]] std::string empty_leader(const CausalLog& log, const Key& key, Instant now);

// Empty unless a former leader answered the read, and a successor had acknowledged the write.
[[nodiscard]] std::string deposed_leader(const CausalLog& log, const Operation& read,
                                         const Operation& missed);

// The span that includes that time.
[[nodiscard]] std::optional<Span> span_at(const std::vector<Span>& spans, MonotonicTime at);

// The change of the map that left the write only on former owners.
[[nodiscard]] std::optional<Cause> stranding_move(const CausalLog& log, const Operation& write,
                                                  Instant now, const Holds& holds);

// Set if the node has the write in its Raft log, and has not applied it.
[[nodiscard]] std::optional<Cause> only_in_log(const CausalLog& log, const Operation& write,
                                               NodeId node, Instant now);

// Empty unless the catch-up that began with `start`, a RepairStarted, still needed a snapshot.
[[nodiscard]] std::string awaited_snapshot(const CausalLog& log, const Noted& start, Instant now);

// `node-2 needed 3 full copies ...`, and the reason for the last. Empty if there was none in that
// time.
[[nodiscard]] std::string full_copies_for(const CausalLog& log, NodeId follower,
                                          PartitionId partition, const Span& time);

// Set if `node` lacks an unacknowledged write that is left on a follower which has stopped.
[[nodiscard]] std::optional<Cause> stopped_follower(const CausalLog& log, const Operation& write,
                                                    NodeId node, Instant now);

}  // namespace rejoin::sim::why
