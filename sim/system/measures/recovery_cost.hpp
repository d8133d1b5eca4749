// Measures `recovery_bytes` from outside, in the same way for every kind of system: the traffic
// between nodes from the end of the last fault until convergence, less the idle rate.
//
// Invariants:
// 1. The last fault is that of `converged_after_ns` (convergence.hpp).
// 2. The idle rate is that of the longest pause in the load, before the first fault or after
//    convergence.
// 3. A metric without a value has a reason in CostDetails::unmeasured.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "model/records/ledger.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/traffic_log.hpp"
#include "sim/system/measures/convergence.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

inline constexpr const char* kConvergedAfter = "converged_after_ns";
inline constexpr const char* kRecoveryBytes = "recovery_bytes";
inline constexpr const char* kIdleRate = "idle_bytes_per_s";

// Returns the ledger of that total: the needed and the needless data of `values`, and the rest.
[[nodiscard]] Ledger recovery_ledger_of(const Ledger& values, std::int64_t total_bytes);

class RecoveryCost final : public RunObserver {
 public:
  struct Sources {
    // Returns the size of a message without the headers of IP, TCP and UDP. Without it, the kernel
    // has to fill in traffic().
    std::uint64_t (*payload_bytes)(ByteView frame) = nullptr;
    const Ledger* repairs = nullptr;  // The built-in node keeps these sums up to date.
  };

  RecoveryCost(const RunView& run, Sources sources)
      : run_(run), sources_(sources), convergence_(run.schedule) {}

  [[nodiscard]] FactSet interests() const override;
  [[nodiscard]] bool wants_trace() const override { return sources_.payload_bytes != nullptr; }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;

  // Null if this object counts the messages itself.
  [[nodiscard]] TrafficLog* traffic() { return wants_trace() ? nullptr : &traffic_; }
  // The listener is called whenever a fault begins or ends, from the first one on.
  void set_listener(std::function<void()> listener) { listener_ = std::move(listener); }
  [[nodiscard]] bool has_fault() const { return first_fault_ != kForever; }
  [[nodiscard]] MonotonicTime last_fault() const { return convergence_.last_fault(); }
  // A copy has just caught up.
  void on_repair();
  [[nodiscard]] Duration time() const { return convergence_.time(); }

  // Call this once the record has `converged_after_ns`, or the reason why it has not.
  void add_to(RunRecord& record) const;

 private:
  struct Sample {
    std::uint64_t bytes = 0;
    std::uint64_t operations = 0;  // that clients had begun
    bool has_load = false;
    Ledger repairs{};
  };
  struct Pause {
    MonotonicTime from{};
    MonotonicTime until{};
  };

  [[nodiscard]] Sample sample() const;
  void on_operation(MonotonicTime at, const Operation& operation, bool begins);
  void on_disturbance(MonotonicTime at);
  [[nodiscard]] Pause longest_pause(std::optional<MonotonicTime> converged) const;
  [[nodiscard]] MonotonicTime end_of_pause_at(MonotonicTime time) const;
  [[nodiscard]] std::string obstacle(const RunRecord& record, Duration measured) const;

  const RunView& run_;
  const Sources sources_;
  Convergence convergence_;
  TrafficLog traffic_;
  std::function<void()> listener_;
  MonotonicTime first_fault_ = kForever;
  TreeMap<MonotonicTime, Sample> at_faults_;
  Sample at_repair_;
  std::uint64_t begun_ = 0;
  std::uint64_t open_ = 0;
  MonotonicTime paused_since_{};
  std::vector<Pause> pauses_;  // The last one is still missing if no operation is open.
};

}  // namespace rejoin::sim
