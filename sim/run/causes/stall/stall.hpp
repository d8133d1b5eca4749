// Explains why an external system stopped answering, never became ready, or ended. It reads
// RunRecord::stall and needs no replay, so each statement is an observation of that run.
#pragma once

#include "sim/run/causes/diagnose.hpp"
#include "sim/run/causes/links.hpp"

namespace rejoin::sim::why {

// Returns no links if the failure is of another class, or if the run has no evidence for it.
// `violation` is null for a missed expectation and for an undecided result.
[[nodiscard]] Links of_stall(const Case& run, const Explanation::Failure& failure,
                             const Violation* violation, MonotonicTime symptom);

// Explains the trouble in which the run ended: a node that had failed or was not ready, or requests
// that no longer succeeded. It is for runs without a failure, such as a VACUOUS one.
[[nodiscard]] Links of_lasting_stall(const Case& run, MonotonicTime symptom);

// Explains why the cluster could not be set up. The text is empty if the run has no evidence.
[[nodiscard]] std::string setup_cause(const Schedule& schedule, const RunRecord& record);

// Returns the lines of all nodes around the moment at which a stall began. It has no lines for
// other causes.
[[nodiscard]] Explanation::MergedLog merged_log(const RunRecord& record, const FailureCause& cause);

}  // namespace rejoin::sim::why
