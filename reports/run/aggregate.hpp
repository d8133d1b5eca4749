// Several runs of one scenario, summed up: for the text and the JSON of trials.
//
// Trials are always taken in order of seed, whatever order they were run in.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

// Of the runs in which the metric has a value. Percentiles are nearest-rank: values that occurred.
struct Spread {
  std::uint64_t count = 0;
  std::uint64_t absent = 0;  // runs in which it has none (it never converged)
  double mean = 0;
  std::int64_t min = 0;
  std::int64_t p50 = 0;
  std::int64_t p90 = 0;
  std::int64_t p99 = 0;
  std::int64_t max = 0;
};

[[nodiscard]] std::vector<const RunRecord*> in_seed_order(const std::vector<RunRecord>& trials);
// Returns the first trial that did not pass, or else the first one.
[[nodiscard]] const RunRecord& featured_trial(const std::vector<RunRecord>& trials);
// The worst there was: fail, then unbounded, then unknown, then vacuous, then pass. A measurement
// that misses its expectation is a failure.
[[nodiscard]] Verdict worst_verdict(const std::vector<RunRecord>& trials);
// Of one run its own; of several hash128 over their digests (16 bytes each, big-endian) in order.
[[nodiscard]] Hash128 digest_of(const std::vector<RunRecord>& trials);
[[nodiscard]] TreeMap<std::string, Spread> spreads(const std::vector<RunRecord>& trials);

struct TrialSums {
  std::int64_t virtual_ns = 0;
  std::int64_t wall_ns = 0;
  std::uint64_t events = 0;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  std::array<std::uint64_t, kPurposeCount> messages_by_purpose{};
  std::array<std::uint64_t, kPurposeCount> bytes_by_purpose{};
  TreeMap<std::string, std::uint64_t> judged;
  TreeMap<std::string, std::string> unjudged;  // in no trial; why, in the first
  TreeMap<std::string, std::uint64_t> injected;
  VerdictScope scope;
};
[[nodiscard]] TrialSums sums_of(const std::vector<RunRecord>& trials);

// All steps of a run that injected a fault, as far as their counts are of one thing.
struct FaultTotal {
  std::string fault;
  std::string unit;  // of `touched`, and of `did` (`of`): see FaultRecord
  std::string of;
  std::uint64_t steps = 0;
  std::uint64_t effective = 0;  // of them, those that touched something and did something
  std::uint64_t touched = 0;
  std::uint64_t did = 0;
};
// By name.
[[nodiscard]] std::vector<FaultTotal> fault_totals(const RunRecord& record);

}  // namespace rejoin::reports
