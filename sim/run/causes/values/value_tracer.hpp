// Records the value trace of a run (model/records/value_trace.hpp) for every kind of system. Like
// any observer, it does not change the run.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "model/records/value_trace.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/values/hop_recorder.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

class ValueTracer final : public RunObserver {
 public:
  // It gets each event once, as soon as that is certain, with the key of its value.
  using Listener = std::function<void(const ValueEvent& event, const Key& key)>;

  explicit ValueTracer(Listener listener = {});
  ValueTracer(const ValueTracer&) = delete;
  ValueTracer& operator=(const ValueTracer&) = delete;

  // Adds observers to the options, which must otherwise be complete. A system that reports its
  // internals is traced only for a picture with messages, and the listener gets nothing of it.
  void attach(const Schedule& schedule, RunOptions& options);
  // After the run, this sets RunRecord::values and the ledger of `recovery_bytes`.
  void add_to(RunRecord& record);

  [[nodiscard]] FactSet interests() const override;
  [[nodiscard]] bool wants_trace() const override { return true; }
  [[nodiscard]] bool wants_files() const override { return true; }
  [[nodiscard]] bool can_start_over() const override { return true; }

  void on_start(const RunView& run) override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_direct_read(const CopyRead& copy) override;
  void on_file(MonotonicTime at, std::uint64_t event, Address host,
               const FileChange& change) override;

 private:
  // A run of programs may start over.
  struct Attempt {
    const RunView* run = nullptr;
    ValueTrace trace{};
    TreeMap<RequestId, Key> keys{};
    TreeMap<std::pair<Key, NodeId>, std::size_t> last_copies{};  // places in ValueTrace::copies
    TreeMap<RequestId, MonotonicTime> overwritten{};  // when a replaced value first arrived
    std::uint64_t certain = 0;
  };

  void on_certain(const ValueEvent& event);

  Listener listener_;
  std::optional<HopRecorder> hops_;  // It is empty unless the run is traced.
  Attempt attempt_;
  std::uint64_t reported_ = 0;  // The listener has got so many events.
};

}  // namespace rejoin::sim
