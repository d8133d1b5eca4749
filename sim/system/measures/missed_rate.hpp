// Reports the workloads that did not keep up with their `rate`. That is a measurement if a fault or
// an overload held them up, and a gap in the test if they have too few clients for a healthy
// system.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

struct MissedRate {
  std::uint64_t reached_percent = 0;
  Duration unloaded_latency{};  // of an operation that meets neither a fault nor a queue
  std::string obstacle{};       // a clause that follows "because", if the clients are enough
  std::string consequence{};    // a clause, or empty
};

// `step` has a workload with a `rate`.
void report_missed_rate(const Schedule& schedule, const Step& step, const MissedRate& missed,
                        RunRecord& record);

class RateWatch final : public RunObserver {
 public:
  [[nodiscard]] static bool is_needed_by(const Schedule& schedule);

  RateWatch(const RunView& run, RunRecord& record) : run_(run), record_(record) {}

  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_fired(const Step& step) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void on_drained(const Step& step, MonotonicTime last_invoked) override;

 private:
  struct Served {
    std::int64_t count = 0;
    Duration fastest = Duration::max();
  };
  struct Tally {
    MonotonicTime started{};
    TreeMap<OperationKind, Served> served{};
    // The operations that were served before the first fault, and the sum of their latencies.
    std::int64_t undisturbed = 0;
    Duration undisturbed_time{};
    std::uint64_t timeouts = 0;
    std::uint64_t timeouts_without_nodes = 0;
  };

  [[nodiscard]] static Duration unloaded_latency(const Tally& tally, std::uint32_t clients);
  [[nodiscard]] std::string obstacle(const Tally& tally) const;
  [[nodiscard]] bool is_any_node_up() const;

  RunView run_;
  RunRecord& record_;
  TreeMap<std::string_view, Tally> tallies_;  // by label
  bool has_seen_fault_ = false;
};

}  // namespace rejoin::sim
