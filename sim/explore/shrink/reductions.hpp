// Ways to make a schedule smaller or plainer, one at a time. Whether it still fails is not asked
// here (shrink.hpp).
//
// Invariants:
// 1. What is left keeps its names but for the numbers of nodes, which stay 1 to n.
// 2. Each result says less than what it was made from (the same time in fewer digits, too), or says
//    it in the order of time, so that repeating them comes to an end. (timed and unfolded say more:
//    they are asked once, before them, or with something else left out.)
// 3. Mechanisms, versions, conflicts, tombstones, the gate and the levels of clients stay: of those
//    somebody asks whether they fail.
//
// A result may be no schedule that can be run (a step that names what is gone): whoever asks
// checks that.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

// Leaves out elements of a list: several that are side by side are tried before single ones.
struct Removal {
  std::string_view what;  // of what the list is, in the plural: `steps`
  std::size_t (*size)(const Schedule& schedule) = nullptr;
  // Without the elements [from, from + count), which are there. None: these are never left out.
  std::optional<Schedule> (*without)(const Schedule& schedule, std::size_t from,
                                     std::size_t count) = nullptr;
};

// In the order in which they pay: what removes most comes first.
[[nodiscard]] const std::vector<Removal>& removals();
// Of the steps, only the faults. Those of a nemesis come last, so that they are tried first.
[[nodiscard]] const Removal& removal_of_faults();
[[nodiscard]] const Removal& removal_of_operations();
// Without what began after that time. None: nothing did.
[[nodiscard]] std::optional<Schedule> cut_after(const Schedule& schedule,
                                                const TreeMap<std::string, MonotonicTime>& began,
                                                MonotonicTime end);

// Schedules that are one step plainer than this one, plainest first: shorter times, fewer clients,
// defaults for what has one.
struct Simplification {
  // Those that change the same thing have the same aspect and are adjacent. It stays the same when
  // other parts of the schedule change.
  struct Aspect {
    std::string label{};  // of the step, if it concerns one
    std::string name{};
    friend auto operator<=>(const Aspect&, const Aspect&) = default;
  };
  Aspect aspect;
  Schedule schedule;
};
[[nodiscard]] std::vector<Simplification> plainer(const Schedule& schedule);

// The same with the fault of that step in force for longer, the narrowest first.
[[nodiscard]] std::vector<Schedule> with_margins(const Schedule& schedule, std::size_t step);

// Candidates of plainer(): one client does what several did, or the cluster has no more than it
// needs.
[[nodiscard]] std::vector<Schedule> with_fewer_clients(const Schedule& schedule);

// The same with a step of its own for each operation of a step that paces them (`every`) and begins
// at a time, each at the time when it would begin: so that leaving one out moves no other. None:
// there is no such step.
[[nodiscard]] std::optional<Schedule> unfolded(const Schedule& schedule);

// The same with a time for each step that begins when, or so long after, the one before it is done:
// the time when it began. What comes before it is then no longer there to pass the time. None:
// there is no such step.
[[nodiscard]] std::optional<Schedule> timed(const Schedule& schedule,
                                            const TreeMap<std::string, MonotonicTime>& began);
// The same with a step of its own for each operation of the workload in that step, at the time when
// it would begin, by the same client. None: only the run knows when that would be, or too many are
// left for people to read.
[[nodiscard]] std::optional<Schedule> with_plain_operations(const Schedule& schedule,
                                                            std::size_t step);

// How long the system has been left alone when the first final step of a model begins. Final reads
// of a correct system fail if that is too short. None: there is no such step.
[[nodiscard]] std::optional<Duration> recovery_time(
    const Schedule& schedule, const TreeMap<std::string, MonotonicTime>& began);

// How much a schedule says: for people.
struct ScheduleSize {
  std::size_t steps = 0;
  std::size_t faults = 0;  // of the steps
  std::size_t nodes = 0;
  std::size_t keys = 0;
  std::size_t operations = 0;
};
[[nodiscard]] ScheduleSize size_of(const Schedule& schedule);
// `3 nodes, 1 key, 2 faults, 4 steps`
[[nodiscard]] std::string to_text(const ScheduleSize& size);
// In one number, less being better: what a reader has to take in.
[[nodiscard]] std::size_t weight_of(const Schedule& schedule);

// Of without_nodes.cpp: `from` counts from 0 for node-1.
[[nodiscard]] std::optional<Schedule> without_nodes(const Schedule& schedule, std::size_t from,
                                                    std::size_t count);
// Applies `change` to every step. None: it returned false for all of them.
[[nodiscard]] std::optional<Schedule> with_changed_steps(Schedule schedule,
                                                         const std::function<bool(Step&)>& change);
// Visits every list of hosts among the parameters of every fault.
void for_each_host_list(Schedule& schedule, const std::function<void(Selectors&)>& visit);
// Takes out the steps whose positions are marked, and what hangs on them: the ends of their faults;
// who waited for them follows the step before.
[[nodiscard]] Schedule without_steps(const Schedule& schedule, const std::vector<bool>& marked);

}  // namespace rejoin::sim
