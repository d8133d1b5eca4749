// The `nemesis` section of a scenario file: ranges, from which a seed draws concrete, labelled,
// timed steps, as a file would write them. What comes out is a schedule like any other.
//
// Invariants:
// 1. A draw is keyed by (seed, the fault's path, instance, parameter): leaving out one fault, or
//    one step of the schedule, moves no other. Only a long fault (lengths.hpp) displaces others.
// 2. Bounded: time is cut into epochs, each with its victims, drawn by (seed, epoch) alone: at most
//    so many nodes that a majority of the voters and of each partition's owners is in action. A
//    fault that takes nodes out of action takes victims of one epoch and is over when it is. So
//    whatever subset of the steps is kept, the rest is still bounded.
// 3. Bounded: who is only known at run time (the leader, an owner) is hit in epochs that have no
//    other victim, by one fault alone. So is the one node of the run that loses what its disk held;
//    before the next epoch there is then time to repair it.
// 4. The timeline's own faults count: whom they hold out of action is no victim meanwhile, and
//    leaves room for fewer.
// 5. Outages: any number of nodes may be struck at once, but every fault is over in the end, and no
//    disk loses what it has synced, except those of one minority with `then: restart`.
// 6. Bounded: `join` and `leave` take nobody out of action, and need no epoch: a member leaves only
//    while as many stay as a partition has replicas. `remove` counts as the loss of a disk.
// 7. In a share of the seeds, an outage of an expendable minority outlasts all other faults, as in
//    the liveness mode of TigerBeetle. Only the recovery phase ends it.
//
// Not here: what a fault's parameters may be (drawn steps are read like written ones).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/schedule.hpp"
#include "sim/scenario/merge/pick.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/read/form.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

// One fault that may be drawn, under a name of its own.
struct NemesisFault {
  std::string name;  // of labels and paths; the fault's, unless the file gives another
  Mark mark{};
  const Vocabulary::Plugin* plugin = nullptr;
  DurationRange every{};
  std::optional<DurationRange> lasts{};  // none: a moment's work, or (unbounded) for good
  // Each waits for that from its time on; a tree of `when`. None: it strikes at its time.
  std::optional<Tree> when{};
  struct Value {
    std::string param;
    Alternatives draw{};
  };
  std::vector<Value> values{};
  bool keeps_damage = false;    // its victims restart on their damaged files, and are not wiped
  bool is_of_minority = false;  // its victims come from one minority, the same for the whole run
  bool has_own_every = false;   // the file gives `every`
  bool has_own_length = false;  // the file gives `for`
  bool is_guarded = false;      // its steps have `if-tolerated`
  bool is_named = false;        // the file has it under `faults`
  bool is_long = false;         // see lengths.hpp
};

inline constexpr std::uint32_t kNemesisRoundsMax = 100;
inline constexpr std::uint32_t kRoundKeysMax = 5'000;

struct Nemesis {
  enum class Mode : std::uint8_t { bounded, outages, unbounded };

  MonotonicTime from{10s};   // no fault begins before
  MonotonicTime until{60s};  // or after; all are over by then, unless it is unbounded
  Mode mode = Mode::bounded;
  bool swarm = true;  // by seed, each class and each fault is in or out, at least one in
  DurationRange epoch{6s, 12s};
  DurationRange rest{3s, 6s};  // between epochs
  Duration repair = 10s;       // instead, after an epoch in which a disk was lost
  std::vector<NemesisFault> faults{};
  bool is_dense = false;    // every second swarm has five faults in eight, and not one in four
  Share lasting{};          // of the seeds
  Share aim{};              // of the crashes: see aimed_crashes.hpp
  bool aims_at_end = true;  // `aim` also applies to a last crash of all nodes
  bool follows_workload = false;  // see window.hpp
  bool has_fixed_end = false;     // The file gives `until`, or final reads follow at that time.
  // The presets and classes, and those of their faults that are missing from `faults`.
  std::vector<TestRequest> requests{};

  // See rounds.hpp.
  std::uint32_t rounds = 0;
  std::uint32_t keys = 36;
  Share reads{};
  bool deletes = true;
  std::uint64_t value_bytes = 0;
  NodeId primary{};
};

inline Choices choices_of(Nemesis::Mode /*any*/) {
  return {"bounded", "outages", "unbounded"};
}
extern const std::vector<std::string> kNemesisPresets;

// Whether the fault can be the lasting one: a plain outage that can hit a minority.
[[nodiscard]] bool may_last(const NemesisFault& fault, const Schedule& schedule);

// A shorter injection is left out.
inline constexpr Duration kShortestStrike = 200ms;

// None when something is wrong with it, which was complained about. `schedule`: the rest of the
// file. `scalars`: the keys of the section other than its faults.
[[nodiscard]] std::optional<Nemesis> read_nemesis(const Tree& section, Nemesis scalars,
                                                  const Vocabulary& vocabulary,
                                                  const Schedule& schedule, Problems& problems);

// The parameters of one instance, as far as its values read as such; the rest are the defaults.
using DrawnValues = std::vector<std::pair<std::string, Tree>>;
[[nodiscard]] Params params_of(const Vocabulary::Plugin& fault, const DrawnValues& values);

// How many nodes may be out of action at once, and every quorum stays: of the voters, and of the
// owners of any partition.
[[nodiscard]] std::uint32_t expendable(const Schedule& schedule);

// Whether these hosts may be out of action together: they are that few, or the placement allows it.
[[nodiscard]] bool is_expendable(const Tree& hosts, const Schedule& schedule,
                                 const Vocabulary& vocabulary);
// Whether the fault destroys stored data with some values of its parameters.
[[nodiscard]] bool may_destroy(const Vocabulary::Plugin& fault);

}  // namespace rejoin::sim
