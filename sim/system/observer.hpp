// The interface through which everything observes a run, and the list that dispatches to it.
//
// Invariants:
// 1. Observers do not influence the run: its digest is the same with and without them.
// 2. Observers are called in the order in which they were added.
// 3. An observer costs nothing for the facts that it has no interest in, and the kernel is traced
//    only if some observer asks for that.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "model/records/copies.hpp"
#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

class RunningSystem;  // sim/system/running_system.hpp
class System;         // sim/system/system.hpp

// Valid from RunObserver::on_start to RunObserver::on_end.
struct RunView {
  const Schedule& schedule;
  const Kernel& kernel;
  const World& world;
  const System* system = nullptr;
  RunningSystem* running = nullptr;
};

class RunObserver : public TraceSink {
 public:
  // These three are asked once, before the run starts. Of kAuditFacts, only audits() counts.
  [[nodiscard]] virtual FactSet interests() const { return {}; }
  [[nodiscard]] virtual FactSet audits() const { return {}; }
  [[nodiscard]] virtual bool wants_trace() const { return false; }
  // Whether on_start forgets an earlier run. A run of programs may have to start again, and without
  // this, a run without observers has to find that out first.
  [[nodiscard]] virtual bool can_start_over() const { return false; }

  virtual void on_start(const RunView& /*run*/) {}
  // For each fact in interests(), after the checkers and the shadow state have processed it.
  virtual void after_fact(MonotonicTime /*at*/, const FactSource&, const Fact&) {}
  virtual void on_fired(const Step&) {}      // before its action
  virtual void on_completed(const Step&) {}  // after its action and its foreground operations
  virtual void on_expired(const Step&) {}    // after its `for:` ended and its fault was reverted
  // After a step has injected its fault. `says` names the targets: `the leader (node-2) pauses`.
  // The injection may have touched nothing.
  virtual void on_injected(const Step&, const std::string& /*says*/, const Injection&) {}
  // When the last operation of a step has ended, also in the background, and when that began.
  virtual void on_drained(const Step&, MonotonicTime /*last_invoked*/) {}
  // The run itself has read a copy. That is not part of the history.
  virtual void on_direct_read(const CopyRead& /*copy*/) {}
  // The run itself sends a request to a node, which may make the nodes talk to each other.
  virtual void on_inspection() {}
  // After the verdict.
  virtual void on_end(const RunRecord& /*record*/) {}

  // The trace, only if wants_trace(): every event, message and fact, before it takes effect.
  void on_event(const TraceEvent&) override {}
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}
};

// Does not own its observers.
class Observers final : private TraceSink {
 public:
  void add(RunObserver& observer) {
    all_.push_back(&observer);
    if (observer.wants_trace()) add_trace(observer);
    const FactSet interests = (observer.interests() & ~kAuditFacts) | observer.audits();
    for (std::size_t kind = 0; kind < by_fact_.size(); ++kind) {
      if (interests.contains(kind)) by_fact_[kind].push_back(&observer);
    }
  }
  void add_trace(TraceSink& sink) {
    traces_.push_back(&sink);
    wants_files_ = wants_files_ || sink.wants_files();
  }
  // The sink for the kernel, or null if none is needed. Add all traced observers first.
  [[nodiscard]] TraceSink* trace() {
    if (traces_.size() > 1) return this;
    return traces_.empty() ? nullptr : traces_.front();
  }

  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) const {
    for (RunObserver* each : by_fact_[fact.index()]) each->after_fact(at, source, fact);
  }
  template <class Hook, class... Args>
  void notify(Hook hook, const Args&... args) const {
    for (RunObserver* each : all_) (each->*hook)(args...);
  }

 private:
  void on_event(const TraceEvent& event) override {
    for (TraceSink* each : traces_) each->on_event(event);
  }
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override {
    for (TraceSink* each : traces_) each->on_fact(at, event, source, fact);
  }
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override {
    for (TraceSink* each : traces_) each->on_send(at, event, from, to, frame, tag);
  }
  void on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
               DropReason reason) override {
    for (TraceSink* each : traces_) each->on_drop(at, event, from, to, tag, reason);
  }
  void on_mishap(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
                 Mishap mishap) override {
    for (TraceSink* each : traces_) each->on_mishap(at, event, from, to, tag, mishap);
  }
  void on_interference(MonotonicTime at, const Interference& what) override {
    for (TraceSink* each : traces_) each->on_interference(at, what);
  }
  void on_crossing(MonotonicTime at, std::uint64_t event, const Crossing& crossing) override {
    for (TraceSink* each : traces_) each->on_crossing(at, event, crossing);
  }
  void on_file(MonotonicTime at, std::uint64_t event, Address host,
               const FileChange& change) override {
    for (TraceSink* each : traces_) each->on_file(at, event, host, change);
  }
  [[nodiscard]] bool wants_files() const override { return wants_files_; }

  std::vector<RunObserver*> all_;
  std::vector<TraceSink*> traces_;
  bool wants_files_ = false;
  std::array<std::vector<RunObserver*>, std::variant_size_v<Fact>> by_fact_;
};

}  // namespace rejoin::sim
