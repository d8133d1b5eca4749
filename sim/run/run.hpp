// One schedule in, one run record out. The system under test is attached through sim/system.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/probes.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin {
struct Measurement;   // model/measurement.hpp
struct ReplicaReads;  // model/records/copies.hpp
struct RunEvents;     // model/run_events.hpp
}  // namespace rejoin

namespace rejoin::sim {

struct WrongRead;  // sim/run/causes/why.hpp

class RunObserver;  // sim/system/observer.hpp
class Provenance;
struct CopyProbe;
struct Reached;
struct Sightings;

// Of the row at which a delayed timeline starts. No step has it: labels have no spaces.
inline constexpr const char* kSetupLabel = "set up";

// What a run is doing, for whoever forbids it the real world meanwhile (sim/app/guard.hpp).
struct Dispatch {
  bool under_way = false;          // a process or a listener of the run is on the stack
  const Kernel* kernel = nullptr;  // of the run; null when none is alive
};

// No pointer is owned, and each may be null. `trace` and the fields from `events` to `guides` are
// shorthands for built-in observers.
struct RunOptions {
  bool expectations = true;  // check `expect`; if false, every violation fails the run
  TraceSink* trace = nullptr;
  Dispatch* dispatch = nullptr;
  // Reseeds the run from some event on. Steps, operations and the targets of faults stay the same.
  const FreshWeather* weather = nullptr;
  RunEvents* events = nullptr;  // receives what diagrams of the run show
  bool messages = true;  // if false, `events` gets no messages, facts or ghosts, which are slow
  // Receives the stale reads whose `why` needs a replay: see `explain` in causes/why.hpp.
  std::vector<WrongRead>* unexplained = nullptr;
  // Counts the faults that touched something, by fault and by the first phase of the cluster that
  // applies: `electing` (no leader), `repairing`, `joining`, `member down`, `steady`.
  TreeMap<std::string, TreeMap<std::string, std::uint64_t>>* phases = nullptr;
  Reached* reached = nullptr;      // see observers/coverage.hpp
  Sightings* sightings = nullptr;  // see observers/sightings.hpp
  bool guides = false;             // `sightings` also gets the feedback for guided search
  // If true, the record may lack whatever no verdict depends on: the nodes and text of its table,
  // reads, history, log and metrics. A search sets this, and replays the runs that fail.
  bool verdict_only = false;
  // Called after the built-in observers, in this order. None of them is null.
  std::vector<RunObserver*> observers{};
  // Their values go to RunRecord::samples. Not with `verdict_only`.
  const std::vector<Measurement>* measurements = nullptr;
  bool costs = false;  // measure the metrics of MetricOf::cost, even if the schedule needs none
  // With `costs`: while copies are behind, the run goes on for up to this long after an outage.
  Duration repair_deadline{};
  bool incidents = false;  // fill in RunRecord::incidents
  // A recovery phase that still makes progress at limits.settle goes on for up to this long.
  Duration extra_settle{};
  Provenance* provenance = nullptr;  // see causes/provenance.hpp
  // With `costs`: stale copies get the periodic passes that are due within this time of an outage.
  Duration pass_deadline{};
  // Only for a system with a ReplicaReader: the run ends with this probe, and its record is empty.
  CopyProbe* probe = nullptr;  // see sim/system/reads/copy_probe.hpp
  // If it is set, it decides on the probes after the recovery, and the run ends with the last one.
  ProbeWitness probe_witness{};
  // With a ReplicaReader: no replica is read until the end, and then these copies are.
  const ReplicaReads* unread_copies = nullptr;
  // If it is set, it is asked after each control event, and true ends the run with an empty record.
  std::function<bool()> has_seen_enough{};
  // If false, a run that passes is not followed by the control runs that can only add warnings.
  bool has_controls = true;
  // The run is aborted soon after a violation of this invariant, so it says nothing about others.
  std::string ends_at_violation_of{};
};

// Runs to the end, or to a bound. Never fails: whatever goes wrong is in the record's verdict.
[[nodiscard]] RunRecord run(const Schedule& schedule, const RunOptions& options = {});

// What a schedule could never do, in sentences with `where`: a node that is not in the cluster, a
// label that no step has. Empty when it can be run.
[[nodiscard]] std::vector<std::string> check_schedule(const Schedule& schedule);

}  // namespace rejoin::sim
