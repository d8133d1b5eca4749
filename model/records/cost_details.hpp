// Measurements of a run that are not metrics, but that a comparison needs to rank and explain it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/records/ledger.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// A moment at which a fault began or ended.
struct FaultEdge {
  MonotonicTime at{};
  // The first time before the next edge at which a periodic pass repaired a copy.
  std::optional<MonotonicTime> pass_repair{};
  friend bool operator==(const FaultEdge&, const FaultEdge&) = default;
  REJOIN_FIELDS(at, pass_repair)
};

struct CostDetails {
  using Metrics = TreeMap<std::string, std::optional<std::int64_t>>;

  // The latency metrics if a failed operation counts as infinitely slow (INT64_MAX). A metric is
  // absent if none of its operations failed.
  Metrics latencies_with_failures{};
  // The daily costs, without periodic passes. Only set if no pass ended before the first fault.
  Metrics without_passes{};
  std::string missed_rate{};  // a clause on the first workload whose clients fell behind
  // Those that became due while their client waited for an operation that failed.
  std::int64_t held_up_operations = 0;
  // Clients kept running into timeouts. A scaled run then overstates the load that they bring.
  bool has_blocked_clients = false;
  Duration time_error{};  // by which a scaled run may overstate the time of a repair
  // By metric, for those that count traffic. Only their proportions matter.
  TreeMap<std::string, Ledger> ledgers{};
  // Keys of which a copy is stale or missing at the end, and the deleted ones among them.
  std::int64_t unrepaired_keys = 0;
  std::int64_t undeleted_keys = 0;
  // The period that `recovery_bytes` covers.
  MonotonicTime recovery_from{};
  MonotonicTime recovery_until{};
  std::int64_t bytes_after_recovery = 0;           // above the idle rate, until the load goes on
  bool has_hidden_values = false;                  // Its ledger may count values as overhead.
  TreeMap<std::string, std::string> unmeasured{};  // why a metric has no value, as a clause
  // The nodes that stopped by themselves and are still down at the end, each with its reason.
  TreeMap<std::string, std::string> halted{};
  // At the end, the running owners of the partition that has the fewest, and how many it needs.
  std::uint32_t copies_left = 0;
  std::uint32_t copies_wanted = 0;
  std::vector<FaultEdge> fault_edges{};  // in the order of time

  friend bool operator==(const CostDetails&, const CostDetails&) = default;
  REJOIN_FIELDS(latencies_with_failures, without_passes, missed_rate, held_up_operations,
                has_blocked_clients, time_error, ledgers, unrepaired_keys, undeleted_keys,
                recovery_from, recovery_until, bytes_after_recovery, has_hidden_values, unmeasured,
                halted, copies_left, copies_wanted, fault_edges)
};

}  // namespace rejoin
