// Figures of what clients saw: how long their operations took, how many there were, and when the
// cluster did not serve them.
//
// Invariant: a figure depends on the operations and their times, not on the order in which they are
// given.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/history.hpp"
#include "model/records/cost_details.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

// An open operation is no outage before it has been open for so long.
inline constexpr Duration kSlow = 1s;

class Latencies {
 public:
  void add(Duration took, bool has_failed);
  [[nodiscard]] bool empty() const { return answered_.empty() && failed_ == 0; }
  // Sets the metric to that percentile of the answered operations, and adds the one with failures.
  void report(const std::string& name, std::size_t percent, CostDetails::Metrics& metrics,
              CostDetails& details) const;

 private:
  std::vector<Duration> answered_;
  std::size_t failed_ = 0;
};

// Metrics of operations, which are added one by one when they have ended, or passed to `finish`.
// By metric; none where there is nothing to tell of. `given_up`: when clients stopped to wait for
// what was abandoned. Whatever is neither returned nor given up is open at `end`.
//
// - read_latency_p50_ns, _p99_ns, write_latency_p50_ns, _p99_ns: from invocation to answer, by
//   nearest rank over the answered (refusals left out). A write is whatever changes a key.
// - operations; failed_operations: refused or given up.
// - operations_per_s: answered ones, from the first invocation until the last one ended; rounded to
//   the nearest; none when that is no time.
// - unavailable_ns: time in which at least one operation had been open for more than kSlow or was
//   going to fail, and the time between consecutive failures of one client in one step.
class ClientFigures {
 public:
  // `until`: when it returned, was given up, or the run ended.
  void add(const Operation& operation, MonotonicTime until, bool is_given_up);
  [[nodiscard]] TreeMap<std::string, std::optional<std::int64_t>> finish(
      const std::vector<Operation>& history, const TreeMap<RequestId, MonotonicTime>& given_up,
      MonotonicTime end, CostDetails& details) &&;

 private:
  void add_outage(const Operation& operation, MonotonicTime until, bool has_failed);

  Latencies reads_;
  Latencies writes_;
  TreeMap<std::pair<ClientId, std::string>, MonotonicTime> failing_since_;  // by client and step
  std::vector<std::pair<MonotonicTime, MonotonicTime>> outages_;
  MonotonicTime first_ = kForever;
  MonotonicTime last_{};
  std::int64_t operations_ = 0;
  std::int64_t answered_ = 0;
  std::int64_t failed_ = 0;
};

// The smallest that at least so many percent do not exceed, in nanoseconds.
[[nodiscard]] std::optional<std::int64_t> percentile_of(std::vector<Duration> times,
                                                        std::size_t percent);

}  // namespace rejoin::sim
