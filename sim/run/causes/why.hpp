// Why a read missed a write, or a node lacks one: the first link that broke between the write and
// the copy. `rejoin run` and `rejoin explain` both print it.
//
// Invariants:
// 1. Every statement follows from the causal log (causal_log.hpp). If the log does not show a
//    cause, a link says that it is unknown.
// 2. The result depends only on events up to the moment in question, so a replay that stops there
//    gives the same links as a whole run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

class CausalLog;
class World;

struct Span {
  MonotonicTime from{};
  std::optional<MonotonicTime> until;  // none: it has not ended
};

// A stale read, and the write that it should have returned.
struct WrongRead {
  RequestId read;
  RequestId missed;
  Key key;
};

// `read` has returned, and `missed` is a write of its key.
[[nodiscard]] std::vector<CauseLink> why_read_missed(const CausalLog& log, const Operation& read,
                                                     const Operation& missed);
// Why the violation's node, or else the owners, lacked the write at the time of the violation.
// Empty if they had it, or if the system does not show what its nodes store.
[[nodiscard]] std::vector<CauseLink> why_nodes_lack(const CausalLog& log, const Operation& write,
                                                    const Violation& violation);

// Returns the links for a node that nothing repairs, if it was down for long enough to be certain
// that it missed the write.
[[nodiscard]] std::vector<CauseLink> missed_while_down(const Operation& write, NodeId node,
                                                       const Span& down);

// The text of why_read_missed, for the one case that needs no log: the node was down long enough
// to miss the only write of the key, and nothing repairs. Empty in every other case. `down` is the
// last time that the node that answered was down.
[[nodiscard]] std::string why_without_log(const Schedule& schedule, const World& world,
                                          const Span& down, const Operation& read);

// Fills in the `why` of these reads in the record, and in the events of `options` if there are any,
// by replaying the schedule with a causal log. `options` are those of the recorded run.
void explain(const Schedule& schedule, const RunOptions& options,
             const std::vector<WrongRead>& wrong, RunRecord& record);

}  // namespace rejoin::sim
