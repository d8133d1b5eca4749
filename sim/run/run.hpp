// One schedule in, one run record out. The composition root: the only place that joins protocols
// to the kernel.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin {
struct RunEvents;  // model/records/run_events.hpp
}  // namespace rejoin

namespace rejoin::sim {

struct WrongRead;  // sim/run/observers/why.hpp

struct Reached;
struct Sightings;

// What a run is doing, for whoever forbids it the real world meanwhile (sim/app/guard.hpp).
struct Dispatch {
  bool under_way = false;          // a process or a listener of the run is on the stack
  const Kernel* kernel = nullptr;  // of the run; null when none is alive
};

struct RunOptions {
  bool expectations = true;      // judge `expect`; off for --no-expect, where every violation fails
  TraceSink* trace = nullptr;    // not owned; may be null
  Dispatch* dispatch = nullptr;  // likewise
  // Other luck from some event on. The schedule stays: its steps, operations and the draws of
  // faults for their targets. May be null.
  const FreshWeather* weather = nullptr;
  // Where pictures of the run are to find what they need; null: nothing is recorded for them. It
  // changes nothing of the run.
  RunEvents* events = nullptr;
  // False: `events` get no messages, facts and ghosts, which take most of the time to record.
  bool messages = true;
  // Where stale reads are listed that have no `why` in the record, because only a replay tells it:
  // see `explain` in sim/run/observers/why.hpp. Null: nobody will ask.
  std::vector<WrongRead>* unexplained = nullptr;
  // Where faults that touched something are counted, by fault and by the phase of the cluster in
  // which they struck: `electing` (no leader), `repairing`, `joining`, `member down`, `steady`, the
  // first of them that holds. May be null.
  std::map<std::string, std::map<std::string, std::uint64_t>>* phases = nullptr;
  // Where it is told what the run came through (sim/run/observers/coverage.hpp). May be null.
  Reached* reached = nullptr;
  // Where it is told in which phases faults met their victims (sim/run/observers/sightings.hpp); with
  // `guides`, also what guided search needs. May be null.
  Sightings* sightings = nullptr;
  bool guides = false;
  // True: the record may lack what no verdict depends on: the nodes and words of its table, reads,
  // history, log and metrics. A search asks so, and replays what fails.
  bool verdict_only = false;
};

// Runs to the end, or to a bound. Never fails: whatever goes wrong is in the record's verdict.
[[nodiscard]] RunRecord run(const Schedule& schedule, const RunOptions& options = {});

// What a schedule could never do, in sentences with `where`: a node that is not in the cluster, a
// label that no step has. Empty when it can be run.
[[nodiscard]] std::vector<std::string> check_schedule(const Schedule& schedule);

}  // namespace rejoin::sim
