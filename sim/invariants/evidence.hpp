// Evidence: the words in which invariants tell a stranger what happened.
//
// Invariants:
// 1. Lines are ordered by time, those of one instant in the order in which they were added.
// 2. Each line is `TIME WHO: WHAT`, with the time in seconds of the run.
// 3. Each line is an EvidenceItem, from which the search for a cause starts.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/listing.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

class Evidence {
 public:
  // Adds a line without data, so its text is searched for the names of requests and nodes.
  Evidence& add(MonotonicTime at, std::string_view who, std::string_view what);
  // These add a line whose text is only printed. Follow them with `citing` if it names a request.
  Evidence& add_event(MonotonicTime at, NodeId node, std::string_view what);
  Evidence& add_event(MonotonicTime at, ClientId client, std::string_view what);
  Evidence& add_event(MonotonicTime at, std::string_view who, std::string_view what);
  // Adds any kind of item. This sets its `time` and `text`.
  Evidence& add_item(EvidenceItem item, std::string_view who, std::string_view what);
  // Adds an item without a line, which stands for Finding::says.
  Evidence& add_summary(MonotonicTime at, NodeId node);
  // Its invocation and, unless it is open, its end. Of a write that the world knows better.
  Evidence& add(const Operation& operation);
  // Each known write that the answer to `read` shows.
  Evidence& add_observed(const Operation& read, const World& world);
  // What the node's store held for the key at that time.
  Evidence& add_held(MonotonicTime at, NodeId node, const Key& key, const World& world);

  // These extend the item that was added last, which must exist.
  Evidence& citing(const std::vector<RequestId>& requests);
  Evidence& citing_held(const ShadowRecord* record);
  Evidence& with_peers(const std::vector<NodeId>& nodes);
  // Sets the Raft group of all items so far.
  Evidence& in_group(GroupId group);

  [[nodiscard]] EvidenceLines lines(int time_digits = 3) const;

 private:
  EvidenceLines lines_;
};

// Builds Finding::fields. Names are in snake case, and stable like any other JSON key.
class Details {
 public:
  Details& add(std::string name, std::string value);
  Details& add(std::string name, std::uint64_t value);
  Details& add(std::string name, NodeId node);
  // Lists are separated by commas.
  Details& add(std::string name, const std::vector<NodeId>& nodes);
  // As `NAME_ns`.
  Details& add(const std::string& name, MonotonicTime time);
  // The request id as `NAME`, and `NAME_acknowledged_ns` if its client has the acknowledgement.
  Details& write(const std::string& name, const Operation& write);
  // `read` (the request id), `result`, and where they exist `value` and `observed` (the writes).
  Details& read(const Operation& read);

  [[nodiscard]] TreeMap<std::string, std::string> take() { return std::move(fields_); }

 private:
  TreeMap<std::string, std::string> fields_;
};

// Whether the operation is a read that returned a value or NOT FOUND.
[[nodiscard]] inline bool is_answered_read(const Operation& operation) {
  return operation.kind == OperationKind::read &&
         (operation.result == ResultKind::value || operation.result == ResultKind::not_found);
}

// Whether a replica is catching up with its partition's leader. It may go back to an older version
// on the way, when it truncates or replays its log.
[[nodiscard]] inline bool follows_leader(const fact::RecordWritten& written, const World& world) {
  return written.cause == fact::WriteCause::repair && world.has_primaries();
}

// The code of a read that missed a write: `not-found` if its answer shows no write at all, else
// `old-version`. Both begin with `direct-` for a direct read.
[[nodiscard]] std::string stale_read_code(const Operation& read);
// What a read returned: seen_text of the writes that it shows, or else its value or `NOT FOUND`.
[[nodiscard]] std::string returned_text(const Operation& read, const World& world);

// `"v"`.
[[nodiscard]] std::string quoted(const Value& value);
// `write of "v" (client-1/17)` or `delete (client-1/18)`, or the bare id of an unknown write.
[[nodiscard]] std::string version_text(RequestId id, const World& world);
// `"v" (client-1/17)`, `a deletion (client-1/18)` or `nothing`: what a read saw.
[[nodiscard]] std::string seen_text(const std::vector<RequestId>& observed, const World& world);
// What a node's store holds, in the words of seen_text.
[[nodiscard]] std::string held_text(const ShadowRecord* record, const World& world);
// `a repair` or `a client's write`.
[[nodiscard]] std::string write_cause_text(const fact::RecordWritten& written);
// `node-1, node-2 and node-3`.
[[nodiscard]] std::string list_text(const std::vector<std::string>& items);
[[nodiscard]] std::string list_text(const std::vector<NodeId>& nodes);
// The node that answered a read.
[[nodiscard]] NodeId server_of(const Operation& read);
// `a direct read of key-125 at node-3` or `a read of key-125 at level quorum through node-1`.
[[nodiscard]] std::string read_text(const Operation& read);

}  // namespace rejoin::sim
