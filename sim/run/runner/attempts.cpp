#include "sim/run/runner/attempts.hpp"

#include <algorithm>
#include "model/algo.hpp"
#include "model/run_events.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/run/observers/coverage.hpp"
#include "sim/run/observers/sightings.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

namespace attempts {
namespace {

// Each attempt repeats the previous one up to its restart. This passes on only the new part.
class ContinuedTrace final : public TraceSink {
 public:
  ContinuedTrace(TraceSink* sink, const System& system) : sink_(sink), system_(system) {}

  void begin() { passed_on_ = std::max(passed_on_, std::exchange(seen_, 0)); }

  void on_event(const TraceEvent& event) override {
    if (is_new()) sink_->on_event(event);
  }
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override {
    if (is_new()) sink_->on_fact(at, event, source, fact);
  }
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override {
    if (is_new()) sink_->on_send(at, event, from, to, frame, tag);
  }
  void on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
               DropReason reason) override {
    if (is_new()) sink_->on_drop(at, event, from, to, tag, reason);
  }
  void on_mishap(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
                 Mishap mishap) override {
    if (is_new()) sink_->on_mishap(at, event, from, to, tag, mishap);
  }
  void on_crossing(MonotonicTime at, std::uint64_t event, const Crossing& crossing) override {
    if (is_new()) sink_->on_crossing(at, event, crossing);
  }

 private:
  bool is_new() { return !system_.must_restart() && ++seen_ > passed_on_; }

  TraceSink* sink_;
  const System& system_;
  std::uint64_t seen_ = 0;
  std::uint64_t passed_on_ = 0;
};

template <class T>
std::function<void()> restorer_of(T* output) {
  if (output == nullptr) return [] {};
  return [output, before = *output] { *output = before; };
}

RunRecord repeat(System& system, RunOptions options, const Attempt& attempt) {
  const auto restorers = {restorer_of(options.events), restorer_of(options.unexplained),
                          restorer_of(options.phases), restorer_of(options.reached),
                          restorer_of(options.sightings)};
  ContinuedTrace trace(options.trace, system);
  if (options.trace != nullptr) options.trace = &trace;
  for (;;) {
    trace.begin();
    RunRecord record = attempt(system, options);
    if (!system.must_restart()) return record;
    for (const auto& restore : restorers) restore();
  }
}

}  // namespace
}  // namespace attempts

bool can_start_over(const RunOptions& options) {
  return algo::all_of(options.observers, &RunObserver::can_start_over);
}

RunRecord run_in_attempts(System& system, const RunOptions& options, const Attempt& attempt) {
  if (!system.may_restart()) return attempt(system, options);
  // If an observer cannot be reset, a run without observers does the learning first.
  if (!can_start_over(options)) {
    (void)attempts::repeat(
        system, {.dispatch = options.dispatch, .weather = options.weather, .verdict_only = true},
        attempt);
  }
  return attempts::repeat(system, options, attempt);
}

}  // namespace rejoin::sim
