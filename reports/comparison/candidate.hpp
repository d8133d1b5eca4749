// The figures of a ranked candidate.
//
// Invariant: its cost and every breakdown of it come from one run, the one with the median cost, so
// they add up and agree in all tables. With incidents, they are the mean of one such run of each.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/comparison/comparison.hpp"

namespace rejoin::reports {

// The metric as a goal sees it: a failed operation is infinitely slow, and the operations that
// waited behind it have failed too. A time is that of the worst phase of the periodic passes.
[[nodiscard]] std::optional<std::int64_t> ranked_value(const ComparedRun& run,
                                                       const std::string& metric);
// None if one of them is, and kNever likewise.
[[nodiscard]] std::optional<std::int64_t> mean_of(const MetricValues& values);

// Returns the run with the median cost. `result` is that of one incident.
[[nodiscard]] const ComparedRun& typical_run(const ComparisonRecord& record,
                                             const RankedCandidate& result);
// In the run with the median cost. None if it was not measured.
[[nodiscard]] std::optional<std::int64_t> typical_value(const ComparisonRecord& record,
                                                        const RankedCandidate& candidate,
                                                        const std::string& metric);
// Over the seeds that all candidates have run, so that a difference between two of them is
// not due to the luck of their workloads.
[[nodiscard]] std::optional<std::int64_t> paired_mean(const ComparisonRecord& record,
                                                      const RankedCandidate& candidate,
                                                      const std::string& metric);
[[nodiscard]] Ledger paired_ledger(const ComparisonRecord& record,
                                   const RankedCandidate& candidate);
// The metric that ledgers split: the goal's, or repair_bytes if the goal is not about traffic.
[[nodiscard]] std::string ledger_metric(const ComparisonRecord& record);
// Its total is the typical value of that metric. None for an external system.
[[nodiscard]] std::optional<Ledger> ledger_of(const ComparisonRecord& record,
                                              const RankedCandidate& candidate);

// Its total is the ranked value of the metric. Null if that was not split.
[[nodiscard]] const TimeSplit* time_split_of(const ComparedRun& run, const std::string& metric);
// The time that reports split: the one that the goal minimizes or limits, or else convergence.
[[nodiscard]] std::string split_metric(const Goal& goal);
[[nodiscard]] std::optional<TimeSplit> typical_split(const ComparisonRecord& record,
                                                     const RankedCandidate& candidate);
// Returns the parts in which `own` exceeds `rival`, which may be null, by at least a quarter of the
// gap. The largest excess comes first.
[[nodiscard]] std::vector<const TimePart*> slow_parts(const TimeSplit& own, const TimeSplit* rival,
                                                      Duration gap);

// The run that shows its defeat.
[[nodiscard]] const ComparedRun& witness_of(const ComparisonRecord& record,
                                            const RankedCandidate& candidate);
// Returns the flag, after a space, that gives the run the phase of its defeat, if it needs one.
[[nodiscard]] std::string phase_flag(const Defeat& defeat, const ComparedRun& witness);
// Whether the defeat is that some copies were never repaired.
[[nodiscard]] bool leaves_keys_behind(const Defeat& defeat, const ComparedRun& witness);
// Whether a later periodic pass might still have repaired them.
[[nodiscard]] bool waits_for_pass(const Defeat& defeat, const ComparedRun& witness);
// Whether a node halted for good, and no other node took over its copies.
[[nodiscard]] bool lacks_halted_copy(const ComparedRun& run);
[[nodiscard]] bool is_repair_time(const std::string& metric);

}  // namespace rejoin::reports
