// Values as every kind of file writes them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/check.hpp"
#include "model/time.hpp"

namespace rejoin::reports {

// Since the run began, in nanoseconds of virtual time.
[[nodiscard]] inline std::int64_t ns(MonotonicTime time) {
  return time.time_since_epoch().count();
}

// Absent if the run has no such metric, or the metric has no value.
[[nodiscard]] std::optional<std::int64_t> metric_value(const auto& run, const std::string& name) {
  const auto found = run.metrics.find(name);
  return found == run.metrics.end() ? std::nullopt : found->second;
}

// Of values in ascending order, not empty: the smallest that at least `percent` (0..100) of them do
// not exceed.
[[nodiscard]] inline std::int64_t nearest_rank(const std::vector<std::int64_t>& sorted,
                                               std::size_t percent) {
  CHECK_THAT(percent <= 100 && !sorted.empty());
  const std::size_t rank = (sorted.size() * percent + 99) / 100;
  return sorted[std::max<std::size_t>(rank, 1) - 1];
}

// Of a run or a campaign: its system, or the sync strategy of the built-in node.
template <class Record>
[[nodiscard]] const std::string& what_ran(const Record& record) {
  if constexpr (requires { record.replicate; }) {
    if (!record.replicate.empty()) return record.replicate;
  }
  return record.system.empty() ? record.sync : record.system;
}

}  // namespace rejoin::reports
