#include "sim/explore/compare/reasons/measured_run.hpp"

#include <algorithm>
#include <optional>

#include "model/capabilities.hpp"
#include "sim/builtin/measures/costs.hpp"
#include "sim/rerun/checked_run.hpp"
#include "sim/run/causes/values/recovery_ledger.hpp"
#include "sim/system/running_system.hpp"

namespace rejoin::sim {

namespace measured {
namespace {

std::optional<Duration> time_of(const RunRecord& record, const char* metric) {
  const auto found = record.metrics.find(metric);
  if (found == record.metrics.end() || !found->second) return std::nullopt;
  return Duration(*found->second);
}

// Reads the measurements of the built-in store before the run destroys them.
class CostsReader final : public RunObserver {
 public:
  explicit CostsReader(ComparedRun& out) : out_(out) {}

  void on_start(const RunView& run) override {
    scale_ = run.schedule.node.sync.scale;
    for (const RunObserver* const each : run.running->observers()) {
      if (const auto* const costs = dynamic_cast<const Costs*>(each)) costs_ = costs;
    }
  }

  void on_end(const RunRecord& record) override {
    if (costs_ == nullptr) return;
    const auto split = [&](const char* metric, MonotonicTime from) {
      if (const auto length = time_of(record, metric))
        out_.time_splits[metric] = costs_->phases().split(from, *length);
    };
    split(kConvergedAfter, record.cost_details.recovery_from);
    split("redundant_after_ns", costs_->longest_repair().from);
    out_.dropped_hints = costs_->causes().dropped_hints * scale_;
    out_.has_collected_tombstones = costs_->causes().has_collected_tombstones;
  }

 private:
  ComparedRun& out_;
  const Costs* costs_ = nullptr;
  std::int64_t scale_ = 1;
};

}  // namespace
}  // namespace measured

RunRecord measured_run(const Schedule& schedule, RunOptions options, ComparedRun& out) {
  measured::CostsReader reader(out);
  const bool is_built_in = capabilities_of(schedule).reports_internals;
  if (is_built_in) options.observers.push_back(&reader);
  // The ledger of `recovery_bytes` needs the values.
  RunRecord record = schedule.limits.measure_repair ? traced_run(schedule, options)
                                                    : checked_run(schedule, options);
  const auto length = measured::time_of(record, kConvergedAfter);
  if (is_built_in || !length) return record;
  if (const std::optional<Duration> transfer = recovery_transfer_time(record)) {
    const Duration moving = std::min(*transfer, *length);
    out.time_splits[kConvergedAfter] = {
        .waiting = *length - moving, .transfer = moving, .has_detection = false};
  }
  return record;
}

}  // namespace rejoin::sim
