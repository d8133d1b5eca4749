// The cause of a failure, as `rejoin run` and `rejoin explain` print it. A cause follows one write
// (why.hpp), or else what an operation, an election or a repair waited for.
//
// Invariant: where reruns have been made, a cause names the step of a fault only if it is in a
// minimal set of faults that fails.
#pragma once

#include "model/records/explanation.hpp"
#include "sim/run/causes/causal_log.hpp"
#include "sim/run/causes/provenance.hpp"

namespace rejoin::sim::why {

struct Case {
  const Schedule& schedule;
  const RunRecord& record;
  const CausalLog* log = nullptr;                        // null without a replay
  const Provenance* provenance = nullptr;                // likewise, and for an external system
  std::vector<std::vector<std::string>> minimal_sets{};  // empty without reruns
  std::string (*words)(const CausalLog::Noted&) = nullptr;
  std::string event{};  // in which the failure showed, in words

  [[nodiscard]] bool may_blame(const std::string& step) const;
  // ` (step cut)`, or nothing if it may not be blamed.
  [[nodiscard]] std::string blame(const std::string& step) const {
    return may_blame(step) ? " (step " + step + ")" : "";
  }
};

// Whether the invariant is a rule of a protocol, whose violation is a mistake in itself.
[[nodiscard]] bool is_of_rule(const Explanation::Failure& failure);

// `named`: the operations that the failure mentions, in order of invocation.
[[nodiscard]] ReadDiagnosis diagnose(const Case& run, const Explanation::Failure& failure,
                                     const std::vector<const Operation*>& named);

// Clauses that end at a fault, a step or a setting.
struct Chain {
  std::string says{};
  bool reaches_fault = false;  // one that may be blamed
};
struct Period {
  MonotonicTime from{};
  MonotonicTime until{};
};

// `node-3 was down from 2.000s to 5.000s (step crash)`.
[[nodiscard]] std::string outage_text(const Case& run, const Outage& outage, MonotonicTime now);
// These need a provenance, and say nothing if it has no evidence. The first is in obstacles.cpp,
// and tells what kept `host` from hearing `peers`. The others are in waits.cpp.
[[nodiscard]] Chain obstacles(const Case& run, Address host, const std::vector<NodeId>& peers,
                              Period time);
[[nodiscard]] Chain of_operation(const Case& run, const Operation& operation);
// `node`: prefer its own view. Without a partition, it is the cluster's election.
[[nodiscard]] Chain of_election(const Case& run, std::optional<PartitionId> partition, Period time,
                                NodeId node = {});
// Of the election, move or repair that was still waiting.
[[nodiscard]] Chain of_unfinished(const Case& run, MonotonicTime at);

}  // namespace rejoin::sim::why
