#include "sim/run/validate/value_memory.hpp"

#include <algorithm>
#include <variant>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/run/timeline/workload.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim {

namespace {

// A replica has a value in its table, its log and its snapshot. Peak resident memory, measured with
// 1, 3 and 5 replicas of 200 values of 100 kB, grows by 3.3 bytes per byte and replica.
constexpr std::uint64_t kCopiesInReplica = 3;

// Follows the sizes of values through the operations of a schedule.
class ValueSizes {
 public:
  void add(OperationKind kind, const Key& key, std::uint64_t bytes) {
    std::uint64_t& stored = stored_[key];
    // The client history keeps each value that was written or read.
    history_bytes += kind == OperationKind::read ? stored : bytes;
    if (kind == OperationKind::read || kind == OperationKind::discard) return;
    live_bytes_ = live_bytes_ - stored + bytes;
    stored = bytes;
    peak_live_bytes = std::max(peak_live_bytes, live_bytes_);
    writes += bytes != 0 ? 1 : 0;
    written_bytes += bytes;
  }

  std::uint64_t history_bytes = 0;
  std::uint64_t peak_live_bytes = 0;
  std::uint64_t writes = 0;
  std::uint64_t written_bytes = 0;

 private:
  TreeMap<Key, std::uint64_t> stored_;
  std::uint64_t live_bytes_ = 0;
};

void add_workload_sizes(const Schedule& schedule, const Step& step, action::Workload workload,
                        ValueSizes& sizes) {
  if (!workload.model.empty() || workload.preloaded.count != 0) return;  // its values are small
  const std::uint64_t mean_bytes = (workload.value_size.min + workload.value_size.max) / 2;
  workload.value_size = {};  // so that drawing an operation does not allocate its value
  Load load(schedule.seed, step, workload, {});
  for (std::uint32_t c = 1; c <= workload.clients; ++c) {
    const ClientId client(c);
    // The pace of a closed loop depends on the cluster. Assume the slowest: every operation takes
    // until its timeout.
    for (auto next = load.next(client, {}); next;
         next = load.next(client, workload.lasts ? next->at + schedule.client.timeout : next->at)) {
      if (!next->kept) continue;
      const OperationRequest request = load.request(client, next->number);
      sizes.add(request.kind, request.key, request.kind == OperationKind::write ? mean_bytes : 0);
    }
  }
}

// With preloaded data, padding takes no memory.
std::uint64_t allocated_bytes(const Schedule& schedule, const action::Operate& operate) {
  return operate.value.size() + (schedule.preload.empty() ? operate.value_bytes : 0);
}

// As if every operation wrote the largest value to a key of its own.
bool values_surely_fit(const Schedule& schedule, std::uint64_t factor, std::uint64_t bytes) {
  std::uint64_t operations = 0;
  std::uint64_t largest = 0;
  for (const Step& step : schedule.timeline) {
    if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
      if (workload->preloaded.count != 0) continue;
      operations += expected_operations(*workload);
      largest = std::max(largest, workload->value_size.max);
    } else if (const auto* operate = std::get_if<action::Operate>(&step.action)) {
      operations += operate->keys.size();
      largest = std::max(largest, allocated_bytes(schedule, *operate));
    }
  }
  return largest == 0 || operations <= bytes / factor / largest;
}

}  // namespace

ValueMemory value_memory(const Schedule& schedule, std::uint32_t copies,
                         std::uint64_t available_bytes) {
  const std::uint64_t stored_copies = kCopiesInReplica * copies;
  if (values_surely_fit(schedule, 1 + stored_copies, available_bytes)) return {};
  ValueSizes sizes;
  ValueMemory out;
  std::uint64_t most_bytes = 0;
  for (const Step& step : schedule.timeline) {
    const std::uint64_t before = sizes.written_bytes;
    if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
      add_workload_sizes(schedule, step, *workload, sizes);
    } else if (const auto* operate = std::get_if<action::Operate>(&step.action)) {
      for (const Key& key : operate->keys)
        sizes.add(operate->kind, key, allocated_bytes(schedule, *operate));
    }
    if (sizes.written_bytes - before > most_bytes) {
      most_bytes = sizes.written_bytes - before;
      out.largest = &step;
    }
  }
  out.bytes = sizes.history_bytes + stored_copies * sizes.peak_live_bytes;
  out.writes = sizes.writes;
  out.written_bytes = sizes.written_bytes;
  return out;
}

}  // namespace rejoin::sim
