// The timeline: which step fires when, and when it has completed.
//
// Steps form a chain: a step is reached when the step before it in the list has completed, and
// fires by its trigger from then on. `at` steps fire at their time whatever went before; the step
// after one of them still waits for it. A step that injects or waits completes as it fires,
// unless its fault holds it; one
// that operates, or is a workload, completes when its last operation has returned or was abandoned
// (at once, when it runs in the background).
//
// Invariants:
// 1. A step fires inside a control event of its own, never inside a node's handler.
// 2. A trigger sees only facts published after its step was reached, except for those that are
//    states: `leader` fires at once when that node leads already, `ended` when that fault is over
//    already, `committed` of an index when it is committed already. `logged` also sees the
//    lines written while the previous step was held.
// 3. A fault is taken back once: by the end of its duration, by a step, or by the last phase,
//    whichever is first. Only a fault that touched something is in force.
// 4. Nobody waits for the `when` of a fault that may miss, unless the next step does. Its end comes
//    for it, too, while it waits: then it has missed.
// 5. A step sees all that the timeline does at its instant before it: the earlier steps, the ends
//    of faults, and the processes that those start.
// 6. While a step waits for the replicas, the clock of the `at` steps stands still. If the replicas
//    then violate an invariant, the timeline ends there.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"
#include "sim/run/timeline/events.hpp"
#include "sim/run/timeline/spot_reader.hpp"
#include "sim/run/timeline/workload.hpp"
#include "sim/system/observer.hpp"
#include "sim/system/running_system.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

class Timeline final : public Agenda {
 public:
  Timeline(const RunView& run, Kernel& kernel, const Observers& observers);

  // Reaches the first step. `at` counts from the end of the setup.
  void begin(Duration setup_time = {});
  void on_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
    const bool is_followed = is_any<fact::Committed, fact::ProcessStarted, fact::OperationReturned,
                                    fact::OperationAbandoned>(fact);
    if (is_followed || !watching_.empty() || !watchers_.empty()) watch(at, source, fact);
    if (!spots_) return;
    spots_->absorb(source, fact);
    if (!is_spot_open_ && spots_->has_waiting()) plan_spot_read();
  }
  void on_control(std::uint64_t id);
  // Agenda: in a control event, that much later.
  void after(Duration delay, std::function<void()> act) override;
  void watch_reports(const Watcher& watcher) override { watchers_.push_back(watcher); }
  void hold_step() override { steps_[acting_].is_held = true; }
  void release_step(const std::string& unmet) override;
  [[nodiscard]] Duration time_to_next_step() const override;
  [[nodiscard]] bool awaits_end_of_fault() const override;
  // Whether a step waits for the node to halt.
  [[nodiscard]] bool awaits_exit(NodeId node) const;
  [[nodiscard]] bool has_diverged() const { return has_diverged_; }  // invariant 6
  // Adds the times in which it stood still, and the reasons why faults were withheld.
  void add_to(RunRecord& record) const;
  // The expectations of operator steps that were missed.
  [[nodiscard]] const std::vector<Diagnosis>& unmet() const { return unmet_; }
  [[nodiscard]] bool is_unmet(std::size_t step) const { return steps_[step].is_unmet; }
  // Whether a fault other than a crash is in force.
  [[nodiscard]] bool has_faults() const;
  // The first such miss of a step that may miss. Empty: none.
  [[nodiscard]] const Diagnosis& first_excused() const { return first_excused_; }
  // Ends every fault that is in force and can be taken back.
  void take_back_all();

  // Every step and operation has completed, and every duration is over.
  [[nodiscard]] bool done() const {
    return completed_ + spare_ == steps_.size() && operations_open_ == 0 && awaited_ == 0;
  }
  // What may miss, and still waits, has missed.
  void dismiss();
  // It is stuck. The steps that are left stay unfired, even if recovery brings about their events.
  void give_up() { has_given_up_ = true; }
  // One operation that belongs to no step.
  void submit_extra(const std::string& label, const action::Operate& read);
  // Likewise, the operation with that number of a workload that is not in the timeline.
  void submit_extra(const Step& workload, ClientId client, std::uint64_t number, Duration pause);
  // What the fault of that step has done so far; 0 of one that touched nothing.
  [[nodiscard]] std::uint64_t done_by(std::size_t step) const;
  // For a step whose order the cluster has not carried out: what it waits for, as a clause. Empty
  // for any other step.
  [[nodiscard]] std::string why_unfinished(std::size_t step) const;
  // Whether the cluster could carry out a `leave` or `remove` that must not miss, and has not yet.
  [[nodiscard]] bool has_due_order() const;
  // Steps that have not fired, in order.
  [[nodiscard]] std::vector<std::size_t> unfired() const;
  // The chain has waited for a fact for longer than `patience`, and nothing else is to come.
  [[nodiscard]] bool stuck(MonotonicTime now, Duration patience) const;
  // Up to then it is not stuck, whatever happens.
  [[nodiscard]] MonotonicTime patient_until(MonotonicTime now, Duration patience) const;

 private:
  enum class Phase : std::uint8_t { unreached, waiting, scheduled, fired, completed, dismissed };
  using TimedSteps = TreeSet<std::pair<MonotonicTime, std::size_t>>;
  struct Act {
    std::function<void()> run{};
    bool awaited = false;
  };
  struct State {
    Phase phase = Phase::unreached;
    MonotonicTime reached{};
    MonotonicTime due{};       // when it fires, or has fired
    MonotonicTime expires{};   // while it lasts
    bool has_yielded = false;  // to the other events of the instant at which it is due
    Events::Wait wait{};
    std::size_t operations_left = 0;  // of a workload, one for each that is yet to begin, too
    std::optional<Load> load{};       // of a workload, once it has fired
    Injection injection{};            // `end` is empty when it is not in force
    bool lasts = false;               // until its duration is over
    bool taken_back = false;
    bool is_held = false;       // by its fault
    bool is_listening = false;  // for `logged`, since before it was reached
    bool has_heard = false;
    bool is_unmet = false;
    bool is_parked = false;  // It was due during a standstill.
    std::string withheld{};  // FaultRecord::withheld
    // What its fault does later. The n-th is the control event step + (n + 1) * steps. Those that
    // have run are dropped from the front, because a workload has one for each operation.
    std::deque<Act> acts{};
    std::size_t acts_planned = 0;
    MonotonicTime last_invoked{};  // of its operations that have ended
    // For each node that its order is about: obstacle_to_order, when the order was given.
    TreeMap<NodeId, std::optional<std::string>> obstacles{};
  };

  void reach(std::size_t step);
  void listen_early(std::size_t step);
  [[nodiscard]] bool is_spare(std::size_t step) const;
  void schedule(std::size_t step, MonotonicTime at);
  void check_quiet(std::size_t step, Duration length);
  [[nodiscard]] bool is_earlier_step_due(std::size_t step) const;
  [[nodiscard]] bool must_yield(std::size_t step) const;
  void fire(std::size_t step);
  // ---- inspected_steps.cpp ----
  [[nodiscard]] bool postpones(std::size_t step);
  void prepare(std::size_t step);
  void guard(std::size_t step);
  void stand_still(std::size_t step);
  void await_replicas(std::size_t step);
  void go_on_after(std::size_t step);
  [[nodiscard]] bool is_idle() const;
  [[nodiscard]] Moment moment_of(std::size_t step) const;

  [[nodiscard]] bool is_out_for_good(NodeId node) const;
  void operate(std::size_t step, const action::Operate& operate);
  void begin_load(std::size_t step, const action::Workload& workload);
  void plan_next(std::size_t step, ClientId client, MonotonicTime ended);
  void arrive(std::size_t step, ClientId client, const Load::Next& next);
  void strike(std::size_t step, const action::Inject& inject);
  void expire(std::size_t step);
  void take_back(std::size_t step);
  void take_back_cuts();
  void plan(std::size_t step, MonotonicTime at, Act act, std::uint64_t key);
  // The event of a step, or (from 1) of an act of its fault. Among those of its instant its place
  // is by the label: another step moves nothing.
  void control_at(MonotonicTime at, std::size_t step, std::size_t act, std::uint64_t key);
  void complete(std::size_t step);
  [[nodiscard]] std::vector<NodeId> absent_nodes() const;
  void submit(ClientId client, OperationRequest request);
  void plan_spot_read();
  void count_down(const Operation& operation);
  void count_down(std::size_t step);
  void watch(MonotonicTime at, const FactSource& source, const Fact& fact);

  const Schedule& schedule_;
  Kernel& kernel_;
  const World& world_;
  const Observers& observers_;
  RunningSystem& system_;
  ReplicaReader* const reader_;  // may be null
  Events events_;
  Workload workload_;
  std::vector<State> steps_;
  // These three index `steps_`, so that no step has to look at all others.
  TimedSteps scheduled_;               // by State::due
  TimedSteps lasting_;                 // by State::expires
  TreeSet<std::size_t> in_force_;      // Their injections have an `end`.
  std::vector<std::size_t> watching_;  // steps that wait for a fact, or did at the last; ascending
  std::vector<Watcher> watchers_;
  TreeMap<std::string, std::size_t> by_label_;
  Duration setup_time_{};     // and all standstills so far
  std::size_t standing_ = 0;  // steps that wait for the replicas
  std::vector<std::pair<MonotonicTime, MonotonicTime>> standstills_;
  bool has_diverged_ = false;
  std::size_t acting_ = 0;  // whose fault strikes or acts now
  // Ends of durations and acts of faults that do not end, to come: the timeline waits for them.
  // What a fault that ends does again and again while it lasts is not waited for.
  std::uint64_t awaited_ = 0;
  std::size_t completed_ = 0;
  std::size_t spare_ = 0;                  // steps that wait, and that nobody waits for
  std::optional<MonotonicTime> last_end_;  // of a fault
  bool has_given_up_ = false;
  bool has_injected_ = false;  // a fault that may start processes
  std::uint64_t operations_open_ = 0;
  std::vector<Diagnosis> unmet_;
  Diagnosis first_excused_;
  std::optional<SpotReader> spots_;
  bool is_spot_open_ = false;  // planned, or waiting for its answer
};

}  // namespace rejoin::sim
