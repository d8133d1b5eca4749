// A survey: one run that lists the crashes and holds that could be added to its schedule, after the
// last one that the schedule has already.
//
// Invariant: a run with one of these choices is the surveyed run until the choice strikes. So it
// does strike, unless the system is not deterministic.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/schedule.hpp"
#include "sim/explore/enumerate/space_bounds.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

// A step of `crash-at`, or, at Boundary::arrival, of `hold`.
struct AddedFault {
  NodeId node;
  Boundary boundary{};
  std::string message;
  std::uint32_t nth = 0;
  std::uint32_t variant = 0;  // of a crash the index of its downtime; of a hold its depth less one
  [[nodiscard]] bool is_hold() const { return boundary == Boundary::arrival; }
  REJOIN_FIELDS(node, boundary, message, nth, variant)
};
using AddedFaults = std::vector<AddedFault>;  // in the order in which they strike

// A schedule and bounds, with what a plain run says that the bounds mean.
struct SpaceOrigin {
  Schedule schedule;
  SpaceBounds bounds;
  MonotonicTime from{};
  MonotonicTime until = kForever;
  std::vector<NodeId> distinct{};  // the file or the bounds tell these from all others; sorted
  Duration setup_time{};           // The `at` of a step counts from then.

  // The schedule with a step more for each, at the end of its timeline.
  [[nodiscard]] Schedule with(const AddedFaults& faults) const;
  [[nodiscard]] bool allows_crash_after(const AddedFaults& faults) const;
  [[nodiscard]] bool allows_hold_after(const AddedFaults& faults) const;
  [[nodiscard]] bool allows_more_after(const AddedFaults& faults) const {
    return allows_crash_after(faults) || allows_hold_after(faults);
  }
};

struct Survey {
  struct Choice {
    AddedFault fault;          // in its first variant
    std::uint32_t points = 1;  // crash points that it stands for
    std::uint32_t nodes = 1;   // and nodes; 0: a lower node stands for this one
    REJOIN_FIELDS(fault, points, nodes)
  };
  std::vector<Choice> choices;        // in order of time
  std::vector<std::string> messages;  // names that were seen, whatever the bounds say
  std::string digest;
  REJOIN_FIELDS(choices, messages, digest)
};

// Runs it in this process, which should be a worker.
[[nodiscard]] Survey survey(const SpaceOrigin& origin, const AddedFaults& faults,
                            RunOptions options);

}  // namespace rejoin::sim
