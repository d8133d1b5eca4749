// The figures that every run reports: what each is, for people.
//
// A metric that a run has no value for (no read, no convergence) is none, not 0.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "model/measurement.hpp"

namespace rejoin {

// What it takes to have a value at all.
enum class MetricOf : std::uint8_t {
  any,
  stores,    // a system that shows what its nodes store
  builtin,   // the built-in node
  workload,  // a model or a protocol that measures it; other runs lack the metric
  cost,      // the built-in node in a comparison, with `preload`, or if `expect` names it
  recovery,  // like `cost`, and also an external system with `limits.measure-repair`
};

// How a run on a sample of the keys estimates the metric for all of them (sim/run/scaling).
enum class Scaling : std::uint8_t {
  unknown,  // it has no value in such a run
  same,
  proportional,  // a sum over the keys or the operations
  traffic,       // the network counts it at full size
  rough,         // a count of rare events, which a sample can miss, so no goal may rest on it
};

enum class Better : std::uint8_t { less, more, neither };

using MetricUnit = Measurement::Unit;  // a share is in millionths

struct MetricSpec {
  std::string_view name;
  MetricUnit unit{};
  Scaling scaling{};
  Better better{};
  std::string_view help;  // one line
  MetricOf of = MetricOf::any;
  std::string_view blind_spot{};  // completes "It does not see ..."
};

// By name: what `expect: metrics` may say.
[[nodiscard]] const std::vector<MetricSpec>& metric_specs();
// A user's workload may report metrics without a spec. Their names end in `_ns`, `bytes` or `_ppm`,
// unless they are numbers.
[[nodiscard]] MetricUnit unit_of(std::string_view metric);
[[nodiscard]] inline bool is_duration(std::string_view metric) {
  return unit_of(metric) == MetricUnit::nanoseconds;
}
[[nodiscard]] Better better_of(std::string_view metric);
// Whether it is the time until something that may not happen. Any other metric without a value was
// not measured.
[[nodiscard]] bool may_be_never(std::string_view metric);

// The parts of total_day_bytes.
struct TrafficPart {
  const char* name;
  const char* metric;
};
inline constexpr TrafficPart kTrafficParts[] = {{"client", "client_day_bytes"},
                                                {"replication", "replication_day_bytes"},
                                                {"upkeep", "upkeep_day_bytes"},
                                                {"repair", "outage_bytes"}};

}  // namespace rejoin
