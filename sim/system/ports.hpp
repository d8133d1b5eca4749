// The parts of a run that its system may use.
#pragma once

#include <cstdint>
#include <functional>

#include "model/check.hpp"
#include "model/records/copies.hpp"
#include "model/tree_map.hpp"
#include "sim/system/event_loop.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

// Calls functions at later virtual times, each in a control event of its own.
class Alarms {
 public:
  // Its control events have the ids from this one on.
  static constexpr std::uint64_t kFirstControl = 1ULL << 62U;

  explicit Alarms(Kernel& kernel) : kernel_(kernel) {}

  void after(Duration delay, std::function<void()> act) {
    CHECK_THAT(delay >= Duration::zero());
    acts_.emplace(++last_, std::move(act));
    kernel_.control_at(kernel_.now() + delay, last_, last_);
  }
  void on_control(std::uint64_t id) {
    const auto act = acts_.extract(id);
    CHECK_THAT(!act.empty());
    act.mapped()();
  }

 private:
  Kernel& kernel_;
  TreeMap<std::uint64_t, std::function<void()>> acts_;
  std::uint64_t last_ = kFirstControl;
};

// The kernel, and with it the loop and the alarms, exist only from RunningSystem::add_nodes on.
// Everything stays valid until RunningSystem::detach.
struct RunPorts {
  // These follow from the RunOptions.
  struct Wishes {
    bool verdict_only = false;
    bool costs = false;
    bool incidents = false;
    bool reasons = false;     // Nodes should publish fact::Waiting, if they can.
    bool can_restart = true;  // Another attempt would take the same course as this one.
    Duration repair_deadline{};
    Duration pass_deadline{};
    const ReplicaReads* unread_copies = nullptr;
  };

  const RunView& view;
  Kernel& kernel;
  EventLoop& loop;
  Alarms& alarms;
  RunRecord& record;
  const Observers& observers;
  Wishes wishes{};
  FactSet checked{};                    // the facts that some checker reads
  const Schedule* full_size = nullptr;  // It is null unless the run simulates System::scaled_model.
  bool* dispatching = nullptr;          // as in KernelOptions

  // Passes one of kAuditFacts about that node to the checkers. It is in no digest.
  std::function<void(FactTime when, NodeId node, const Fact& fact)> report{};
  // Runs another schedule to its end. It must not be called during an event.
  std::function<RunRecord(const Schedule& schedule)> run_another{};
  // These three ask the timeline.
  std::function<bool()> has_faults{};  // whether a fault other than a crash is in force
  std::function<bool()> awaits_end_of_fault{};
  std::function<bool(NodeId)> awaits_exit{};  // whether a step waits for the node to halt

  [[nodiscard]] FactTime now() const { return {kernel.now(), kernel.events()}; }
};

}  // namespace rejoin::sim
