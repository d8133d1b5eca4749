// Measurements of a run that are not metrics, but that a comparison needs to rank and explain it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "model/fields.hpp"
#include "model/time.hpp"

namespace rejoin {

struct CostDetails {
  using Metrics = std::map<std::string, std::optional<std::int64_t>>;

  // The latency metrics if a failed operation counts as infinitely slow (INT64_MAX). A metric is
  // absent if none of its operations failed.
  Metrics latencies_with_failures{};
  // The daily costs, without periodic passes. Only set if no pass ended before the first fault.
  Metrics without_passes{};
  // Clauses for a report. Each is empty if it does not apply.
  std::string dropped_hints{};    // `hints are kept for 3h; the outage is 6h`
  std::string needless_repair{};  // `only 2% of the records that it fetched were needed`
  std::string missed_rate{};      // of the first workload whose clients fell behind
  // Those that became due while their client waited for an operation that failed.
  std::int64_t held_up_operations = 0;
  // Clients kept running into timeouts. A scaled run then overstates the load that they bring.
  bool has_blocked_clients = false;
  Duration time_error{};  // by which a scaled run may overstate the time of a repair

  friend bool operator==(const CostDetails&, const CostDetails&) = default;
  REJOIN_FIELDS(latencies_with_failures, without_passes, dropped_hints, needless_repair,
                missed_rate, held_up_operations, has_blocked_clients, time_error)
};

}  // namespace rejoin
