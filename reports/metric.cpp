#include "reports/metric.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "model/records/metrics.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

std::string metric_words(const std::string& metric) {
  static const TreeMap<std::string, std::string> kNames = {
      {"stale_copies_max", "most stale copies"},
      {"stale_ns", "time stale"},
      {"stale_key_ns", "total stale time"},
      {"staleness_max_ns", "longest staleness"},
      {"staleness_versions_max", "most versions behind"},
      {"unavailable_ns", "time unavailable"},
      {"operations_per_s", "operations a second"},
      {"detection_first_ns", "first detection"},
      {"detection_last_ns", "last detection"},
      {"load_deviation_ppm", "load deviation"},
      {"load_excess_ppm", "load excess"},
      {"transfers_max", "most transfers"},
      {"outage_day_bytes", "sync traffic on the day of the outage"},
      {"total_day_bytes", "total traffic per day"},
      {"client_day_bytes", "client traffic per day"},
      {"replication_day_bytes", "replication traffic per day"},
      {"upkeep_day_bytes", "all upkeep per day"},
      {"cross_zone_day_bytes", "daily traffic between zones"},
      {"same_zone_day_bytes", "daily traffic within zones"},
      {"outage_bytes", "repair bytes per outage"},
      {"steady_day_bytes", "upkeep per day"},
      {"redundant_after_ns", "time to full redundancy"},
      {"repair_latency_p99_ns", "p99 latency during repair"},
      {"retained_peak_bytes", "peak hint or log storage"},
      {"idle_bytes_per_s", "idle bytes a second"},
      {"min_copies", "fewest copies"}};
  if (const auto named = kNames.find(metric); named != kNames.end()) return named->second;
  std::string out = metric;
  if (out.ends_with("_ns")) out.resize(out.size() - 3);
  std::replace(out.begin(), out.end(), '_', ' ');
  return out;
}

namespace {

// Below a second in milliseconds, with three digits: 0.002s says too little.
std::string time_text(std::int64_t ns) {
  constexpr double kMillisecond = 1e6;
  constexpr std::int64_t kSecond = 1'000'000'000;
  if (Duration(ns) >= 10min || Duration(ns) <= -10min) return to_rounded_text(Duration(ns));
  if (ns == 0 || ns >= kSecond || ns <= -kSecond) {
    return ns == 0 ? "0s" : to_seconds_text(MonotonicTime(Duration(ns)));
  }
  const double time = static_cast<double>(ns) / kMillisecond;
  const double size = time < 0 ? -time : time;
  return fmt::format("{:.{}f}ms", time, size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3);
}

}  // namespace

std::string metric_text(const std::string& metric, std::optional<std::int64_t> value) {
  if (!value)
    return metric == "converged_after_ns" || metric == "redundant_after_ns" ? "never" : "-";
  if (is_duration(metric)) return time_text(*value);
  if (unit_of(metric) == MetricUnit::share)
    return fmt::format("{:.1f}%", static_cast<double>(*value) / 1e4);
  if (unit_of(metric) == MetricUnit::bytes && *value >= 0) {
    return readable_bytes(static_cast<std::uint64_t>(*value));
  }
  return grouped(*value);
}

}  // namespace rejoin::reports
